using Hhs.Model.Parts;

namespace Hhs.Model;

/// <summary>
/// Tells which parts of an object a partial copy holds. Data that is missing from the copy may still exist in the full object.
/// So code checks this extent before it reports data as absent, and before it indexes an entry.
/// </summary>
internal interface IPartialCopyExtent
{
    /// <summary>For an append-only log, the number of records before the first record of the partial copy.</summary>
    int RecordsBefore { get; }

    /// <summary>
    /// Returns true if the partial copy covers the field or element that an index tag refers to. Always false for the tags of nested objects.
    /// </summary>
    bool Has(Tag tag);

    /// <summary>Throws if the partial copy does not cover the field or element that an index tag refers to.</summary>
    /// <exception cref="NotHeldException">The field or element is outside the partial copy.</exception>
    void Require(Tag tag);

    /// <summary>Creates the exception for data outside the partial copy. <paramref name="subject"/> names the data in the message.</summary>
    NotHeldException NotHeldError(string subject);

    /// <summary>Returns true if the partial copy can validate and apply a new entry with this payload.</summary>
    bool CanApply(Literal payload);

    /// <summary>Returns the reason why the operation cannot be written to this partial copy, or null if it can.</summary>
    Reject? CheckWritable(ReplicatedObject obj, Literal.Map operation);
}
