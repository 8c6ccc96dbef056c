using System.Collections.Immutable;
using Hhs.Model.Types.Members;

namespace Hhs.Model;

/// <summary>
/// The immutable state of a set that belongs to a space.
/// If an add and a delete of an element are concurrent, the add wins.
/// </summary>
internal sealed class SetState : MemberState
{
    private readonly SetCreate _create;
    private readonly ImmutableDictionary<ContentHash, CandidateList> _elements;

    private SetState(SetCreate create, ImmutableDictionary<ContentHash, CandidateList> elements) => (_create, _elements) = (create, elements);

    internal static SetState Initial(SetCreate create, ContentHash id, int entry)
    {
        var elements = ImmutableDictionary.CreateBuilder<ContentHash, CandidateList>();
        foreach (var element in create.InitialElements) elements[CanonicalJson.Hash(element)] = CandidateList.Initial(entry, id, element);
        return new(create, elements.ToImmutable());
    }

    /// <summary>Returns true if the set contains the element.</summary>
    public bool Has(Literal element) => HasByHash(CanonicalJson.Hash(element));

    /// <summary>Returns the elements, in ordinal order of their hashes.</summary>
    public IEnumerable<Literal> Elements() =>
        _elements.OrderBy(element => element.Key).Select(element => ValueOf(element.Value)).OfType<Literal>();

    internal override IEnumerable<StateCollection> Collections =>
    [
        PersistentCollection.Of(
            StateNames.Elements,
            _elements,
            (key, writes) => ValueOf(writes) is { } element ? new StateItem(key, CanonicalJson.Write(element)) : null,
            operation => TryElement(operation, out var element) ? [element] : []),
    ];

    internal override bool ChecksOnlyFormat => _create.AcceptRedundantAdd && _create.AcceptRedundantDelete;

    /// <inheritdoc/>
    public override Reject? Check(Literal.Map operation)
    {
        if (operation.Has("barrier")) return new(RejectCode.InvalidOperation, "a set in a space has no barriers: the space orders all operations");
        if (ReplicatedSet.CheckFormat(operation) is { } why) return why;
        var element = operation["element"];
        if (element is not null && !_create.AcceptRedundantAdd && Has(element))
            return new(RejectCode.InvalidOperation, "the element exists in the set already");
        bool isMissing = element is null && !_create.AcceptRedundantDelete && !(TryDeleted(operation, out var deleted) && HasByHash(deleted));
        return isMissing ? new(RejectCode.InvalidOperation, "the element does not exist in the set") : null;
    }

    /// <inheritdoc/>
    public override MemberState? Apply(in MemberOperation operation, out Reject why)
    {
        why = default;
        if (!TryElement(operation.Payload, out var hash)) return this;
        var writes = _elements.GetValueOrDefault(hash, CandidateList.Empty).With(operation, operation.Payload["element"]);
        return new SetState(_create, _elements.SetItem(hash, writes));
    }

    /// <inheritdoc/>
    public override MemberCondition? ConditionOf(string kind, Literal argument) =>
        ElementConditions.Of(kind, argument, ReplicatedSet.Falsifies(Spelling.Ours))?.ForMember<SetState>(state => state.HasByHash);

    private bool HasByHash(ContentHash element) => _elements.TryGetValue(element, out var candidates) && ValueOf(candidates) is not null;

    private static Literal? ValueOf(CandidateList candidates) => candidates.Candidates.FirstOrDefault(candidate => candidate.Value is not null)?.Value;

    // Finds the hash of the element that an operation adds or deletes. A delete may contain any string; returns false if that is not a hash.
    private static bool TryElement(Literal.Map operation, out ContentHash element)
    {
        if (operation["element"] is not { } added) return TryDeleted(operation, out element);
        element = CanonicalJson.Hash(added);
        return true;
    }

    private static bool TryDeleted(Literal.Map operation, out ContentHash element) => ContentHash.TryParse(operation.Text("elementHash") ?? "", out element);
}
