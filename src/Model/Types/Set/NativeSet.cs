using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Conditions;
using Hhs.Model.Types.Set;

namespace Hhs.Model;

/// <summary>
/// A replicated set of the type <c>hhs-actors/set_v1</c>.
/// Concurrent adds and deletes are merged as in the set of the TypeScript implementation.
/// Signatures and permissions work as in the other types of this library.
/// </summary>
/// <remarks>Source: docs/protocol/sets.md.</remarks>
internal sealed class NativeSet : GuardedObject, IConflictView
{
    internal NativeSet(ObjectScope scope, Literal.Map create)
        : base(scope, create) => Elements = new(scope.GovernedBy(this), SetCreate.ReadNative(create), this);

    /// <inheritdoc/>
    public override string TypeId => NativeSetType.Id;

    /// <summary>
    /// The inner set that holds the elements, options and nested objects.
    /// The operations that it builds are unsigned, so sign them with this <see cref="NativeSet"/> before writing them.
    /// </summary>
    public ReplicatedSet Elements { get; }

    /// <inheritdoc/>
    public override SetDelta Delta(DagVersion start, DagVersion end) => Elements.Delta(start, end);

    /// <inheritdoc/>
    public IReadOnlyList<Conflict> Conflicts(DagVersion at, DagVersion from) => Elements.Conflicts(at, from);

    /// <inheritdoc/>
    public Literal.Map Resolve(Conflict conflict, int choice) => Elements.Resolve(conflict, choice);

    internal override IEnumerable<StateCollection> CollectionsAt(DagVersion at) => SetCollections.Of(Elements, at);

    internal override IEnumerable<StateCollection> StateSince(DagVersion before, DagVersion at) =>
        WithAuthority(SetCollections.Since(Elements, before, at), at);

    // Elements asks the nested object. The base class would ask it again, which doubles the work at each level.
    internal override IEnumerable<int> RequiredAncestors(Literal.Map payload, DagVersion at) =>
        (Authority?.Advances(at) ?? []).Concat(Elements.RequiredAncestors(payload, at));

    internal override Literal.Map? PreparatoryOperation(Literal.Map payload, DagVersion at, SecretKey author) =>
        Elements.PreparatoryOperation(payload, at, author) ?? Authority?.NoOpAdvance(at);

    internal override ReplicatedObject? FindNested(ContentHash id) => Elements.FindNested(id);

    /// <inheritdoc/>
    protected override Verdict CheckOperation(Literal.Map operation, DagVersion at) => Elements.Check(operation, at);

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeCreate() => Elements.TagsOfCreate();

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeOperation(Literal.Map operation, ContentHash entry) => Elements.Describe(operation, entry);

    /// <inheritdoc/>
    protected override Condition? ConditionOf(string kind, Literal argument, DagVersion at) =>
        base.ConditionOf(kind, argument, at) ?? Elements.ReadOneCondition(Literal.Map.Of((kind, argument)), at);
}
