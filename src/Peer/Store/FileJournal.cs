using System.Diagnostics.CodeAnalysis;
using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Attachments;

namespace Hhs.Peer.Store;

/// <summary>A journal in one append-only file. It suits a browser's file system, which has no database and only a few slow operations.</summary>
/// <remarks>
/// <para>
/// The contents are also held in memory, which serves all reads. Pieces of attachments are the exception: <see cref="PieceStore"/> has a second file.
/// Each commit is one record, so a crash stores either the whole commit or none of it.
/// </para>
/// <para>
/// Opening skips damaged records and the entries that depend on them, and peers supply those entries again.
/// Deleted data stays in the file until it makes up half of the file, which is then compacted.
/// </para>
/// <para>
/// The class is thread-safe. One lock guards the files, the pieces and the quarantine. Settings are read without it, so they do not wait for a flush.
/// </para>
/// </remarks>
internal sealed class FileJournal : IRecoveryPhraseStore, IBlockJournal, ICountsQuarantine, IReplacingJournal
{
    private readonly Lock _lock = new();
    private readonly IStoreFile _file;
    private readonly MemoryJournal _memory = new();
    private readonly MissingEntries _missing;
    private readonly PieceStore _pieces;
    private RecordFraming _format = null!;
    private Tombstones _tombstones = new();
    private long _end, _garbageBytes;
    private bool _hasSecondHeader;

    /// <summary>Opens a store, or creates a store in an empty file.</summary>
    /// <param name="file">The file of records.</param>
    /// <param name="pieces">The file for pieces of attachments; null to store pieces like all other entries.</param>
    /// <param name="reservedBytes">The free space that pieces must leave for other objects.</param>
    /// <exception cref="JournalException">The file cannot be read.</exception>
    public FileJournal(IStoreFile file, IStoreFile? pieces = null, long reservedBytes = 0)
    {
        _file = file;
        _missing = new(_memory);
        _pieces = new(this, _memory, _missing, pieces is null ? null : new(pieces, file, reservedBytes));
        TranslateIoErrors(() => Load(file));
        _pieces.RestoreSlotBackups();
        TranslateIoErrors(_pieces.ReserveSlots);
        Opening = new(Version, null, Quarantine);
    }

    /// <inheritdoc cref="PieceStore.Truncated"/>
    public event Action<ContentHash>? AttachmentTruncated
    {
        add => _pieces.Truncated += value;
        remove => _pieces.Truncated -= value;
    }

    /// <summary>The record format of this file.</summary>
    public RecordFraming Format => _format;

    /// <inheritdoc/>
    public JournalOpening Opening { get; }

    /// <inheritdoc/>
    public IReadOnlyList<ObjectSummary> Objects
    {
        get
        {
            lock (_lock) return _pieces.Chains.Count == 0 ? _memory.Objects : [.. _memory.Objects.Select(WithPieces)];
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<QuarantinedRecord> Quarantine
    {
        get
        {
            lock (_lock) return [.. _missing.Records, .. _pieces.Quarantine];
        }
    }

    /// <inheritdoc/>
    public int CountQuarantined(ContentHash objectId)
    {
        lock (_lock) return _missing.CountOf(objectId) + _pieces.Quarantine.Count(record => record.ObjectId == objectId);
    }

    /// <inheritdoc/>
    public void Append(IReadOnlyList<ObjectBatch> batches)
    {
        using var locked = _lock.EnterScope();
        long before = _end;
        var runs = new List<PieceRun>();
        try
        {
            if (batches.Any(_pieces.IsAttachment))
            {
                foreach (var group in batches.GroupBy(batch => batch.ObjectId).Where(group => group.Any(_pieces.IsAttachment)))
                    runs.Add(_pieces.WritePieces(group.Key, group.SelectMany(batch => batch.Entries)));
                batches = [.. batches.Where(batch => !runs.Exists(run => run.Id == batch.ObjectId))];
            }
            Write(new StoredChange.Entries(batches) { Runs = runs });
            _memory.Append(batches);
        }
        catch (JournalException)
        {
            if (_end > before) TranslateIoErrors(() => _file.Truncate(before));
            _end = before;
            if (runs.Count > 0) _pieces.Abandon(runs);
            throw;
        }
        foreach (var run in runs) _pieces.Apply(run);
        foreach (var run in runs) _pieces.BackUpSlots(_pieces.Chains[run.Id]);
        foreach (var batch in batches) ClearMissing(batch);
    }

    /// <inheritdoc/>
    public void Replace(LogReplacement replacement)
    {
        using var locked = _lock.EnterScope();
        _memory.Validate(replacement);
        if (!_hasSecondHeader) TranslateIoErrors(() => _file.Write(0, _format.SecondFileHeader));
        _hasSecondHeader = true;
        var change = new StoredChange.Replaced(replacement);
        Write(change);
        Apply(change);
        CompactIfNeeded();
    }

    /// <inheritdoc/>
    public void Scrub() => TranslateIoErrors(() =>
    {
        using var locked = _lock.EnterScope();
        _pieces.EraseUnusedBytes();
        Compact(LiveRecords());
    });

    /// <inheritdoc/>
    public void Drop(ContentHash objectId)
    {
        using var locked = _lock.EnterScope();
        if (!_memory.Contains(objectId, objectId) && _memory.BytesOf(objectId) == 0 && _missing.CountOf(objectId) == 0) return;
        _pieces.DeleteSlotBackup(objectId);
        Write(new StoredChange.Dropped(objectId));
        _garbageBytes += _memory.BytesOf(objectId);
        _memory.Drop(objectId);
        _tombstones.AddObject(objectId);
        _missing.RemoveObject(objectId);
        _pieces.Drop(objectId);
        CompactIfNeeded();
    }

    /// <inheritdoc/>
    public void PutSetting(string name, ReadOnlyMemory<byte>? value)
    {
        using var locked = _lock.EnterScope();
        // Skip the write if the value is unchanged. Otherwise a call that changes nothing would fail on a full disk.
        if (HasValue(name, value)) return;
        Write(new StoredChange.Setting(name, value));
        Apply(new StoredChange.Setting(name, value));
        CompactIfNeeded();
    }

    /// <inheritdoc/>
    public void PutSettings(IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>?>> changes)
    {
        using var locked = _lock.EnterScope();
        var changed = changes.Reverse().DistinctBy(change => change.Key).Where(change => !HasValue(change.Key, change.Value)).ToList();
        if (changed is [var only]) PutSetting(only.Key, only.Value);
        else if (changed.Count > 0) Replace(LogReplacement.OfSettings(changed.Select(change => (change.Key, change.Value?.ToArray()))));
    }

    /// <inheritdoc/>
    public IKeyFile? RecoveryKey { get; set; }

    /// <inheritdoc/>
    public void EraseOldValues() => TranslateIoErrors(() =>
    {
        using var locked = _lock.EnterScope();
        if (_file.Length > _end) _file.Truncate(_end);
        SettingEraser.EraseOldValues(_file, _format, StoreKeys.Person);
    });

    /// <inheritdoc/>
    public void ForgetQuarantine()
    {
        using var locked = _lock.EnterScope();
        _missing.Clear();
        _pieces.ClearQuarantine();
    }

    /// <inheritdoc/>
    public JournalVerification VerifyAll(IProgress<long>? progress = null)
    {
        lock (_lock) return _pieces.VerifyPieces(_memory.VerifyAll(progress));
    }

    /// <inheritdoc/>
    public bool TryGetSummary(ContentHash objectId, [MaybeNullWhen(false)] out ObjectSummary summary)
    {
        lock (_lock) summary = _memory.TryGetSummary(objectId, out var stored) ? WithPieces(stored) : null;
        return summary is not null;
    }

    /// <inheritdoc/>
    public IReadOnlyList<NumberedObject> ObjectsFrom(long number)
    {
        lock (_lock) return _memory.ObjectsFrom(number);
    }

    /// <inheritdoc/>
    public bool Contains(ContentHash objectId, ContentHash entry)
    {
        lock (_lock) return _memory.Contains(objectId, entry) || _pieces.Chains.GetValueOrDefault(objectId)?.IndexOf(entry) >= 0;
    }

    /// <inheritdoc/>
    public IEnumerable<IndexedEntry> ReadIndex(ContentHash objectId)
    {
        using var locked = _lock.EnterScope();
        if (!_pieces.Chains.TryGetValue(objectId, out var chain)) return _memory.ReadIndex(objectId);
        return [.. _memory.ReadIndex(objectId), .. chain.Headers.Select(header => new IndexedEntry(header, default))];
    }

    /// <inheritdoc/>
    public bool TryReadPayload(ContentHash objectId, ContentHash entry, out ReadOnlyMemory<byte> payload)
    {
        using var locked = _lock.EnterScope();
        if (_memory.TryReadPayload(objectId, entry, out payload)) return true;
        return _pieces.Chains.TryGetValue(objectId, out var chain) && _pieces.TryRead(chain, chain.IndexOf(entry), out payload);
    }

    /// <inheritdoc/>
    public StoredLog ReadLog(ContentHash objectId) => new(StoredLogData.Empty, ReadIndex(objectId));

    /// <inheritdoc/>
    public bool TryReadPayload(ContentHash objectId, ContentHash entry, long number, out ReadOnlyMemory<byte> payload)
    {
        using var locked = _lock.EnterScope();
        if (_memory.TryReadPayload(objectId, entry, out payload)) return true;
        return _pieces.Chains.TryGetValue(objectId, out var chain) && _pieces.TryRead(chain, (int)number - 1, out payload);
    }

    /// <inheritdoc/>
    public long BytesOf(ContentHash objectId)
    {
        lock (_lock) return _memory.BytesOf(objectId) + ((_pieces.Chains.GetValueOrDefault(objectId)?.Slots.Count ?? 0L) * PieceCodec.EncryptedBytes);
    }

    /// <inheritdoc/>
    public bool TryGetSetting(string name, out ReadOnlyMemory<byte> value) => _memory.TryGetSetting(name, out value);

    /// <inheritdoc/>
    public IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>>> Settings(string prefix) => _memory.Settings(prefix);

    /// <inheritdoc/>
    public void Dispose()
    {
        using var locked = _lock.EnterScope();
        _file.Dispose();
        _pieces.Dispose();
    }

    /// <summary>
    /// Appends one record to the file, without updating the contents in memory. Only this class and its <see cref="PieceStore"/> may call it.
    /// </summary>
    public void Write(StoredChange change) => TranslateIoErrors(() =>
    {
        byte[] record = change.ToRecord(_format);
        // Cut off any bytes that an earlier failed write has left. They could otherwise remain behind this record, and be read at the next start.
        if (_file.Length > _end) _file.Truncate(_end);
        _file.Write(_end, record);
        _end += record.Length;
    });

    /// <summary>Runs a file operation, and reports an I/O error as a full store.</summary>
    public static void TranslateIoErrors(Action io)
    {
        try
        {
            io();
        }
        catch (IOException failure)
        {
            throw new JournalException(JournalFault.Full, failure.Message, failure);
        }
    }

    private bool HasValue(string name, ReadOnlyMemory<byte>? value) =>
        _memory.TryGetSetting(name, out var stored) ? value is { } bytes && stored.Span.SequenceEqual(bytes.Span) : value is null;

    private ObjectSummary WithPieces(ObjectSummary stored) =>
        _pieces.Chains.TryGetValue(stored.ObjectId, out var chain) ? new(chain.Id, 1 + chain.Slots.Count, Position.Of([chain.Last])) : stored;

    private void Load(IStoreFile file)
    {
        if (file.Length > Array.MaxLength) throw new JournalException(JournalFault.ForeignSchema, "the file is larger than any store of this program");
        byte[] all = new byte[file.Length];
        file.Read(0, all);
        if (all.Length < RecordFraming.FileHeaderBytes)   // The file is new, or a crash interrupted its creation.
        {
            _format = RecordFraming.New();
            file.Truncate(0);
            file.Write(0, _format.FileHeader);
            _end = RecordFraming.FileHeaderBytes;
            return;
        }
        _format = RecordFraming.FromFile(all) ?? throw new JournalException(JournalFault.ForeignSchema, "the file is not a store of this program");
        _hasSecondHeader = all.AsSpan().StartsWith(_format.SecondFileHeader);
        int offset = RecordFraming.FileHeaderBytes;
        for (int from = offset; _format.TryReadNext(all, ref offset, out var body, out bool isDamaged); from = offset)
        {
            int start = offset - body.Length - RecordFraming.HeaderBytes;
            if (isDamaged) foreach (var damaged in _format.BodiesIn(all.AsMemory(from..start))) _missing.AddDamaged(damaged);
            Apply(StoredChange.Read(body));
        }
        _end = offset;
        if (_end < all.Length) file.Truncate(_end);   // Discard a commit that a crash has cut off.
    }

    private void Apply(StoredChange? change)
    {
        switch (change)
        {
            case StoredChange.Entries(var batches) { Runs: var runs }:
                foreach (var batch in batches) if (!_pieces.Chains.ContainsKey(batch.ObjectId)) Apply(batch);
                _pieces.Replay(runs);
                break;
            case StoredChange.Setting(var name, var value):
                _garbageBytes += name.Length + (_memory.TryGetSetting(name, out var before) ? before.Length : 0);
                _memory.PutSetting(name, value);
                if (value is null) _tombstones.AddSetting(name);
                _missing.RemoveSetting(name);
                break;
            case StoredChange.Replaced(var replacement):
                Apply(replacement);
                break;
            case StoredChange.Dropped(var id):
                _garbageBytes += _memory.BytesOf(id);   // Count the deleted object's bytes as reclaimable, as Drop did before the restart.
                _memory.Drop(id);
                _tombstones.AddObject(id);
                _pieces.ReplayDrop(id);
                _missing.RemoveObject(id);
                break;
            case StoredChange.Missing(var ids):
                foreach (var (objectId, entry) in ids) _missing.Add(objectId, entry);
                break;
        }
    }

    // The parts are applied one by one, because damage elsewhere in the file may have taken the predecessors of the new entries.
    private void Apply(LogReplacement replacement)
    {
        long before = _memory.BytesOf(replacement.ObjectId);
        ((IReplacingJournal)_memory).Replace(replacement with { Added = [], Settings = [], Dropped = [] });
        _garbageBytes += before - _memory.BytesOf(replacement.ObjectId);
        foreach (var entry in replacement.Removed)
        {
            _missing.Remove(entry);
            _tombstones.AddEntry(replacement.ObjectId, entry);
        }
        Apply(new ObjectBatch(replacement.ObjectId, replacement.Added));
        foreach (var id in replacement.Dropped) Apply(new StoredChange.Dropped(id));
        foreach (var (name, value) in replacement.Settings) Apply(new StoredChange.Setting(name, value?.AsMemory()));
    }

    private void Apply(ObjectBatch batch)
    {
        if (IsCreateEntryLost(batch))
        {
            foreach (var entry in batch.Entries) _missing.Add(batch.ObjectId, entry.Header);
            return;
        }
        try
        {
            _memory.Append([batch]);
        }
        catch (JournalException)
        {
            foreach (var entry in batch.Entries)
            {
                if (entry.Header.PrevEntryHashes.All(prev => _memory.Contains(batch.ObjectId, prev))) _memory.Append([new(batch.ObjectId, [entry])]);
                else _missing.Add(batch.ObjectId, entry.Header);
            }
        }
        ClearMissing(batch);
    }

    private void ClearMissing(ObjectBatch batch)
    {
        if (_missing.IsEmpty) return;
        foreach (var entry in batch.Entries) if (_memory.Contains(batch.ObjectId, entry.Entry)) _missing.Remove(entry.Entry);
    }

    // Returns whether damage has destroyed the create entry (the first entry) of the batch's object.
    // The create entry is always stored first. So it was lost if an object's first batch starts with another entry.
    // Looking for missing predecessors is not enough, because TypeScript data types allow later entries without predecessors.
    private bool IsCreateEntryLost(ObjectBatch batch)
    {
        if (_missing.IsEmpty || _memory.BytesOf(batch.ObjectId) > 0) return false;
        return batch.Entries is [var first, ..] && first.Entry != batch.ObjectId;
    }

    // Compacts the file if at least half of it is deleted data.
    private void CompactIfNeeded()
    {
        if (_garbageBytes < CompactBytesMin || _garbageBytes < _end / 2) return;
        byte[] all = LiveRecords();
        if (RecordFraming.FileHeaderBytes + all.Length > _end) return;   // The file would not shrink.
        try
        {
            Compact(all);
        }
        catch (IOException)
        {
            // A failed compaction is ignored: the file just stays large, and the change that triggered the compaction is already stored.
        }
    }

    private byte[] LiveRecords()
    {
        var live = new List<byte[]>();
        foreach (var (name, value) in _memory.Settings("")) live.Add(new StoredChange.Setting(name, value).ToRecord(_format));
        foreach (var stored in _memory.Objects) live.Add(RecordOfObject(stored.ObjectId).ToRecord(_format));
        if (!_missing.IsEmpty) live.Add(_missing.KnownIds.ToRecord(_format));
        return [.. live.SelectMany(record => record)];
    }

    // A copy of the current contents is first appended to the file, then written at the start, and then the file is truncated.
    // After a crash in between, the file still has a complete set of old or new records, so it loads with the same contents.
    private void Compact(byte[] all)
    {
        // Reset the counter before writing. If the compaction fails for lack of disk space, it is then retried only after more data has been deleted.
        _garbageBytes = 0;
        byte[] safetyCopy = [.. _tombstones.Deletions(_memory).SelectMany(deletion => deletion.ToRecord(_format)), .. all];
        long length = RecordFraming.FileHeaderBytes + all.Length;
        // If the new contents are longer than the file, they overwrite the start of the first copy. So a second copy follows it.
        for (int copies = length > _end ? 2 : 1; copies > 0; copies--)
        {
            _file.Write(_end, safetyCopy);
            _end += safetyCopy.Length;
        }
        _file.Write(RecordFraming.FileHeaderBytes, all);
        _file.Truncate(length);
        (_end, _tombstones) = (length, new());
    }

    private StoredChange.Entries RecordOfObject(ContentHash id) =>
        _pieces.Chains.TryGetValue(id, out var chain) ? PieceStore.RecordOf(chain.AsRun) : new([new(id, [.. EntriesOf(id)])]);

    private IEnumerable<JournalEntry> EntriesOf(ContentHash id)
    {
        foreach (var entry in _memory.ReadIndex(id))
        {
            _memory.TryReadPayload(id, entry.Header.Hash, out var payload);
            yield return new(entry.Header, payload, entry.Tags);
        }
    }

    private const int Version = 1;
    private const long CompactBytesMin = 1 << 20;
}
