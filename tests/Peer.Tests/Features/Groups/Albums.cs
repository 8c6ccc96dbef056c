using System.Security.Cryptography;
using System.Text;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Loop;
using Hhs.Model;

namespace Hhs.Peer.Tests.Groups;

/// <summary>The devices and relays of a test with a group of photos, which every member may add and remove.</summary>
public abstract class Albums : Clubs
{
    protected sealed record Photo(Attachment? File = null, string? Note = null);

    protected sealed record Album(MapMember<Photo> Photos);

    private const string AlbumRules = """{ "maps": { "Photos": { "add": { "Members add.": "true" }, "remove": { "Members remove.": "true" } } } }""";

    protected static Task<IGroup<Album>> OpenAlbumAsync(HhsPeer device, string name = "album") =>
        device.Groups.OpenAsync<Album>(name, AlbumRules, cancel: Cancel);

    protected static async Task<IGroup<Album>> AdmitAsync(IGroup<Album> album, HhsPeer guest, string name = "album") =>
        await guest.Groups.JoinAsync<Album>(name, await album.InviteAsync(MemberRight.Write, cancel: Cancel), Cancel);

    protected static Task<Attachment> AddAsync(HhsPeer device) =>
        device.Attachments.AddAsync(new MemoryStream(RandomNumberGenerator.GetBytes(2_000)), "photo.jpg", cancel: Cancel);

    protected static Task<TransactionOutcome> PutAsync(IGroup<Album> album, string key, Photo photo) =>
        album.TransactAsync((all, tx) => tx.Put(all.Photos, key, photo), Cancel);

    protected static Task<TransactionOutcome> DeleteAsync(IGroup<Album> album, string key) =>
        album.TransactAsync((all, tx) => tx.Remove(all.Photos, key), Cancel);

    /// <summary>Adds a file and its item, and returns when the relay has both.</summary>
    protected static async Task<Attachment> PublishAsync(HhsPeer device, IGroup<Album> album, string key)
    {
        var file = await AddAsync(device);
        await FinalAsync(PutAsync(album, key, new(file)));
        await Eventually.Holds(async () => (await device.Attachments.StatusAsync(file, Cancel)).IsElsewhere, "the relay has the file");
        return file;
    }

    protected static Task HasAsync(HhsPeer device, Attachment file) =>
        Eventually.Holds(async () => (await device.Attachments.StatusAsync(file, Cancel)).Here == file.Size, "the file has come by itself");

    protected static async Task<bool> HostsAsync(HhsNode relay, Attachment file) =>
        (await relay.Peers.HostedAsync(Cancel)).Any(hosted => hosted.Id == file.Id && hosted.Bytes > 0);

    /// <summary>Returns when the owner's base is sealed, which is before anything is erased.</summary>
    protected static async Task BeginToForgetAsync(HhsPeer owner, IGroup<Album> album)
    {
        var wish = await WithReplicaAsync(owner, album, replica => replica.Actions.Forget());
        await Eventually.Holds(() => WithReplicaAsync(owner, album, _ => wish.IsDone), "the base is sealed");
        Assert.Null(wish.Error);
    }

    protected static async Task ForgetAsync(HhsPeer owner, IGroup<Album> album)
    {
        await BeginToForgetAsync(owner, album);
        await Eventually.Holds(() => WithReplicaAsync(owner, album, HasForgottenWithRelay), "the owner and the relay have forgotten");

        static bool HasForgottenWithRelay(GroupReplica replica) => replica.Parts.Dropper.HasForgotten
            && replica.Sync.Peers.Any(peer => peer.Status is { Erasure: Erasure.Done } status && status.Progress.Head == replica.Roster.Head.Id);
    }

    /// <summary>Returns a part of a file's ciphertext, in both forms in which stores keep it.</summary>
    protected static async Task<byte[][]> TracesOfAsync(HhsPeer device, Attachment file)
    {
        var (peer, journal) = (device.Opened, device.Opened.Replicas.Journal);
        var payload = await peer.Loop.GetAsync(() =>
            journal.TryReadPayload(file.Id, journal.ReadIndex(file.Id).Last().Header.Hash, out var json) ? json.ToArray() : []);
        Assert.True(AttachmentPayloads.TryReadPiece(payload, out byte[]? ciphertext));
        return [ciphertext[..24], Encoding.UTF8.GetBytes(Convert.ToBase64String(ciphertext[..24]))];
    }

    /// <summary>Searches all files of a folder. Its node must have stopped, because reading its files would release their locks.</summary>
    protected bool FolderHas(string name, byte[][] traces) => Directory.EnumerateFiles(FolderOf(name), "*", SearchOption.AllDirectories)
        .Select(File.ReadAllBytes).Any(bytes => traces.Any(trace => bytes.AsSpan().IndexOf(trace) >= 0));

    private protected static async Task<T> WithReplicaAsync<T>(HhsPeer device, IGroup<Album> album, Func<GroupReplica, T> use)
    {
        var peer = device.Opened;
        await album.StatusAsync(Cancel);   // It loads the group, and runs a step for the previous call.
        return await peer.Loop.GetAsync(() =>
            use(((GroupMachine)((FullCopyDriver)peer.Replicas.GetOrOpen(album.Id)).Machine.Group!.Machine).Context!.Replica));
    }
}
