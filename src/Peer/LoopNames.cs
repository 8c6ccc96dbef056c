using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Parts;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Peer.Sessions;
using Hhs.Protocols.Invitation;

namespace Hhs.Peer;

/// <summary>Objects by the names that they have in this tab, and by invitations.</summary>
internal sealed class LoopNames(LoopPeer peer)
{
    private readonly LocalNames _names = new(peer.Journal);
    private readonly SemaphoreSlim _naming = new(1, 1);   // or two who ask for a new name would make two objects

    public IReadOnlyList<(string Name, ContentHash Id)> All => _names.All;

    /// <summary>The way into private objects by links.</summary>
    public LoopEntrance Entrance { get; } = new(peer);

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

    /// <summary>The object with a name; one that is made and has it from then on, if there is none.</summary>
    /// <exception cref="HhsException">It is to be private, and is open.</exception>
    public async Task<ObjectHandle> OpenAsync(string name, Func<Literal.Map> create, RuleSet? rules = null, bool isPrivate = false)
    {
        Check(name);
        await _naming.WaitAsync().ConfigureAwait(false);
        try
        {
            // Another device of the person may have made it already.
            if (isPrivate && !_names.TryFind(name, out _) && await peer.Keeper.Home.Fetch.FollowNamedAsync(name).ConfigureAwait(false) is { } own)
                _names.Give(name, own.Id);
            if (!_names.TryFind(name, out var id)) return await CreateAsync(create(), name, rules, isPrivate).ConfigureAwait(false);
            var found = await peer.FollowAsync(id).ConfigureAwait(false);
            if (isPrivate && found.TypeId.Length > 0) await found.OnlyPrivate().CheckPrivateAsync(default).ConfigureAwait(false);
            return found;
        }
        finally
        {
            _naming.Release();
        }
    }

    /// <summary>Takes part in somebody's object, which comes when a peer is connected that has it.</summary>
    /// <param name="invitation">The invitation. Who invites is believed about what the object holds, where only a part is taken.</param>
    /// <param name="name">The name that it gets here; null for none.</param>
    /// <param name="part">What of it, such as "last 100"; null for all of it.</param>
    /// <exception cref="HhsException">It is no invitation, or there is no such part; or another object has the name.</exception>
    public async Task<ObjectHandle> JoinAsync(string invitation, string? name, string? part = null)
    {
        var selection = PartSelection.All;
        if (part is not null && !PartSelection.TryParse(part, out selection, out string no)) throw Refused(no);
        // A link to a page can carry it behind its '#'.
        string text = invitation[(invitation.IndexOf(InvitationUri.Prefix, StringComparison.OrdinalIgnoreCase) is > 0 and var at ? at : 0)..];
        if (!ObjectInvitations.TryRead(text, out var read, out string why)) throw Refused(why);
        if (name is not null) RequireFree(name, read.Object);
        if (read.Link is { } link && part is null) Entrance.Keep(read.Object, link);
        await peer.KeepInvitersAsync(read.Object, [.. read.Peers.Select(inviter => new KeyId(inviter.KeyId))]).ConfigureAwait(false);
        if (InvitationCodec.TryWrite(read with { Link = null }, out byte[] bytes, out _)) new Inviters(peer.Journal).Keep(read.Object, bytes);
        Dial(read);
        if (name is not null) _names.Give(name, read.Object);
        if (part is not null)
            return await peer.TakePartAsync(read.Object, new([selection], [.. read.Peers.Select(inviter => new KeyId(inviter.KeyId))])).ConfigureAwait(false);
        var handle = await peer.FollowAsync(read.Object).ConfigureAwait(false);
        if (read.Link is not null) Entrance.ComeIn(handle);
        return handle;
    }

    /// <summary>The object of an invitation. The first time it waits until all is here that the connected peers have.</summary>
    /// <param name="invitation">The invitation.</param>
    /// <param name="name">The name that it gets once it is here; with a number behind it where an object that was written has that.</param>
    /// <param name="requireAsync">Refuses an object that is not as the page expects it. That one gets no name.</param>
    /// <exception cref="HhsException">It is no invitation, or its link does not let this device in.</exception>
    public async Task<(ObjectHandle Handle, string Name)> OpenInvitedAsync(string invitation, string name, Func<ObjectHandle, Task> requireAsync)
    {
        Check(name);
        var handle = await JoinAsync(invitation, null).ConfigureAwait(false);
        bool wasHere = handle.TypeId.Length > 0;
        await Entrance.WhenHereAsync(handle).ConfigureAwait(false);
        await requireAsync(handle).ConfigureAwait(false);
        if (!wasHere) await handle.WhenSyncedAsync().ConfigureAwait(false);
        await peer.Loop.DoAsync(() => name = GiveFree(name, handle.Id)).ConfigureAwait(false);
        return (handle, name);
    }

    /// <summary>Stays connected to those who are named in an invitation.</summary>
    public void Dial(ObjectInvitation invitation)
    {
        // Its own invitation comes back to a page whose address has it.
        foreach (var inviter in ObjectInvitations.PeersOf(invitation)) if (CanDial(inviter) && inviter.KeyId != peer.Identity.KeyId.Hash) Keep(inviter);
    }

    /// <summary>Goes on coming into private objects whose links are kept.</summary>
    public void ComeInKept() => Entrance.ComeInKept();

    /// <summary>An invitation to an object. It names those that the tab is connected to and that have the object, and the tab's own doors.</summary>
    /// <exception cref="HhsException">There is none, or the addresses cannot stand in an invitation.</exception>
    public async Task<string> InviteAsync(ObjectHandle handle, SecretKey? link = null)
    {
        var status = await handle.StatusAsync().ConfigureAwait(false);
        var (others, doors) = (await peer.WhoHasAsync(handle.Root).ConfigureAwait(false), await peer.DoorsAsync().ConfigureAwait(false));
        if (others.Count == 0 && !doors.Any(door => door.IsOpen)) throw Refused(WhyNobody(doors));
        PeerAddress[] addresses = [.. others.Take(InvitationCodec.PeersMax - 1), .. doors.Select(door => door.Address).Take(InvitationCodec.EndpointsMax)];
        return ObjectInvitations.TryWrite(handle.Id, status.TypeId, addresses[0].KeyId, addresses, [], out byte[] bytes, out string why, link)
            ? InvitationUri.Write(bytes) : throw Refused(why);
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

    private static string WhyNobody(IReadOnlyList<BlindRelayState> doors) =>
        $"an invitation would not work: no connected peer has the object, and {(doors.Count == 0
            ? "this page uses no relay. Name a relay with open({ peers }), or a blind relay with open({ via })"
            : $"peers cannot reach this page: {string.Join("; ", doors.Select(door => door.Trouble))}. Invite again when hhs.doors() shows one that is open")}";

    // A page has WebSockets and nothing else.
    private static bool CanDial(PeerAddress address) => address.Endpoint.Scheme is "ws" or "wss";

    private static void Check(string name)
    {
        if (LocalNames.WhyNot(name) is { } why) throw Refused(why);
    }

    private void RequireFree(string name, ContentHash id)
    {
        Check(name);
        if (IsTaken(name, id))
            throw Refused($"'{name}' is the name of another object here, which has been written: take another name. "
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

    private static HhsException Refused(string why) => new(new(RejectCode.InvalidOperation, why));
}
