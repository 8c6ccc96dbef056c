using System.Text;
using Hhs.Model.Parts;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;

namespace Hhs.Model;

/// <summary>The extent of a partial copy: the ranges of the object that it loaded from its snapshot.</summary>
/// <param name="ranges">The ranges loaded from the snapshot.</param>
/// <param name="description">The ranges in words, for error messages, such as "fields a to f".</param>
internal sealed class PartialCopyExtent(IReadOnlyList<SnapshotRange> ranges, string description) : IPartialCopyExtent
{
    /// <summary>The ranges loaded from the snapshot.</summary>
    public IReadOnlyList<SnapshotRange> Ranges => ranges;

    /// <summary>For an append-only log, the number of records before the first record of the partial copy.</summary>
    public int RecordsBefore { get; } = ranges.Where(range => range.Collection == StateNames.Records).Select(range => range.Before).DefaultIfEmpty().Min();

    /// <summary>
    /// Returns true if the partial copy covers the field or element that an index tag refers to. Always false for the tags of nested objects.
    /// </summary>
    public bool Has(Tag tag) => tag.Key switch
    {
        ReplicatedRecord.FieldKey => Covers(StateNames.Fields, Encoding.UTF8.GetBytes(tag.Value)),
        ReplicatedSet.ElementsKey or ReplicatedSet.DeletesKey => tag.ValueAsHash is { } element && Covers(StateNames.Elements, element.ToBytes()),
        _ => !tag.Key.StartsWith("inner-", StringComparison.Ordinal),
    };

    /// <summary>
    /// True if the partial copy can only be updated by new snapshots.
    /// Operations on lists and texts refer to earlier entries, which a snapshot does not contain.
    /// </summary>
    public bool UpdatesBySnapshotOnly { get; } = ranges.Any(range => range.Collection is StateNames.Items or StateNames.Runs);

    /// <summary>Returns true if the partial copy can validate and apply a new entry with this payload.</summary>
    /// <remarks>
    /// A partial copy cannot apply an entry that switches to newer permissions (a ref-advance).
    /// New permissions may cause existing data to be ignored, and a snapshot does not record which permissions each write relied on.
    /// </remarks>
    public bool CanApply(Literal payload) => !UpdatesBySnapshotOnly && (payload as Literal.Map)?.Text("action") != ObjectAuthority.RefAdvance;

    /// <summary>Returns the reason why the operation cannot be written to this partial copy, or null if it can.</summary>
    public Reject? CheckWritable(ReplicatedObject obj, Literal.Map operation)
    {
        if (UpdatesBySnapshotOnly)
            return new(RejectCode.Declined, "a partial copy of a list or text is read-only, because edits need its history: fetch the whole object");
        if (!CanApply(operation))
        {
            return new(
                RejectCode.Declined,
                "a partial copy cannot apply new permissions, because that needs the history: apply them on a device with the whole object");
        }
        if (obj.Describe(operation, default).All(Has)) return null;
        return new(
            RejectCode.Declined,
            $"the operation changes data that is not in the partial copy ({description}): fetch a larger part, or the whole object");
    }

    /// <summary>Throws if the partial copy does not cover the field or element that an index tag refers to.</summary>
    /// <exception cref="NotHeldException">The field or element is outside the partial copy.</exception>
    public void Require(Tag tag)
    {
        if (!Has(tag)) throw NotHeldError(tag.ValueAsHash is null ? $"'{Reject.Excerpt(tag.Value)}'" : "the element");
    }

    /// <summary>Creates the exception for data outside the partial copy. <paramref name="what"/> names the data in the message.</summary>
    public NotHeldException NotHeldError(string what) =>
        new($"{what} is not in the partial copy ({description}): fetch a larger part, or the whole object");

    private bool Covers(string collection, ReadOnlyMemory<byte> key) => ranges.Any(range => range.Collection == collection && range.Covers(key));
}
