using System.Collections.Concurrent;
using Hhs.Actors.Collections;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Actors.Private;
using Hhs.Actors.Tracker;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Protocols.Invitation;

namespace Hhs.Actors.Node;

/// <summary>Objects of a node by the names that they have there. Who was invited to one dials the same peers again after a restart.</summary>
/// <param name="node">The node, as soon as it runs.</param>
internal sealed class NamedObjects(Func<CancellationToken, Task<HhsNode>> node) : INamedObjects
{
    private readonly ConcurrentDictionary<ContentHash, Task> _coming = [];   // in by a link, where that takes a while

    public Task<NamedTarget> OpenAsync(
        string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel) => NameAsync(name, async (at, names) =>
    {
        if (names.TryFind(name, out var id)) return await ResumeAsync(at, id, cancel).ConfigureAwait(false);
        // Another device of the person may have made it already.
        if (isPrivate && await at.Keeper.Home.Fetch.FollowNamedAsync(name).ConfigureAwait(false) is { } own)
        {
            names.Give(name, own.Id);
            return own;
        }
        // Its id does not follow from the name, so two nodes that are asked at once would make two.
        if (isPrivate && at.IsShared)
            throw Refusal($"'{name}' is new here, and a cluster makes a private object once, for all nodes: do that with 'hhs create ... {name} --private'");
        string seed = await at.SeedOfAsync(name, cancel).ConfigureAwait(false);
        // To the end: one that is made and has no name would be lost.
        var made = await at.CreateAsync(new ObjectsProtocol.Create(create(seed)) { IsPrivate = isPrivate }, CancellationToken.None).ConfigureAwait(false);
        names.Give(name, made.Id);
        return made;
    }, cancel);

    /// <summary>Gives an object that is here a name, unless another object has that name.</summary>
    public Task GiveAsync(string name, ObjectHandle handle, CancellationToken cancel) => NameAsync(name, async (at, names) =>
    {
        var status = await handle.StatusAsync(cancel).ConfigureAwait(false);
        if (!names.TryFind(name, out _)) names.Give(name, handle.Id);
        if (names.TryFind(name, out var named) && named != handle.Id) throw Refusal($"'{name}' is the name of object {named} already: take another name");
        if (status.IsPrivate) at.Keeper.Look();   // home has the name for your other devices
        handle.TypeId = status.TypeId;
        return handle;
    }, cancel);

    /// <summary>Goes on with an object that the store knows: dials its inviters, follows it, and comes in by a link that is kept.</summary>
    public async Task<ObjectHandle> ResumeAsync(HhsNode at, ContentHash id, CancellationToken cancel)
    {
        if (new Inviters(at.Journal).Of(id) is { } invitation) Dial(at, invitation);
        return ComingIn(at, await at.FollowAsync(id, cancel).ConfigureAwait(false));
    }

    public async Task<string> InviteAsync(ContentHash id, CancellationToken cancel) =>
        await InviteAsync(await node(cancel).ConfigureAwait(false), id, null, cancel).ConfigureAwait(false);

    /// <summary>An invitation to an object, with the key of a link that lets its holder in, or without one.</summary>
    public static async Task<string> InviteAsync(HhsNode at, ContentHash id, SecretKey? link, CancellationToken cancel)
    {
        PeerAddress[] addresses = [.. at.Reachable.Select(address => new PeerAddress(at.KeyId.Hash, address))];
        var trackers = new List<InvitedTracker>();
        foreach (var address in at.Trackers)
        {
            if (!ObjectInvitations.TryEndpoint($"{address.Endpoint}", out var endpoint, out string bad)) throw Refusal(bad);
            trackers.Add(new(address.KeyId?.Hash, endpoint));
        }
        var status = await (await at.OpenAsync(id, cancel).ConfigureAwait(false)).StatusAsync(cancel).ConfigureAwait(false);
        bool isFoundOtherwise = addresses.Length + trackers.Count > 0 || at.IsOnLan;
        if (!at.HasNamedAddress && status.Part is null)
            addresses = [.. addresses, .. await at.Holders.FindAsync(id, !isFoundOtherwise, cancel).ConfigureAwait(false)];
        if (addresses.Length == 0 && !isFoundOtherwise)
            throw Refusal("an invitation would not work, since no peer of this node has the object: "
                + "have the node listen (hhs.listen), or give it a relay (hhs.peers) or a tracker (hhs.trackers)");
        return ObjectInvitations.TryWrite(id, status.TypeId, at.KeyId.Hash, addresses, trackers, out byte[] bytes, out string why, link, at.IsOnLan)
            ? InvitationUri.Write(bytes) : throw Refusal(why);
    }

    public (ContentHash Id, string TypeId) Read(string invitation)
    {
        var read = InvitationOf(invitation);
        return (read.Object, read.TypeName);
    }

    public Task JoinAsync(string name, string invitation, string? part, CancellationToken cancel) => NameAsync(name, async (at, names) =>
    {
        var read = InvitationOf(invitation);
        Dial(at, read);
        ObjectHandle handle;
        if (part is null)
        {
            handle = await at.FollowAsync(read.Object, cancel).ConfigureAwait(false);
        }
        else
        {
            if (!PartSelection.TryParse(part, out var selection, out string why)) throw Refusal(why);
            KeyId[] trusted = [.. read.Peers.Select(peer => new KeyId(peer.KeyId))];
            handle = await at.TakePartAsync(read.Object, [selection], trusted, cancel).ConfigureAwait(false);
        }
        KeepInviter(at, read);
        if (read.Link is { } link) new PendingAccessInvitations(at.Journal, at.Identity).Keep(read.Object, link);
        names.Give(name, read.Object);
        return ComingIn(at, handle);
    }, cancel);

    /// <summary>Takes part in an object that has no name here; done when it is here and, by a link that lets in, this device is a member.</summary>
    public static async Task<ObjectHandle> JoinAsync(HhsNode at, string invitation, CancellationToken cancel)
    {
        var read = InvitationOf(invitation);
        cancel.ThrowIfCancellationRequested();
        Dial(at, read);
        var handle = await at.FollowAsync(read.Object, cancel).ConfigureAwait(false);
        await handle.WhenHereAsync(cancel).ConfigureAwait(false);
        KeepInviter(at, read);
        if (read.Link is { } link) await handle.ComeInAsync(link, new OwnPerson(at.Journal, at.Identity).Ensure().Card, cancel).ConfigureAwait(false);
        return await at.OpenAsync(read.Object, cancel).ConfigureAwait(false);   // what it is for its members
    }

    // Whoever opens a collection does not wait for peers: it shows what there is when the device is in.
    private ObjectHandle ComingIn(HhsNode at, ObjectHandle handle)
    {
        var links = new PendingAccessInvitations(at.Journal, at.Identity);
        if (links.Objects.Contains(handle.Id)) _coming.GetOrAdd(handle.Id, _ => ComeInAsync());
        return handle;

        async Task ComeInAsync()
        {
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            try
            {
                await links.ComeInAsync(handle).ConfigureAwait(false);
            }
            finally
            {
                _coming.TryRemove(handle.Id, out _);
            }
        }
    }

    // The key of a link is kept apart, until it is used.
    private static void KeepInviter(HhsNode at, ObjectInvitation invitation)
    {
        if (InvitationCodec.TryWrite(invitation with { Link = null }, out byte[] bytes, out _)) new Inviters(at.Journal).Keep(invitation.Object, bytes);
    }

    // One at a time, or two who ask for a new name would make two objects.
    private async Task<NamedTarget> NameAsync(string name, Func<HhsNode, LocalNames, Task<ObjectHandle>> find, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(name);
        var at = await node(cancel).ConfigureAwait(false);
        at.ThrowIfStopped();
        if (LocalNames.WhyNot(name) is { } why) throw Refusal(why);
        NamedTarget target;
        Task told;
        await at.Naming.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            var found = await find(at, new(at.Journal)).ConfigureAwait(false);
            target = at.Named.GetOrAdd(Accents.Spellings(name)[^1], _ => new(found));
            told = target.MoveTo(found);
        }
        finally
        {
            at.Naming.Release();
        }
        await told.ConfigureAwait(false);
        return target;
    }

    private static ObjectInvitation InvitationOf(string text) => ObjectInvitations.TryRead(text, out var read, out string why) ? read : throw Refusal(why);

    internal static void Dial(HhsNode node, ObjectInvitation invitation)
    {
        if (node.IsOnLan) node.SeekNear(invitation.Object, [.. invitation.Peers.Select(peer => new KeyId(peer.KeyId))], isToBegin: false);
        foreach (var peer in ObjectInvitations.PeersOf(invitation)) node.AddPeer(peer);
        foreach (var tracker in invitation.Trackers) if (TrackerAddress.TryParse(tracker.ToString(), out var address, out _)) node.AddTracker(address);
    }

    private static HhsException Refusal(string why) => new(new(RejectCode.InvalidOperation, why));
}
