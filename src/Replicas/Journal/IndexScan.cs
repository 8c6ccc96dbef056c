using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>One integrity scan over an object's index records. It yields the intact records, and lists the others.</summary>
/// <remarks>
/// Arrival order is topological, so one pass finds all records that depend on a damaged record. The scan checks each record's checksum,
/// that its header has the stored hash, and that its predecessors were intact. At the end, it compares the number of records
/// with the object's stored count, which reveals records that have vanished completely.
/// </remarks>
internal sealed class IndexScan(ContentHash objectId, IndexCounts counts, IReadOnlyDictionary<long, string> damaged, EntryHashIndex? before = null)
{
    private readonly EntryHashIndex _hashes = before ?? new();
    private readonly List<long> _prev = [];

    /// <summary>A record that must not be used, with the reason.</summary>
    internal readonly record struct BadRecord(long Place, ContentHash? Entry, string Reason);

    /// <summary>The unusable records, in arrival order. The list is complete when the scan has ended.</summary>
    internal List<BadRecord> BadRecords { get; } = [];

    /// <summary>The number of intact records so far.</summary>
    internal long Intact { get; private set; } = before?.EntriesInBlocks ?? 0;

    /// <summary>The number of records that the stored count includes, but that the scan did not find.</summary>
    internal long Missing { get; private set; }

    /// <summary>The heads among the intact records, or null if there are too many to store. It is set when the scan has ended.</summary>
    internal Position? Frontier { get; private set; }

    /// <summary>True if the scan found unusable records, or if the stored counts or heads are wrong.</summary>
    internal bool NeedsRepair { get; private set; }

    /// <summary>Yields the intact records. The rows must be in arrival order, and from the same snapshot of the store as the counts.</summary>
    internal IEnumerable<(long Place, IndexedEntry Entry)> Scan(IEnumerable<IIndexRow> rows)
    {
        foreach (var row in rows)
        {
            long place = row.Place;
            if (FindDamage(row, place, out var entry) is { } reason)
            {
                var name = row.Hash;
                BadRecords.Add(new(place, name.Length == ContentHash.SizeBytes ? ContentHash.FromDigest(name) : null, reason));
                continue;
            }
            Intact++;
            yield return (place, entry);
        }
        Missing = Math.Max(0, counts.Entries - Intact - BadRecords.Count);
        Frontier = FrontierCodec.Bounded([.. _hashes.Tips().Take(FrontierCodec.HashesMax + 1)]);
        NeedsRepair = BadRecords.Count > 0 || counts.Entries != Intact || counts.Next < _hashes.Count || !counts.Trusted || !Equals(counts.Frontier, Frontier);
    }

    /// <summary>
    /// Marks an already yielded record as damaged. Call it when the record's payload turns out to be missing.
    /// The scan then also rejects the records that depend on this record.
    /// </summary>
    internal void Withdraw(long place)
    {
        _hashes.Withdraw(RecordCodec.Number(place));
        Intact--;
    }

    private string? FindDamage(IIndexRow row, long place, out IndexedEntry entry)
    {
        entry = null!;
        ReadOnlySpan<byte> hash = row.Hash, payloadHash = row.PayloadHash, prev = row.Prev, tags = row.Tags;
        if (row.Damage is { } damage) return damage;
        if (!row.IsChecked && RecordCodec.Checksum(objectId, place, hash, payloadHash, prev, tags) != row.Checksum)
            return "the record does not match its checksum";
        long number = RecordCodec.Number(place);
        if (hash.Length != ContentHash.SizeBytes || payloadHash.Length != ContentHash.SizeBytes || !RecordCodec.TryReadPrev(number, prev, _prev))
            return "the record is not well formed";
        if (damaged.TryGetValue(place, out var known)) return known;

        var hashes = new ContentHash[_prev.Count];
        for (int i = 0; i < hashes.Length; i++)
        {
            if (_hashes[_prev[i]] is not { } name) return "it depends on a record that is damaged or missing";
            hashes[i] = name;
        }
        var (stored, position) = (ContentHash.FromDigest(hash), Position.Of(hashes));
        var header = new Header(ContentHash.FromDigest(payloadHash), position);
        if (header.Hash != stored && row.OtherPayloadHash is { Length: ContentHash.SizeBytes } other) header = new(ContentHash.FromDigest(other), position);
        if (header.Hash != stored) return "the header does not hash to the record's name";
        if (stored != objectId && IsFirstLost(number)) return "the first record of its object is damaged or missing";
        _hashes.Add(number, header.Hash, _prev);
        entry = new(header, tags.ToArray());
        return null;
    }

    // Returns true if the object's first record, its create entry, is damaged or missing.
    // Every entry needs the create entry, but the TypeScript implementation's data types allow entries without predecessors.
    // So the check of predecessors alone would miss this loss.
    private bool IsFirstLost(long number)
    {
        if (Intact > 0 || number == 0) return false;
        bool hadNoGaps = counts.Entries == counts.Next;
        return BadRecords.Count > 0 || hadNoGaps;
    }
}
