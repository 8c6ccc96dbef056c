namespace Hhs.Replicas;

/// <summary>An index record as read from the store, not checked yet. Its spans are valid until the store reads the next record.</summary>
internal interface IIndexRow
{
    /// <summary>The record's key, which combines the object number and the arrival number. See <see cref="RecordCodec.Place"/>.</summary>
    long Place { get; }

    ReadOnlySpan<byte> Hash { get; }

    ReadOnlySpan<byte> PayloadHash { get; }

    /// <summary>
    /// The payload's alternative hash. A payload is hashed in one of two canonical JSON forms, and this is the hash of the second form.
    /// It is empty unless the store recomputed the hash and the two forms differ.
    /// </summary>
    ReadOnlySpan<byte> OtherPayloadHash => default;

    ReadOnlySpan<byte> Prev { get; }

    ReadOnlySpan<byte> Tags { get; }

    long Checksum { get; }

    /// <summary>True if the store has already verified the record's checksum.</summary>
    bool IsChecked => false;

    /// <summary>A description of the damage that the store found in the record, or null.</summary>
    string? Damage => null;
}

/// <summary>The counts and heads that a store saves with an object's records.</summary>
/// <param name="Entries">The expected number of records.</param>
/// <param name="Next">The arrival number of the next record.</param>
/// <param name="Trusted">True if the stored heads match their checksum.</param>
/// <param name="Frontier">The heads. Null if they fail their checksum, or were too many to store.</param>
internal readonly record struct IndexCounts(long Entries, long Next, bool Trusted, Position? Frontier)
{
    internal static IndexCounts Read(ContentHash objectId, long entries, long next, ReadOnlySpan<byte> frontier)
    {
        bool trusted = FrontierCodec.TryRead(objectId, entries, frontier, out var heads);
        return new(entries, next, trusted, heads);
    }
}
