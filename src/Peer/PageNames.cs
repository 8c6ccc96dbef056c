using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Peer;

/// <summary>Manages the local names of a page's objects, and the peers that the page dials again after a restart.</summary>
/// <remarks>A name can be given to another object as long as nothing has been written to the object that has the name.</remarks>
internal sealed class PageNames(LoopPeer peer)
{
    private readonly LocalNames _names = new(peer.Journal);

    public IReadOnlyList<(string Name, ContentHash Id)> All => _names.All;

    /// <summary>Creates an object, and gives it the name if that is not null.</summary>
    /// <exception cref="HhsException">The name is invalid, or belongs to another object.</exception>
    public async Task<ObjectHandle> CreateAsync(Literal.Map create, string? name, RuleSet? rules = null, bool isPrivate = false)
    {
        if (name is not null) RequireFree(name, isPrivate ? default : peer.Types.CreateEntry(create, rules).Hash);
        var created = await peer.CreateAsync(create, rules, isPrivate).ConfigureAwait(false);
        if (name is null) return created;
        await peer.CommitAsync().ConfigureAwait(false);   // Store the object first, so that a crash cannot leave a name without an object.
        _names.Assign(name, created.Id);
        return created;
    }

    /// <summary>Joins the object of an invitation. The object arrives once a peer that has it is connected.</summary>
    /// <param name="invitation">The invitation. For a partial copy, the inviter is trusted about the contents of the object.</param>
    /// <param name="name">The local name for the object; null for none.</param>
    /// <param name="part">The extent of a partial copy, such as "last 100"; null for a full copy.</param>
    /// <exception cref="HhsException">The invitation or the part is invalid, or the name belongs to another object.</exception>
    public async Task<ObjectHandle> JoinAsync(string invitation, string? name, string? part = null)
    {
        var parsed = ObjectInvitations.Read(invitation);
        if (name is not null) RequireFree(name, parsed.Object);
        return await peer.Device.JoinAsync(parsed, name, part, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Opens the object of an invitation. The first call waits until all entries of the connected peers have arrived.</summary>
    /// <param name="invitation">The invitation.</param>
    /// <param name="name">The preferred local name. A number is appended if the name belongs to another object that has been written to.</param>
    /// <param name="requireAsync">Throws if the object is not of the kind that the page expects. The object then gets no name.</param>
    /// <param name="withItems">Whether the page's own items under that name are copied into the object, so that the object can take the name.</param>
    /// <exception cref="HhsException">The invitation is invalid, or does not admit this device.</exception>
    public async Task<(ObjectHandle Handle, string Name)> OpenInvitedAsync(
        string invitation, string name, Func<ObjectHandle, Task> requireAsync, bool withItems)
    {
        ValidateName(name);
        var handle = await peer.Device.DownloadAsync(ObjectInvitations.Read(invitation), requireAsync, CancellationToken.None).ConfigureAwait(false);
        // The invitation comes from the page's URL. Opening a second link must not pass the first inviter's items to the second inviter.
        if (withItems && _names.TryFind(name, out var ownId) && new StoredInviters(peer.Journal).Of(ownId) is null)
            await peer.Device.TakeNameWithItemsAsync(name, handle, CancellationToken.None).ConfigureAwait(false);
        await peer.Loop.InvokeAsync(() => name = AssignFreeName(name, handle.Id)).ConfigureAwait(false);
        return (handle, name);
    }

    /// <summary>Adds a peer to stay connected to, and stores its address, so that the page dials it again after a restart.</summary>
    public void AddStoredPeer(PeerAddress address)
    {
        peer.Journal.PutSetting(StoreKeys.Peer + address, ReadOnlyMemory<byte>.Empty);
        peer.AddPeer(address);
    }

    /// <summary>Disconnects from a peer, and deletes the address that <see cref="AddStoredPeer"/> stored.</summary>
    public void RemoveStoredPeer(PeerAddress address)
    {
        peer.Journal.PutSetting(StoreKeys.Peer + address, null);
        peer.RemovePeer(address);
    }

    /// <summary>Dials all peers whose addresses <see cref="AddStoredPeer"/> stored.</summary>
    public void DialStoredPeers()
    {
        foreach (var (key, _) in peer.Journal.Settings(StoreKeys.Peer))
        {
            if (PeerAddress.TryParse(key[StoreKeys.Peer.Length..], out var address, out _)) peer.AddPeer(address);
        }
    }

    private static void ValidateName(string name)
    {
        if (LocalNames.WhyInvalid(name) is { } error) throw HhsException.Invalid(error);
    }

    private void RequireFree(string name, ContentHash id)
    {
        ValidateName(name);
        if (IsTaken(name, id))
            throw HhsException.Invalid($"'{name}' is already the name of another object that has data: choose another name. "
                + $"With an invitation, a call such as hhs.map('{name}', {{ invitation }}) finds a free name");
    }

    private string AssignFreeName(string preferred, ContentHash id)
    {
        string name = preferred;
        for (int number = 2; IsTaken(name, id); number++) name = $"{preferred}-{number}";
        if (!_names.TryFind(name, out var namedId) || namedId != id) _names.Assign(name, id);
        return name;
    }

    // An object that was never written to gives up its name, because apps create their objects at startup and may join a shared object later.
    private bool IsTaken(string name, ContentHash id) =>
        _names.TryFind(name, out var namedId) && namedId != id && peer.Objects.Any(stored => stored.ObjectId == namedId && stored.EntryCount > 1);
}
