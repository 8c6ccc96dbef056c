using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;

namespace Hhs.Actors.Node;

/// <summary>Partial copies of a node: objects of which only a part is here.</summary>
/// <remarks>Source: docs/partial-sync.md.</remarks>
public sealed class NodeParts
{
    private readonly NodeLink _link;
    private readonly IJournal _journal;

    internal NodeParts(NodeLink link, IJournal journal) => (_link, _journal) = (link, journal);

    /// <summary>Takes a part of an object from a peer that has all of it, and keeps it up: usable as soon as it is here, offline, too.</summary>
    /// <remarks>
    /// What the peer shows is checked against a state that somebody has signed: this node's own identity, or a key that you name. A question about what is not
    /// here is refused, and so is a write. Asked again with another part, that one is taken instead. It stays until <see cref="DropAsync"/>.
    /// </remarks>
    /// <param name="id">The object.</param>
    /// <param name="part">What of it: <c>last 100</c> of a log, <c>items a..f</c> of a map, <c>all</c> for all that it holds without its history.</param>
    /// <param name="trusted">Whose word is taken for what the object holds: the key of the peer that has it, as a rule.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="ArgumentException">There is no such part.</exception>
    /// <exception cref="HhsException">The whole object is here, or nobody who is believed showed it in time; it is looked for further.</exception>
    public Task<ObjectHandle> TakeAsync(ContentHash id, string part, IReadOnlyList<KeyId> trusted, CancellationToken cancel = default) =>
        PartSelection.TryParse(Given.NotNull(part), out var selection, out string why) ? TakeAsync(id, [selection], trusted, cancel)
            : throw new ArgumentException(why, nameof(part));

    /// <summary>The same for several parts of one object.</summary>
    /// <param name="id">The object.</param>
    /// <param name="parts">What of it.</param>
    /// <param name="trusted">Whose word is taken for what the object holds.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The whole object is here, or nobody who is believed showed it in time; it is looked for further.</exception>
    public Task<ObjectHandle> TakeAsync(ContentHash id, IReadOnlyList<PartSelection> parts, IReadOnlyList<KeyId> trusted, CancellationToken cancel = default) =>
        OpenPartAsync(id, new(Given.Items(parts), Given.Items(trusted)), cancel);

    internal async Task<ObjectHandle> OpenPartAsync(ContentHash id, PartTerms terms, CancellationToken cancel)
    {
        var within = _link.FetchTimeout + NodeLink.AnswerWithin;
        var status = await _link.AskAsync<ObjectProtocol.Status>(new ObjectsProtocol.TakePart(id, terms), within, cancel).ConfigureAwait(false);
        return new(_link, id) { TypeId = status.TypeId };
    }

    /// <summary>Opens an object that a peer has by its state, so that one with a long history is usable at once; the history follows, and proves it.</summary>
    /// <remarks>
    /// Until the history has come, past versions and the log are missing. Lists and texts are read-only, and changes of others may show later.
    /// If the state turns out to be false, the node's log names its signer, and the object shows the truth.
    /// </remarks>
    /// <param name="id">The object.</param>
    /// <param name="trusted">Whose word is taken until then: the key of the peer that has it, as a rule.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">It is here already, or nobody who is believed showed it in time; it is looked for further.</exception>
    public Task<ObjectHandle> OpenByStateAsync(ContentHash id, IReadOnlyList<KeyId> trusted, CancellationToken cancel = default) =>
        OpenPartAsync(id, new([PartSelection.All], Given.Items(trusted)) { ThenWhole = true }, cancel);

    /// <summary>Operations that were written here on a false state, and that the object's true log refuses, in their order.</summary>
    /// <remarks>Only <see cref="OpenByStateAsync"/> can lead to any. They are kept until the object is deleted.</remarks>
    /// <param name="id">The object.</param>
    public IReadOnlyList<Literal> ChangesSetAside(ContentHash id) => new SetAsideChanges(_journal, id).All;

    /// <summary>Forgets the part of an object that is here, with what was written to it and has not reached a peer yet.</summary>
    /// <exception cref="HhsException">No part of it is here.</exception>
    public Task DropAsync(ContentHash id, CancellationToken cancel = default) =>
        _link.AskAsync<ObjectsProtocol.Dropped>(new ObjectsProtocol.DropPart(id), cancel: cancel);

    /// <summary>The objects of which a part is here, and which.</summary>
    public async Task<IReadOnlyList<PartSummary>> ListAsync(CancellationToken cancel = default)
    {
        var parts = await _link.AskAsync<ObjectsProtocol.Parts>(ObjectsProtocol.GetParts.Instance, cancel: cancel).ConfigureAwait(false);
        return [.. parts.Held.Select(held => new PartSummary(held.Id, held.Terms.Text))];
    }
}
