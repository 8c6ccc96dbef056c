using System.Diagnostics.CodeAnalysis;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>A journal in one file. It suits a browser's file system, which has no database and only a few slow operations.</summary>
/// <remarks>
/// <para>
/// A commit appends one record to the file's log, so a crash stores either the whole commit or none of it. From time to time a checkpoint packs
/// the log's entries into compressed blocks. Opening reads only the last catalog and the log, and blocks are read when their object is used.
/// Pieces of attachments are in a second file: see <see cref="PieceStore"/>. Source: docs/internals/page-store.md.
/// </para>
/// <para>Damaged records and blocks are skipped with the entries that depend on them, and peers supply those entries again.</para>
/// <para>
/// The class is thread-safe. One lock guards the files, the pieces and the quarantine. Settings are read without it, so they do not wait for a flush.
/// </para>
/// </remarks>
internal sealed class FileJournal : IPersistentJournal, IReplacingJournal
{
    private readonly Lock _lock = new();
    private readonly BlockFile _file;
    private readonly ObjectLogs _logs;
    private readonly MemoryJournal _settings = new();
    private readonly MissingEntries _missing;
    private readonly PieceStore _pieces;
    private readonly SnapshotBlocks _snapshots;
    private readonly Checkpointer _checkpoints;

    /// <summary>Opens a store, or creates a store in an empty file.</summary>
    /// <param name="file">The file of records.</param>
    /// <param name="pieces">The file for pieces of attachments; null to store pieces like all other entries.</param>
    /// <param name="reservedBytes">The free space that pieces and snapshots must leave for other objects.</param>
    /// <param name="packing">When to pack entries into blocks; null for the defaults.</param>
    /// <exception cref="JournalException">The file cannot be read.</exception>
    public FileJournal(IStoreFile file, IStoreFile? pieces = null, long reservedBytes = 0, PackingOptions? packing = null)
    {
        packing ??= PackingOptions.Default;
        _file = new(file, packing);
        _logs = new(new(_file), OnBlocksDamaged);
        _missing = new(_logs);
        _pieces = new(this, _logs, _missing, pieces is null ? null : new(pieces, file, reservedBytes));
        Snapshots = _snapshots = new(_file, _lock, () => _checkpoints!.TryRun(), reservedBytes);
        _checkpoints = new(_file, _logs, _snapshots, () => _logs.Pack(id => !_pieces.Chains.ContainsKey(id), packing), StateOutsideBlocks);
        TranslateIoErrors(Load);
        _pieces.RestoreSlotBackups();
        TranslateIoErrors(_pieces.ReserveSlots);
        _checkpoints.RunIfDue();
        foreach (var log in _logs.All) log.Unload();
        Opening = new(_file.HasCatalog ? BlocksVersion : LogVersion, null, Quarantine);
    }

    /// <inheritdoc/>
    public event Action<ContentHash>? EntriesLost;

    /// <inheritdoc cref="PieceStore.Truncated"/>
    public event Action<ContentHash>? AttachmentTruncated
    {
        add => _pieces.Truncated += value;
        remove => _pieces.Truncated -= value;
    }

    /// <summary>The record format of this file.</summary>
    public RecordFraming Format => _file.Format;

    /// <inheritdoc/>
    public JournalOpening Opening { get; }

    /// <inheritdoc/>
    public IReadOnlyList<ObjectSummary> Objects
    {
        get
        {
            lock (_lock) return [.. _logs.All.Where(log => log.Count > 0).Select(SummaryOf)];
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
        lock (_lock) WithRoom(() => AppendOnce(batches));
    }

    private void AppendOnce(IReadOnlyList<ObjectBatch> batches)
    {
        var runs = new List<PieceRun>();
        try
        {
            if (batches.Any(_pieces.IsAttachment))
            {
                foreach (var group in batches.GroupBy(batch => batch.ObjectId).Where(group => group.Any(_pieces.IsAttachment)))
                    runs.Add(_pieces.WritePieces(group.Key, group.SelectMany(batch => batch.Entries)));
                batches = [.. batches.Where(batch => !runs.Exists(run => run.Id == batch.ObjectId))];
            }
            var entries = _logs.Prepare(batches);
            if (_checkpoints.IsRepairPending) _checkpoints.Run();
            if (runs.Count > 0 || !TryCommitAsBlocks(entries))
            {
                Write(new StoredChange.Entries(batches) { Runs = runs });
                _logs.Add(entries);
            }
        }
        catch (JournalException)
        {
            if (runs.Count > 0) _pieces.Abandon(runs);
            throw;
        }
        foreach (var batch in batches) ClearMissing(batch);
        foreach (var run in runs) _pieces.Apply(run);
        foreach (var run in runs) _pieces.BackUpSlots(_pieces.Chains[run.Id]);
        _checkpoints.RunIfDue();
    }

    /// <inheritdoc/>
    public void Replace(LogReplacement replacement)
    {
        using var locked = _lock.EnterScope();
        _logs.Validate(replacement);
        if (_checkpoints.IsRepairPending && replacement.Added.Count > 0) _checkpoints.Run();
        TranslateIoErrors(_file.RequireReplacements);
        Commit(new StoredChange.Replaced(replacement));
    }

    /// <inheritdoc/>
    public void Scrub() => TranslateIoErrors(() =>
    {
        using var locked = _lock.EnterScope();
        _pieces.EraseUnusedBytes();
        WithRoom(_checkpoints.Run);
        _file.EraseGaps();
    });

    /// <summary>Gives the file the format with blocks, which earlier releases refuse. Returns false if the file has no room for that.</summary>
    public bool TryMigrate()
    {
        lock (_lock) return _file.HasCatalog || _checkpoints.TryRun();
    }

    /// <inheritdoc/>
    public void Drop(ContentHash objectId)
    {
        using var locked = _lock.EnterScope();
        if (_logs.BytesOf(objectId) == 0 && _missing.CountOf(objectId) == 0) return;
        _pieces.DeleteSlotBackup(objectId);
        WithRoom(() => Write(new StoredChange.Dropped(objectId)));
        _pieces.Drop(objectId);
        Apply(new StoredChange.Dropped(objectId));
        _checkpoints.ResetBackOff();
        _checkpoints.RunIfDue();
    }

    /// <summary>Frees the memory of an object's blocks. Call it when the object is closed.</summary>
    public void Unload(ContentHash objectId)
    {
        lock (_lock) _logs.Find(objectId)?.Unload();
    }

    /// <inheritdoc/>
    public void PutSetting(string name, ReadOnlyMemory<byte>? value)
    {
        using var locked = _lock.EnterScope();
        // Skip the write if the value is unchanged. Otherwise a call that changes nothing would fail on a full disk.
        if (!HasValue(name, value)) Commit(new StoredChange.Setting(name, value));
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
    public ISnapshotStore? Snapshots { get; set; }

    /// <inheritdoc/>
    public void EraseOldValues() => TranslateIoErrors(() =>
    {
        using var locked = _lock.EnterScope();
        if (_file.HasCatalog) Scrub();
        else _file.EraseOldValues(StoreKeys.Person);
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
        using var locked = _lock.EnterScope();
        var known = _missing.Records.ToHashSet();
        long payloadBytes = _logs.All.Sum(each => _logs.Use(each.Id, log => log.MeasurePayloads()));
        long entries = _logs.All.Sum(log => (long)log.Count);
        progress?.Report(entries);
        var all = _pieces.VerifyPieces(new(entries, payloadBytes, []));
        return all with { NewlyQuarantined = [.. _missing.Records.Except(known), .. all.NewlyQuarantined] };
    }

    /// <inheritdoc/>
    public bool TryGetSummary(ContentHash objectId, [MaybeNullWhen(false)] out ObjectSummary summary)
    {
        lock (_lock) summary = _logs.Find(objectId) is { Count: > 0 } log ? SummaryOf(log) : null;
        return summary is not null;
    }

    /// <inheritdoc/>
    public IReadOnlyList<NumberedObject> ObjectsFrom(long number)
    {
        lock (_lock) return [.. _logs.All.Where(log => log.Number >= number && log.Count > 0).Select(log => new NumberedObject(log.Number, log.Id))];
    }

    /// <inheritdoc/>
    public bool Contains(ContentHash objectId, ContentHash entry)
    {
        lock (_lock) return _logs.Contains(objectId, entry) || _pieces.Chains.GetValueOrDefault(objectId)?.IndexOf(entry) >= 0;
    }

    /// <inheritdoc/>
    public IEnumerable<IndexedEntry> ReadIndex(ContentHash objectId)
    {
        using var locked = _lock.EnterScope();
        var entries = _logs.Use(objectId, log => log.ReadIndex()) ?? [];
        if (_pieces.Chains.TryGetValue(objectId, out var chain)) entries.AddRange(chain.Headers.Select(header => new IndexedEntry(header, default)));
        return entries;
    }

    /// <inheritdoc/>
    public bool TryReadPayload(ContentHash objectId, ContentHash entry, out ReadOnlyMemory<byte> payload)
    {
        using var locked = _lock.EnterScope();
        if (_logs.TryReadPayload(objectId, entry, number: -1, out payload)) return true;
        return _pieces.Chains.TryGetValue(objectId, out var chain) && _pieces.TryRead(chain, chain.IndexOf(entry), out payload);
    }

    /// <inheritdoc/>
    public StoredLog ReadLog(ContentHash objectId)
    {
        using var locked = _lock.EnterScope();
        _logs.Find(objectId)?.IsOpen = true;
        if (_logs.Find(objectId) is not { Blocks.Count: > 0 }) return new(StoredLogData.Empty, ReadIndex(objectId));
        return _logs.Use(objectId, log => log.ReadLog())! with
        {
            FindPayloadHash = entry => FindPayloadHash(objectId, entry),
            FindUnpacked = number => FindUnpacked(objectId, number),
        };
    }

    /// <inheritdoc/>
    public bool TryReadPayload(ContentHash objectId, ContentHash entry, long number, out ReadOnlyMemory<byte> payload)
    {
        using var locked = _lock.EnterScope();
        if (_logs.TryReadPayload(objectId, entry, number, out payload)) return true;
        return _pieces.Chains.TryGetValue(objectId, out var chain) && _pieces.TryRead(chain, (int)number - 1, out payload);
    }

    /// <inheritdoc/>
    public ContentHash? FindEntryAt(ContentHash objectId, int number)
    {
        lock (_lock) return _logs.Use(objectId, log => number < log.Count ? log.HashAt(number) : (ContentHash?)null);
    }

    /// <inheritdoc/>
    public long BytesOf(ContentHash objectId)
    {
        lock (_lock) return _logs.BytesOf(objectId) + ((_pieces.Chains.GetValueOrDefault(objectId)?.Slots.Count ?? 0L) * PieceCodec.EncryptedBytes);
    }

    /// <inheritdoc/>
    public bool TryGetSetting(string name, out ReadOnlyMemory<byte> value) => _settings.TryGetSetting(name, out value);

    /// <inheritdoc/>
    public IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>>> Settings(string prefix) => _settings.Settings(prefix);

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
    public void Write(StoredChange change) => TranslateIoErrors(() => _file.Append(change.ToRecord(Format)));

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
        _settings.TryGetSetting(name, out var stored) ? value is { } bytes && stored.Span.SequenceEqual(bytes.Span) : value is null;

    private ObjectSummary SummaryOf(ObjectLog log) =>
        _pieces.Chains.TryGetValue(log.Id, out var chain) ? new(chain.Id, 1 + chain.Slots.Count, Position.Of([chain.Last])) : log.Summary;

    private ContentHash? FindPayloadHash(ContentHash objectId, ContentHash entry)
    {
        lock (_lock) return _logs.Use(objectId, log => log.Find(entry) is >= 0 and var number ? log.PayloadHashAt(number) : (ContentHash?)null);
    }

    private PayloadBlock? FindUnpacked(ContentHash objectId, int number)
    {
        lock (_lock) return _logs.Find(objectId)?.FindUnpacked(number);
    }

    private void Load()
    {
        var changes = _file.Open() is { } catalog ? Catalog.Decode(catalog, _logs) : [];
        _file.Reserve(_logs.All.SelectMany(log => log.Blocks));
        changes.ForEach(Apply);
        if (_file.IsCatalogDamaged) _checkpoints.Request();
        _file.Replay(body => Apply(StoredChange.Read(body)), _missing.AddDamaged);
    }

    private void Commit(StoredChange change)
    {
        WithRoom(() => Write(change));
        Apply(change);
        _checkpoints.RunIfDue();
    }

    // Runs a write. If the disk is full, the snapshots give way, and the write runs once more.
    private void WithRoom(Action write)
    {
        try
        {
            write();
        }
        catch (JournalException failure) when (failure.Fault == JournalFault.Full)
        {
            if (!_snapshots.DeleteAll()) throw;
            write();
        }
    }

    // If the entries would make a checkpoint due, that checkpoint is their commit. So a first sync writes its entries once, and compressed.
    private bool TryCommitAsBlocks(List<NewEntries> entries)
    {
        if (!_checkpoints.IsDue(entries.Sum(each => each.Entries.Sum(entry => entry.Bytes)))) return false;
        var undo = _logs.Snapshot(entries);
        _logs.Add(entries);
        if (_checkpoints.TryRun()) return true;
        undo();
        return false;
    }

    private IEnumerable<StoredChange> StateOutsideBlocks() =>
    [
        .. _settings.Settings("").Select(setting => new StoredChange.Setting(setting.Key, setting.Value)),
        .. _pieces.Chains.Values.Select(chain => PieceStore.RecordOf(chain.AsRun)),
        .. _missing.Changes,
    ];

    private void OnBlocksDamaged(ContentHash objectId, List<ContentHash> lost)
    {
        _checkpoints.IsRepairPending = true;
        foreach (var entry in lost) _missing.Add(objectId, entry);
        EntriesLost?.Invoke(objectId);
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
                // A deleted value takes space in both copies of the catalog.
                if (value is null && _settings.TryGetSetting(name, out var before)) _checkpoints.AddGarbage(2L * before.Length);
                _settings.PutSetting(name, value);
                _missing.RemoveSetting(name);
                break;
            case StoredChange.Replaced(var replacement):
                Apply(replacement);
                break;
            case StoredChange.Dropped(var id):
                _checkpoints.AddGarbage(_logs.BytesOf(id));
                _file.Free(_logs.Find(id)?.Blocks ?? []);
                _logs.Drop(id);
                _snapshots.Delete(id);
                _pieces.ReplayDrop(id);
                _missing.RemoveObject(id);
                break;
            case StoredChange.Snapshot snapshot:
                _snapshots.Load(snapshot);
                break;
            case StoredChange.Missing(var ids):
                foreach (var (objectId, entry) in ids) _missing.Add(objectId, entry);
                break;
            case StoredChange.MissingOneOf loss:
                _missing.Add(loss);
                break;
        }
    }

    // The parts are applied one by one, because damage elsewhere in the file may have taken the predecessors of the new entries.
    private void Apply(LogReplacement replacement)
    {
        // A removal reads all blocks of the object, which the next start should not have to repeat.
        if (replacement.Removed.Count > 0 && _logs.Find(replacement.ObjectId) is { Blocks.Count: > 0 }) _checkpoints.Request();
        if (replacement.Removed.Count > 0) _snapshots.Delete(replacement.ObjectId);
        _checkpoints.AddGarbage(_logs.Remove(replacement.ObjectId, replacement.Removed));
        foreach (var entry in replacement.Removed) _missing.Remove(entry);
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
            _logs.Append(batch);
        }
        catch (JournalException failure) when (failure.Fault == JournalFault.MissingPredecessor)
        {
            foreach (var entry in batch.Entries)
            {
                if (entry.Header.PrevEntryHashes.All(prev => _logs.Contains(batch.ObjectId, prev))) _logs.Append(new(batch.ObjectId, [entry]));
                else _missing.Add(batch.ObjectId, entry.Header);
            }
        }
        ClearMissing(batch);
    }

    private void ClearMissing(ObjectBatch batch)
    {
        if (_missing.IsEmpty) return;
        foreach (var entry in batch.Entries) if (_logs.Contains(batch.ObjectId, entry.Entry)) _missing.Remove(entry.Entry);
    }

    // Returns whether damage has destroyed the create entry (the first entry) of the batch's object.
    // The create entry is always stored first. So it was lost if an object's first batch starts with another entry.
    // Looking for missing predecessors is not enough, because TypeScript data types allow later entries without predecessors.
    private bool IsCreateEntryLost(ObjectBatch batch)
    {
        if (_missing.IsEmpty || _logs.BytesOf(batch.ObjectId) > 0 || GroupLogs.IsLog(batch.ObjectId)) return false;
        return batch.Entries is [var first, ..] && first.Entry != batch.ObjectId;
    }

    private const int LogVersion = 1, BlocksVersion = 2;
}
