using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Replicas;

namespace Hhs.Actors.Node;

/// <summary>Fetches, lists and drops a node's partial copies. A partial copy holds only a selection of a large object.</summary>
/// <remarks>Source: docs/peer-to-peer/partial-sync.md.</remarks>
public sealed class NodeParts
{
    private readonly NodeClient _client;
    private readonly IJournal _journal;

    internal NodeParts(NodeClient link, IJournal journal) => (_client, _journal) = (link, journal);

    /// <summary>
    /// Fetches a partial copy of an object from a peer with a full copy, and keeps it up to date. Once it has arrived, it also works offline.
    /// </summary>
    /// <remarks>
    /// The peer's data is verified against a signed snapshot. The signer must be this node's own identity, a peer in its settings, or a key that you name.
    /// Reads and writes outside the selection are refused. A later call with another selection replaces the first.
    /// The copy stays until <see cref="DropAsync"/>.
    /// </remarks>
    /// <param name="id">The object's id.</param>
    /// <param name="part">
    /// The selection: <c>last 100</c> of a log, <c>items a..f</c> of a map, or <c>all</c> for the full contents without the history.
    /// </param>
    /// <param name="trusted">The keys whose snapshots you trust, usually the key of the peer that has the object.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="ArgumentException">The selection is not valid.</exception>
    /// <exception cref="HhsException">
    /// This node has a full copy, or no trusted snapshot arrived in time. After a timeout, the node keeps searching.
    /// </exception>
    public Task<ObjectHandle> TakeAsync(ContentHash id, string part, IReadOnlyList<KeyId> trusted, CancellationToken cancel = default) =>
        PartSelection.TryParse(ArgumentChecks.NotNull(part), out var selection, out string why) ? TakeAsync(id, [selection], trusted, cancel)
            : throw new ArgumentException(why, nameof(part));

    /// <summary>Fetches a partial copy with several selections of one object, and keeps it up to date.</summary>
    /// <param name="id">The object's id.</param>
    /// <param name="parts">The selections.</param>
    /// <param name="trusted">The keys whose snapshots you trust.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">
    /// This node has a full copy, or no trusted snapshot arrived in time. After a timeout, the node keeps searching.
    /// </exception>
    public Task<ObjectHandle> TakeAsync(ContentHash id, IReadOnlyList<PartSelection> parts, IReadOnlyList<KeyId> trusted, CancellationToken cancel = default) =>
        OpenPartAsync(id, new(ArgumentChecks.CopyNotNull(parts), ArgumentChecks.CopyNotNull(trusted)), cancel);

    internal async Task<ObjectHandle> OpenPartAsync(ContentHash id, PartTerms terms, CancellationToken cancel)
    {
        var timeout = _client.FetchTimeout + NodeClient.ReplyTimeout;
        var status = await _client.AskAsync<ObjectProtocol.Status>(new ObjectsProtocol.TakePart(id, terms), timeout, cancel).ConfigureAwait(false);
        return new(_client, id) { TypeId = status.TypeId };
    }

    /// <summary>Opens an object from a peer's signed snapshot, so that an object with a long history is usable at once.</summary>
    /// <remarks>
    /// The history is fetched afterwards, and the snapshot is verified against it.
    /// Until then, past versions and the log are unavailable, lists and texts are read-only, and changes from others may appear late.
    /// If the snapshot does not match the history, the node logs who signed it, and the object switches to the state that the history gives.
    /// </remarks>
    /// <param name="id">The object's id.</param>
    /// <param name="trusted">The keys whose snapshots you trust until the history has arrived, usually the key of the peer that has the object.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">
    /// This node has a full copy, or no trusted snapshot arrived in time. After a timeout, the node keeps searching.
    /// </exception>
    public Task<ObjectHandle> OpenByStateAsync(ContentHash id, IReadOnlyList<KeyId> trusted, CancellationToken cancel = default) =>
        OpenPartAsync(id, new([PartSelection.All], ArgumentChecks.CopyNotNull(trusted)) { ThenWhole = true }, cancel);

    /// <summary>Returns, in order, the local changes that were rejected because they relied on a false snapshot.</summary>
    /// <remarks>
    /// A peer's snapshot is false if it does not match the object's history. That can happen only after <see cref="OpenByStateAsync"/>.
    /// The rejected changes are kept until the object is deleted.
    /// </remarks>
    /// <param name="id">The object's id.</param>
    public IReadOnlyList<Literal> ChangesSetAside(ContentHash id) => new SetAsideChanges(_journal, id).All;

    /// <summary>Deletes the partial copy of an object, including local changes that have not reached a peer yet.</summary>
    /// <exception cref="HhsException">This node has no partial copy of the object.</exception>
    public Task DropAsync(ContentHash id, CancellationToken cancel = default) =>
        _client.AskAsync<ObjectsProtocol.Dropped>(new ObjectsProtocol.DropPart(id), cancel: cancel);

    /// <summary>Returns the node's partial copies, each with its selection.</summary>
    public async Task<IReadOnlyList<PartSummary>> ListAsync(CancellationToken cancel = default)
    {
        var parts = await _client.AskAsync<ObjectsProtocol.Parts>(ObjectsProtocol.GetParts.Instance, cancel: cancel).ConfigureAwait(false);
        return parts.Held.Select(held => new PartSummary(held.Id, held.Terms.Text)).ToArray();
    }

    /// <summary>Returns the reason why a requested partial copy has not arrived.</summary>
    internal Task<PartActor.Trouble> PartStatusAsync(ContentHash id, CancellationToken cancel = default) =>
        _client.AskAsync<PartActor.Trouble>(id, PartActor.GetTrouble.Instance, cancel);

    /// <summary>Returns a signed snapshot of the object's current state on this node.</summary>
    /// <exception cref="HhsException">This node has no full copy of the object, or the object's type does not support snapshots.</exception>
    internal async Task<SignedSnapshot> SignSnapshotAsync(ObjectHandle handle, CancellationToken cancel = default)
    {
        var head = await handle.AskAsync<StateHead>(new StateMessages.GetHead(), null, cancel).ConfigureAwait(false);
        return await _client.AskAsync<SignedSnapshot>(new NodeProtocol.SignSnapshot(head), cancel: cancel).ConfigureAwait(false);
    }
}
