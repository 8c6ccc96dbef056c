using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Peer;

/// <summary>A page's rules for names: a name is free until its object is written. Also the peers that the page keeps.</summary>
internal sealed class LoopNames(LoopPeer peer)
{
    private readonly LocalNames _names = new(peer.Journal);

    public IReadOnlyList<(string Name, ContentHash Id)> All => _names.All;

    /// <summary>Makes an object, with a name if one is given.</summary>
    /// <exception cref="HhsException">It cannot be a name, or another object has it.</exception>
    public async Task<ObjectHandle> CreateAsync(Literal.Map create, string? name, RuleSet? rules = null, bool isPrivate = false)
    {
        if (name is not null) RequireFree(name, isPrivate ? default : peer.Types.CreateEntry(create, rules).Hash);
        var made = await peer.CreateAsync(create, rules, isPrivate).ConfigureAwait(false);
        if (name is null) return made;
        await peer.StoreAsync().ConfigureAwait(false);   // or a crash could leave the name alone
        _names.Give(name, made.Id);
        return made;
    }

    /// <summary>Takes part in somebody's object, which comes when a peer is connected that has it.</summary>
    /// <param name="invitation">The invitation. Who invites is believed about what the object holds, where only a part is taken.</param>
    /// <param name="name">The name that it gets here; null for none.</param>
    /// <param name="part">What of it, such as "last 100"; null for all of it.</param>
    /// <exception cref="HhsException">It is no invitation, or there is no such part; or another object has the name.</exception>
    public async Task<ObjectHandle> JoinAsync(string invitation, string? name, string? part = null)
    {
        var read = ObjectInvitations.Read(invitation);
        if (name is not null) RequireFree(name, read.Object);
        return await peer.Device.JoinAsync(read, name, part, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>The object of an invitation. The first time it waits until all is here that the connected peers have.</summary>
    /// <param name="invitation">The invitation.</param>
    /// <param name="name">The name that it gets once it is here; with a number behind it where an object that was written has that.</param>
    /// <param name="requireAsync">Refuses an object that is not as the page expects it. That one gets no name.</param>
    /// <param name="withItems">Whether the page's own items under that name are copied into it, so that it can take the name.</param>
    /// <exception cref="HhsException">It is no invitation, or its link does not let this device in.</exception>
    public async Task<(ObjectHandle Handle, string Name)> OpenInvitedAsync(
        string invitation, string name, Func<ObjectHandle, Task> requireAsync, bool withItems)
    {
        Check(name);
        var handle = await peer.Device.DownloadAsync(ObjectInvitations.Read(invitation), requireAsync, CancellationToken.None).ConfigureAwait(false);
        // The invitation comes with the page's address. Opening a second link must not pass the first inviter's items on.
        if (withItems && _names.TryFind(name, out var own) && new Inviters(peer.Journal).Of(own) is null)
            await peer.Device.TakeNameWithItemsAsync(name, handle, CancellationToken.None).ConfigureAwait(false);
        await peer.Loop.DoAsync(() => name = GiveFree(name, handle.Id)).ConfigureAwait(false);
        return (handle, name);
    }

    /// <summary>Stays connected to a peer, also after the page was closed and opened again.</summary>
    public void Keep(PeerAddress address)
    {
        peer.Journal.PutSetting(StoreKeys.Peer + address, ReadOnlyMemory<byte>.Empty);
        peer.AddPeer(address);
    }

    /// <summary>Ends what <see cref="Keep"/> began.</summary>
    public void Leave(PeerAddress address)
    {
        peer.Journal.PutSetting(StoreKeys.Peer + address, null);
        peer.RemovePeer(address);
    }

    /// <summary>The peers of <see cref="Keep"/>.</summary>
    public void DialKept()
    {
        foreach (var (key, _) in peer.Journal.Settings(StoreKeys.Peer))
        {
            if (PeerAddress.TryParse(key[StoreKeys.Peer.Length..], out var address, out _)) peer.AddPeer(address);
        }
    }

    private static void Check(string name)
    {
        if (LocalNames.WhyNot(name) is { } why) throw HhsException.Invalid(why);
    }

    private void RequireFree(string name, ContentHash id)
    {
        Check(name);
        if (IsTaken(name, id))
            throw HhsException.Invalid($"'{name}' is the name of another object here, which has been written: take another name. "
                + $"With an invitation, a call such as hhs.map('{name}', {{ invitation }}) finds a free one");
    }

    private string GiveFree(string wanted, ContentHash id)
    {
        string name = wanted;
        for (int number = 2; IsTaken(name, id); number++) name = $"{wanted}-{number}";
        if (!_names.TryFind(name, out var known) || known != id) _names.Give(name, id);
        return name;
    }

    // One in which nothing was ever written gives its name up: apps make their objects when they start, and may join somebody's later.
    private bool IsTaken(string name, ContentHash id) =>
        _names.TryFind(name, out var known) && known != id && peer.Objects.Any(stored => stored.ObjectId == known && stored.EntryCount > 1);
}
