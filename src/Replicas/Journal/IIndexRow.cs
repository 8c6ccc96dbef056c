using Hhs.Model.Dag;

namespace Hhs.Actors.Journal;

/// <summary>One stored index record as it was read, not checked yet. The spans are valid until the store goes on to the next.</summary>
internal interface IIndexRow
{
    /// <summary>Object number and arrival number, see <see cref="RecordCode.Place"/>.</summary>
    long Place { get; }

    ReadOnlySpan<byte> Hash { get; }

    ReadOnlySpan<byte> PayloadHash { get; }

    /// <summary>The payload's hash in the other spelling, where the store has hashed it anew and it has two; else empty.</summary>
    ReadOnlySpan<byte> OtherPayloadHash => default;

    ReadOnlySpan<byte> Prev { get; }

    ReadOnlySpan<byte> Tags { get; }

    long Checksum { get; }

    /// <summary>Whether the store has compared the record with its checksum itself.</summary>
    bool IsChecked => false;

    /// <summary>What the store found wrong with the record; null if nothing.</summary>
    string? Damage => null;
}

/// <summary>Counts and frontier that a store keeps beside an object's records.</summary>
/// <param name="Entries">How many records there should be.</param>
/// <param name="Next">The arrival number that the next record gets.</param>
/// <param name="Trusted">Whether the frontier matches its checksum.</param>
/// <param name="Frontier">The frontier, where it is trusted and narrow enough to be kept.</param>
internal readonly record struct IndexCounts(long Entries, long Next, bool Trusted, Position? Frontier)
{
    internal static IndexCounts Read(ContentHash objectId, long entries, long next, ReadOnlySpan<byte> frontier)
    {
        bool trusted = FrontierCode.TryRead(objectId, entries, frontier, out var kept);
        return new(entries, next, trusted, kept);
    }
}
