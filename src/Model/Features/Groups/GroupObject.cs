namespace Hhs.Model;

/// <summary>The log of a group. It gives the group an id and a topic, and takes no entry after the first.</summary>
internal sealed class GroupObject(ObjectScope scope) : ReplicatedObject(scope)
{
    /// <inheritdoc/>
    public override string TypeId => GroupType.Id;

    /// <inheritdoc/>
    public override Verdict Check(Literal payload, DagVersion at) => Invalid("nothing can be added to the object of a group");

    /// <inheritdoc/>
    public override OpaqueDelta Delta(DagVersion start, DagVersion end) => new(
        Scope.Log.EntriesBetween(start, end).Count, Scope.Log.EntriesBetween(end, start).Count, ObjectDelta.BoundOf(Scope.Log, start, end));

    /// <inheritdoc/>
    public override IEnumerable<Tag> Describe(Literal.Map payload, ContentHash entry) => [];

    internal override bool SupportsSnapshots => false;

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeCreate() => [];
}
