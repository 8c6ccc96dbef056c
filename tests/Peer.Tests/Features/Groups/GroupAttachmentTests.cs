using Hhs.Actors;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Relay;
using Hhs.Groups;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Groups;

/// <summary>The items of a group refer to files.</summary>
public sealed class GroupAttachmentTests : Clubs
{
    private sealed record Photo(Attachment? File = null, string? Note = null);

    private sealed record Album(MapMember<Photo> Photos);

    private const string AlbumRules = """{ "maps": { "Photos": { "add": { "Members add.": "true" }, "remove": { "Members remove.": "true" } } } }""";

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task A_newcomer_gets_a_file_from_the_relay_alone(bool isFromNode)
    {
        var relay = await RelayAsync();
        var (node, peer) = (await NodeAsync("node", relay), Start("peer", relay));
        var (sender, receiver) = isFromNode ? (node.Attachments, peer.Attachments) : (peer.Attachments, node.Attachments);
        var album = await OpenAlbumAsync(isFromNode ? node.Groups : peer.Groups);
        await FinalAsync(PutAsync(album, "earlier", new()));
        await album.WhenSyncedAsync(Cancel);
        var file = await AddAsync(sender);
        await PutAsync(album, "beach", new(file));
        string invitation = await album.InviteAsync(MemberRight.Read, cancel: Cancel);
        await album.WhenSyncedAsync(Cancel);
        await (isFromNode ? node.DisposeAsync() : peer.DisposeAsync());

        var joined = await (isFromNode ? peer.Groups : node.Groups).JoinAsync<Album>("album", invitation, Cancel);
        await Eventually.Holds(async () => (await receiver.StatusAsync(file, Cancel)).Here == file.Size, "the file has come by itself");
        await using var content = await receiver.OpenAsync((await joined.ReadAsync(all => all.Photos, Cancel))["beach"].File!, Cancel);
        Assert.Equal("sand", await new StreamReader(content).ReadToEndAsync(Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_collector_keeps_the_files_of_items_the_outbox_and_the_review()
    {
        var relay = await RelayAsync();
        var bob = Start("bob", relay);
        var ofAnn = await OpenAlbumAsync(Start("ann", relay).Groups);
        var ofBob = await bob.Groups.JoinAsync<Album>("album", await ofAnn.InviteAsync(MemberRight.Write, cancel: Cancel), Cancel);
        var (shown, lost) = (await AddAsync(bob.Attachments), await AddAsync(bob.Attachments));
        await FinalAsync(PutAsync(ofBob, "shown", new(shown)));
        bob.Opened.SetOnline(false);
        await FinalAsync(PutAsync(ofAnn, "taken", new()));
        await PutAsync(ofBob, "taken", new(lost));
        Assert.Equal(0, await FreeAsync(bob));

        bob.Opened.SetOnline(true);
        await ofBob.WatchReviewAsync(Cancel).FirstAsync(review => review.Count == 1, Cancel);
        // The review also lists a rollback that is not final, which cannot be dismissed.
        await ofBob.WatchStatusAsync(Cancel).FirstAsync(status => status.Unsealed == 0, Cancel);
        await bob.DisposeAsync();
        bob = Start("bob", relay);
        ofBob = await OpenAlbumAsync(bob.Groups);
        Assert.Equal(0, await FreeAsync(bob));

        await Assert.Single(await ofBob.ReviewAsync(cancel: Cancel)).DismissAsync(Cancel);
        Assert.Equal(1, await FreeAsync(bob));
        Assert.Equal(shown.Size, (await bob.Attachments.StatusAsync(shown, Cancel)).Here);
        await FinalAsync(ofBob.TransactAsync((all, tx) => tx.Remove(all.Photos, "shown"), Cancel));
        Assert.Equal(1, await FreeAsync(bob));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_collector_keeps_a_file_whose_id_is_only_in_a_text()
    {
        var ann = Start("ann");
        var (named, _) = (await AddAsync(ann.Attachments), await AddAsync(ann.Attachments));
        await PutAsync(await OpenAlbumAsync(ann.Groups), "note", new(Note: $"see {named.Id}"));
        Assert.Equal(1, await FreeAsync(ann));
        Assert.Equal(named.Size, (await ann.Attachments.StatusAsync(named, Cancel)).Here);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_keeps_the_files_of_an_idle_group_until_it_needs_the_room()
    {
        var (clock, store) = (new RelayClock(), new MemoryJournal());
        var relay = Ended(await HhsNode.StartAsync(new()
        {
            Store = store, Clock = clock, Listen = [new("ws://127.0.0.1:0")],
            Relay = new()
            {
                Enabled = true, SweepEvery = TimeSpan.FromMilliseconds(5), Quotas = new() { BytesMax = 1_500_000, Retain = TimeSpan.FromDays(90) },
            },
        }));
        var (ann, eve) = (Start("ann", relay), Start("eve", relay));
        var (album, kept, stray) = (await OpenAlbumAsync(ann.Groups), await AddLargeAsync(ann), await AddAsync(eve.Attachments));
        await PutAsync(album, "beach", new(kept));
        Assert.True(await ann.SyncAsync(Hang.Wait, Cancel));
        await Eventually.Holds(() => store.Contains(stray.Id, stray.Id), "the relay has Eve's file");
        var home = ann.Opened.PrivateIndex.Home.Id!.Value;
        await ann.DisposeAsync();
        await eve.DisposeAsync();
        await Eventually.Holds(async () => (await relay.Peers.HostedAsync(Cancel)).All(hosted => hosted.Users == 0), "both have left");

        await clock.RunAsync(store, days: 125);
        await Eventually.Holds(() => !store.Contains(stray.Id, stray.Id), "Eve's file has expired");
        var left = (await relay.Peers.HostedAsync(Cancel)).Select(hosted => hosted.Id);
        Assert.Equal(new[] { album.Id, home, kept.Id }.Order(), left.Order());

        await AddLargeAsync(Start("bob", relay));
        await Eventually.Holds(() => !store.Contains(kept.Id, kept.Id), "the file has made room");
        Assert.True(store.Contains(album.Id, album.Id));

        // The relay has room for only one of them.
        static Task<Attachment> AddLargeAsync(HhsPeer device) => device.Attachments.AddAsync(new MemoryStream(new byte[700_000]), "film", cancel: Cancel);
    }

    private static Task<IGroup<Album>> OpenAlbumAsync(UserGroups groups) => groups.OpenAsync<Album>("album", AlbumRules, cancel: Cancel);

    private static Task<Attachment> AddAsync(AttachmentStore files) => files.AddAsync(new MemoryStream("sand"u8.ToArray()), "beach.txt", cancel: Cancel);

    private static Task<TransactionOutcome> PutAsync(IGroup<Album> album, string key, Photo photo) =>
        album.TransactAsync((all, tx) => tx.Put(all.Photos, key, photo), Cancel);

    // The app's own call would spare each file that was added in the last hour.
    private static async Task<int> FreeAsync(HhsPeer device) => (await device.Opened.Device.Attachments.FreeWhereAsync(_ => true, Cancel)).Count;
}
