using Hhs.Actors.Journal;

namespace Hhs.Loop;

/// <summary>Tracks the log entries that were lost through damage in a store file, until peers supply them again.</summary>
/// <remarks>
/// <para>The id of a lost entry is read from its damaged record, or from a later entry that names it as a predecessor.
/// A loss with an unknown id is called a gap, and counts as one entry. Damaged records are never used as data.</para>
/// <para>Each start rebuilds the list from the file.
/// Damaged records stay in the log until a checkpoint, whose catalog then lists the losses. The journal's lock guards all calls.</para>
/// </remarks>
/// <param name="stored">The usable entries.</param>
internal sealed class MissingEntries(ObjectLogs stored)
{
    // Maps each missing entry to its object. The object's id is not part of the key, because that id may itself have been read from damaged bytes.
    private readonly Dictionary<ContentHash, ContentHash> _objectByEntry = [];
    private readonly List<Gap> _gaps = [];

    public bool IsEmpty => _objectByEntry.Count + _gaps.Count == 0;

    /// <summary>One damage report for each missing entry, and one for each loss whose entry id is unknown.</summary>
    public IEnumerable<QuarantinedRecord> Records =>
        _gaps.Select(gap => new QuarantinedRecord(gap.ObjectId, null, "a part of the store is damaged"))
            .Concat(_objectByEntry.Select(pair => new QuarantinedRecord(pair.Value, pair.Key, "the entry is damaged, or depends on a damaged entry")));

    /// <summary>The losses that an entry from a peer can end, as records for a catalog.</summary>
    public IEnumerable<StoredChange> Changes =>
    [
        new StoredChange.Missing([.. _objectByEntry.Select(pair => (pair.Value, pair.Key))]),
        .. _gaps.Where(gap => gap.PossibleIds.Length > 0).Select(gap => new StoredChange.MissingOneOf(gap.ObjectId, gap.PossibleIds)),
    ];

    public int CountOf(ContentHash objectId) => _objectByEntry.Values.Count(id => id == objectId) + _gaps.Count(gap => gap.ObjectId == objectId);

    /// <summary>Takes the body of a file record that failed its checksum, and marks the entries or the setting in that record as lost.</summary>
    public void AddDamaged(ReadOnlyMemory<byte> body)
    {
        switch (TryRead(body))
        {
            case StoredChange.Entries(var batches) { Runs: var runs } when batches.Count + runs.Count > 0:
                foreach (var batch in batches) AddDamaged(batch);
                foreach (var run in runs) _gaps.Add(new(run.Id, [run.Id]));
                break;
            case StoredChange.Replaced({ Added.Count: > 0 } replacement):
                AddDamaged(new ObjectBatch(replacement.ObjectId, replacement.Added));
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

    /// <summary>Records a loss that a catalog lists, if the store lacks all of its possible entries.</summary>
    public void Add(StoredChange.MissingOneOf loss)
    {
        // The id of an attachment stands for its pieces, which can be missing although the create entry is stored.
        bool IsStored(ContentHash entry) => entry != loss.ObjectId && stored.Contains(loss.ObjectId, entry);
        if (!loss.PossibleIds.Any(IsStored)) _gaps.Add(new(loss.ObjectId, [.. loss.PossibleIds]));
    }

    /// <summary>
    /// Stops tracking an entry as missing, because it is stored again. For an attachment, pass its id once all its pieces are stored again.
    /// </summary>
    public void Remove(ContentHash entry)
    {
        _objectByEntry.Remove(entry);
        if (_gaps.Count > 0) RemoveGapsWith(entry);
    }

    /// <summary>Stops tracking a setting as lost through damage, because the setting has been written again.</summary>
    public void RemoveSetting(string name) => _gaps.RemoveAll(gap => gap.Setting == name);

    /// <summary>Stops tracking all losses of an object, because the object was deleted.</summary>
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
            // The record is damaged, so recompute the entry's id from its header.
            // If the result differs from the stored id, it is unknown which of the two is damaged, so both are kept as possible ids.
            var computed = new Header(header.PayloadHash, header.PrevEntryHashes).Hash;
            if (computed == header.Hash) Add(objectId, header);
            else _gaps.Add(new(objectId, [header.Hash, computed]));
        }
    }

    // Returns the object that a damaged batch of entries belongs to. If the batch names an unknown object, that id may be the damaged part.
    // The method then looks for the object that contains the predecessor of the batch's first entry.
    private ContentHash ObjectOf(ObjectBatch batch)
    {
        if (stored.BytesOf(batch.ObjectId) > 0 || batch.Entries is not [{ Header.PrevEntryHashes: [var prev, ..] }, ..]) return batch.ObjectId;
        if (_objectByEntry.TryGetValue(prev, out var known)) return known;
        return stored.All.Select(log => log.Id).FirstOrDefault(id => stored.Contains(id, prev), batch.ObjectId);
    }

    private void RemoveGapsWith(ContentHash entry) => _gaps.RemoveAll(gap => gap.PossibleIds.Contains(entry));

    // Called when a later entry reveals the id of a lost predecessor. That loss was already counted as a gap (a loss with an unknown id).
    // This removes the gap that fits best, so that the loss is not counted twice.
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
