using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Peer.Store;

/// <summary>Tracks the entries that were lost through damage in a store file, until peers supply them again.</summary>
/// <remarks>
/// Damaged bytes stay in the file, so each start finds them again, followed by the entries that peers have supplied since.
/// The id of a lost entry comes from the remains of its record, or from a later entry that names it as a predecessor.
/// A loss without an id is a gap, which counts as one entry. The remains of a record are used only for this count, and never as data.
/// The journal's lock guards all calls.
/// </remarks>
/// <param name="stored">The usable entries.</param>
internal sealed class MissingEntries(MemoryJournal stored)
{
    // Keyed by the entry alone, because the object's id can be the damaged part of a record.
    private readonly Dictionary<ContentHash, ContentHash> _objectByEntry = [];
    private readonly List<Gap> _gaps = [];

    public bool IsEmpty => _objectByEntry.Count + _gaps.Count == 0;

    /// <summary>One quarantine record for each missing entry and each gap.</summary>
    public IEnumerable<QuarantinedRecord> Records =>
        _gaps.Select(gap => new QuarantinedRecord(gap.ObjectId, null, "a part of the store is damaged"))
            .Concat(_objectByEntry.Select(pair => new QuarantinedRecord(pair.Value, pair.Key, "the entry is damaged, or depends on a damaged entry")));

    /// <summary>The missing entries whose ids are known, for a file that is rewritten without its damaged records.</summary>
    public StoredChange.Missing KnownIds => new([.. _objectByEntry.Select(pair => (pair.Value, pair.Key))]);

    public int CountOf(ContentHash objectId) => _objectByEntry.Values.Count(id => id == objectId) + _gaps.Count(gap => gap.ObjectId == objectId);

    /// <summary>Records the contents of a record that fails its checksum as missing.</summary>
    public void AddDamaged(ReadOnlyMemory<byte> body)
    {
        switch (TryRead(body))
        {
            case StoredChange.Entries(var batches) { Runs: var runs } when batches.Count + runs.Count > 0:
                foreach (var batch in batches) AddDamaged(batch);
                foreach (var run in runs) _gaps.Add(new(run.Id, [run.Id]));
                break;
            case StoredChange.Setting(var name, _):
                _gaps.Add(new(default, []) { Setting = name });
                break;
            default:
                _gaps.Add(new(default, []));
                break;
        }
    }

    /// <summary>Records an unusable entry and its lost predecessors as missing.</summary>
    public void Add(ContentHash objectId, Header header)
    {
        var lost = header.PrevEntryHashes.Where(prev => !stored.Contains(objectId, prev)).ToList();
        if (lost.Exists(prev => !_objectByEntry.ContainsKey(prev))) RemoveGapOf(objectId, lost);
        foreach (var prev in lost) Add(objectId, prev);
        Add(objectId, header.Hash);
    }

    /// <summary>Records an entry as missing, if the store lacks it.</summary>
    public void Add(ContentHash objectId, ContentHash entry)
    {
        if (!stored.Contains(objectId, entry)) _objectByEntry[entry] = objectId;
    }

    /// <summary>Removes an entry that is stored now, or an attachment that is complete now.</summary>
    public void Remove(ContentHash entry)
    {
        _objectByEntry.Remove(entry);
        if (_gaps.Count > 0) RemoveGapsWith(entry);
    }

    /// <summary>Removes the gap of a setting that has a new value.</summary>
    public void RemoveSetting(string name) => _gaps.RemoveAll(gap => gap.Setting == name);

    /// <summary>Removes the missing entries and the gaps of a deleted object.</summary>
    public void RemoveObject(ContentHash objectId)
    {
        foreach (var (entry, id) in _objectByEntry) if (id == objectId) _objectByEntry.Remove(entry);
        _gaps.RemoveAll(gap => gap.ObjectId == objectId);
    }

    public void Clear()
    {
        _objectByEntry.Clear();
        _gaps.Clear();
    }

    private void AddDamaged(ObjectBatch batch)
    {
        var objectId = ObjectOf(batch);
        foreach (var header in batch.Entries.Select(entry => entry.Header))
        {
            // If the stored and computed hashes differ, either the id or the header is damaged, so both hashes are possible ids.
            var computed = new Header(header.PayloadHash, header.PrevEntryHashes).Hash;
            if (computed == header.Hash) Add(objectId, header);
            else _gaps.Add(new(objectId, [header.Hash, computed]));
        }
    }

    // If the store lacks the batch's object, the damage may be in that id. The predecessor of its first entry then identifies the object.
    private ContentHash ObjectOf(ObjectBatch batch)
    {
        if (stored.BytesOf(batch.ObjectId) > 0 || batch.Entries is not [{ Header.PrevEntryHashes: [var prev, ..] }, ..]) return batch.ObjectId;
        if (_objectByEntry.TryGetValue(prev, out var known)) return known;
        return stored.Objects.Select(summary => summary.ObjectId).FirstOrDefault(id => stored.Contains(id, prev), batch.ObjectId);
    }

    private void RemoveGapsWith(ContentHash entry) => _gaps.RemoveAll(gap => gap.PossibleIds.Contains(entry));

    // A newly discovered lost predecessor must have been in an earlier gap. Its id replaces that gap, so that the loss is not counted twice.
    private void RemoveGapOf(ContentHash objectId, List<ContentHash> lost)
    {
        int index = _gaps.FindLastIndex(gap => gap.PossibleIds.Any(lost.Contains));
        if (index < 0) index = _gaps.FindLastIndex(gap => gap.ObjectId == objectId);
        if (index < 0) index = _gaps.FindLastIndex(gap => gap.ObjectId == default && gap.Setting is null);
        if (index < 0) index = _gaps.FindLastIndex(gap => gap.ObjectId == default);
        if (index >= 0) _gaps.RemoveAt(index);
    }

    private static StoredChange? TryRead(ReadOnlyMemory<byte> body)
    {
        try
        {
            return StoredChange.Read(body);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>A lost record or entry whose id is not known for certain.</summary>
    /// <param name="ObjectId">The object of the lost entry; the default value if it is unknown.</param>
    /// <param name="PossibleIds">The gap is removed when an entry with one of these ids is stored.</param>
    private sealed record Gap(ContentHash ObjectId, ContentHash[] PossibleIds)
    {
        /// <summary>The name of the lost setting; null if the record was not a setting.</summary>
        public string? Setting { get; init; }
    }
}
