namespace Hhs.Model;

/// <summary>An object of an unknown type. The hashes and predecessors of its entries are checked, but its payloads are not interpreted.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
internal sealed class OpaqueObject : ReplicatedObject
{
    internal OpaqueObject(ObjectScope scope, string typeId)
        : base(scope) => TypeId = typeId;

    /// <inheritdoc/>
    public override string TypeId { get; }

    /// <inheritdoc/>
    public override Verdict Check(Literal payload, DagVersion at) =>
        payload is Literal.Map ? Verdict.Valid : new Reject(RejectCode.InvalidOperation, "an operation must be a map");

    /// <inheritdoc/>
    public override IEnumerable<Tag> Describe(Literal.Map payload, ContentHash entry) => [];

    /// <inheritdoc/>
    public override OpaqueDelta Delta(DagVersion start, DagVersion end) => new(
        Scope.Log.EntriesBetween(start, end).Count, Scope.Log.EntriesBetween(end, start).Count, ObjectDelta.BoundOf(Scope.Log, start, end));

    internal override bool SupportsSnapshots => false;

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeCreate() => [MarkerTag];

    /// <summary>
    /// The index tag that marks the create entry of an object of unknown type.
    /// It records that the object's entries were stored without validating their operations.
    /// </summary>
    internal static readonly Tag MarkerTag = new("opaque", "t");
}

/// <summary>The difference between two versions of an object whose payloads cannot be interpreted, as counts of entries.</summary>
/// <param name="Added">The number of entries that only the end version has.</param>
/// <param name="Removed">The number of entries that only the start version has.</param>
/// <param name="RevisionBound">An earlier version that the start and the end share. Only later entries can differ.</param>
internal sealed record OpaqueDelta(int Added, int Removed, DagVersion RevisionBound) : ObjectDelta(RevisionBound)
{
    /// <inheritdoc/>
    public override bool IsEmpty => Added + Removed == 0;
}
