using System.Collections.Immutable;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Members;

namespace Hhs.Model;

/// <summary>The immutable state of a grow-only set that belongs to a space.</summary>
internal sealed class GrowSetState : MemberState
{
    private readonly ImmutableDictionary<ContentHash, Literal> _elements;

    internal GrowSetState(ImmutableDictionary<ContentHash, Literal> elements) => _elements = elements;

    /// <summary>Returns true if the set contains the element.</summary>
    public bool Has(Literal element) => _elements.ContainsKey(CanonicalJson.Hash(element));

    /// <summary>Returns the elements, in ordinal order of their hashes.</summary>
    public IEnumerable<Literal> Elements() => _elements.OrderBy(element => element.Key).Select(element => element.Value);

    internal override IEnumerable<StateCollection> Collections =>
    [
        PersistentCollection.Of(
            StateNames.Elements,
            _elements,
            (key, element) => new StateItem(key, CanonicalJson.Write(element)),
            operation => ElementsIn(operation).Select(CanonicalJson.Hash)),
    ];

    internal override bool ChecksOnlyFormat => true;

    /// <inheritdoc/>
    public override Reject? Check(Literal.Map operation) => GrowSetPayloads.Check(operation);

    /// <inheritdoc/>
    public override MemberState? Apply(in MemberOperation operation, out Reject why)
    {
        why = default;
        var elements = _elements.ToBuilder();
        foreach (var element in ElementsIn(operation.Payload)) elements[CanonicalJson.Hash(element)] = element;
        return new GrowSetState(elements.ToImmutable());
    }

    private static Literal[] ElementsIn(Literal.Map operation) => ((Literal.Array)operation["elements"]!).Items.ToArray();

    /// <inheritdoc/>
    public override MemberCondition? ConditionOf(string kind, Literal argument) =>
        ElementConditions.Of(kind, argument, ReplicatedGrowSet.CanFalsify)?.ForMember<GrowSetState>(state => state._elements.ContainsKey);
}
