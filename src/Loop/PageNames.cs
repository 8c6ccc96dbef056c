using System.Collections.Concurrent;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Manages the local names under which a web page stores its objects. It also stores the peers to dial again after a restart.</summary>
/// <remarks>Until an object has been written to, another object can take over its name.</remarks>
internal sealed class PageNames(LoopPeer peer)
{
    private readonly LocalNames _names = new(peer.Journal);
    private readonly ConcurrentDictionary<ContentHash, string> _openedSpaces = [];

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

    /// <summary>
    /// Opens the object that an invitation refers to. The first time, it waits until the object's entries have arrived from the connected peers.
    /// </summary>
    /// <param name="invitation">The invitation.</param>
    /// <param name="name">The preferred local name. A number is appended if the name belongs to another object that has been written to.</param>
    /// <param name="requireAsync">Throws if the object is not of the kind that the web page expects. The object then gets no name.</param>
    /// <param name="withItems">
    /// Whether to copy the items of the local object that already has the name into the invited object, which then takes over the name.
    /// </param>
    /// <exception cref="HhsException">The invitation is invalid, or does not give this device access.</exception>
    public async Task<(ObjectHandle Handle, string Name)> OpenInvitedAsync(
        string invitation, string name, Func<ObjectHandle, Task> requireAsync, bool withItems)
    {
        ValidateName(name);
        var handle = await peer.Device.DownloadAsync(ObjectInvitations.Read(invitation), requireAsync, CancellationToken.None).ConfigureAwait(false);
        // Do not copy the items of an object that was itself joined by an invitation.
        // Suppose that the user has joined Ann's list, and then opens a link from Bob. Copying would send Ann's items to Bob.
        if (withItems && _names.TryFind(name, out var ownId) && new StoredInviters(peer.Journal).Of(ownId) is null)
            await peer.Device.TakeNameWithItemsAsync(name, handle, CancellationToken.None).ConfigureAwait(false);
        await peer.Loop.InvokeAsync(() => name = AssignFreeName(name, handle.Id)).ConfigureAwait(false);
        return (handle, name);
    }

    /// <summary>Notes that a page has opened a space by a name.</summary>
    public void OnSpaceOpened(ContentHash id, string name) => _openedSpaces[id] = name;

    /// <summary>Warns once if a page still uses a space that has given its name to another one. A page's objects do not follow their names.</summary>
    public void WarnIfReplaced(ContentHash id)
    {
        if (!_openedSpaces.TryGetValue(id, out string? name) || !_names.TryFind(name, out var current) || current == id) return;
        if (!_openedSpaces.TryRemove(id, out _)) return;
        ((IObjectHost)peer).Warn($"'{name}' is another space now, so open it again. Your earlier object still reads and writes the former space, {id}");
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
    public void DialStoredPeers() => StoredAddresses().ForEach(peer.AddPeer);

    /// <summary>Deletes all stored addresses of a peer.</summary>
    public void DeleteAddressesOf(ContentHash key)
    {
        foreach (var address in StoredAddresses().Where(address => address.KeyId == key)) RemoveStoredPeer(address);
        new StoredInviters(peer.Journal).Remove(key);
    }

    private List<PeerAddress> StoredAddresses()
    {
        List<PeerAddress> all = [];
        foreach (var (key, _) in peer.Journal.Settings(StoreKeys.Peer))
        {
            if (PeerAddress.TryParse(key[StoreKeys.Peer.Length..], out var address, out _)) all.Add(address);
        }
        return all;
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

    // Returns true if the name belongs to another object that has been written to.
    // An unwritten object does not block its name: apps create empty objects at startup, and may later join a shared object under the same name.
    private bool IsTaken(string name, ContentHash id)
    {
        if (!_names.TryFind(name, out var namedId) || namedId == id) return false;
        return peer.Objects.Any(stored => stored.ObjectId == namedId && stored.EntryCount > 1) || GroupLogs.Of(peer.Journal, namedId).Count > 0;
    }
}
