using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Conditions;

namespace Hhs.Model.Types.GrowSet;

/// <summary>A replicated grow-only set: elements can be added, but never removed.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
public sealed class ReplicatedGrowSet : GuardedObject
{
    private readonly Literal[] _initial;

    internal ReplicatedGrowSet(ObjectScope scope, Literal.Map create, Literal[] initial)
        : base(scope, create) => _initial = initial;

    /// <inheritdoc/>
    public override string TypeId => GrowSetType.Id;

    /// <summary>
    /// Returns the set's contents at the version <paramref name="at"/>.
    /// An addition is left out if its author lacked permission, according to the later version <paramref name="from"/>.
    /// </summary>
    public GrowSetView View(DagVersion at, DagVersion from) => new(this, at, from);

    /// <summary>Returns the set's contents at a version, under the permissions known at that version.</summary>
    public GrowSetView View(DagVersion at) => View(at, at);

    /// <inheritdoc/>
    public override GrowSetDelta Delta(DagVersion start, DagVersion end)
    {
        GrowSetView before = View(start), after = View(end);
        var added = new SortedSet<ContentHash>();
        var removed = new SortedSet<ContentHash>();
        var bound = RevisionBoundOf(start, end);
        var filter = TagFilter.OfKeys(Scope.Tag(ElementsKey, "").Key);
        var entries = Scope.Log.EntriesBetween(bound, start, filter).Union(Scope.Log.EntriesBetween(bound, end, filter));
        foreach (var element in entries.SelectMany(entry => Scope.TagsOf(entry, ElementsKey)).Select(tag => tag.ValueAsHash!.Value))
        {
            bool wasPresent = before.HasByHash(element), isPresent = after.HasByHash(element);
            if (isPresent && !wasPresent) added.Add(element);
            if (wasPresent && !isPresent) removed.Add(element);
        }
        return new(added.ToArray(), removed.ToArray(), bound);
    }

    internal override IEnumerable<StateCollection> CollectionsAt(DagVersion at) => [GrowSetCollections.Of(this, at)];

    /// <inheritdoc/>
    protected override Verdict CheckOperation(Literal.Map operation, DagVersion at) => GrowSetPayloads.Check(operation) is { } why ? why : Verdict.Valid;

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeCreate() => TagsOf(_initial);

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeOperation(Literal.Map operation, ContentHash entry) =>
        TagsOf(((Literal.Array)operation["elements"]!).Items.ToArray());

    /// <inheritdoc/>
    protected override Condition? ConditionOf(string kind, Literal argument, DagVersion at) =>
        ElementConditions.Of(kind, argument, CanFalsify)?.ForObject((version, from) => View(version, from).HasByHash) ?? base.ConditionOf(kind, argument, at);

    internal static bool CanFalsify(Literal.Map operation, Literal element, bool mustBePresent) =>
        !mustBePresent && operation["elements"] is Literal.Array added && added.Items.Contains(element);

    internal IEnumerable<Literal> ElementsIn(int entry)
    {
        var payload = Scope.PayloadOf(entry);
        return payload["elements"] is Literal.Array added ? added.Items.ToArray() : _initial;
    }

    private static IEnumerable<Tag> TagsOf(Literal[] elements) =>
        elements.Select(CanonicalJson.Hash).Distinct().Select(element => new Tag(ElementsKey, element));

    internal const string ElementsKey = "elmts";
}
