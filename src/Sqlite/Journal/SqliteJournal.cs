using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>The embedded store: one SQLite file with a write-ahead log, used by one process.</summary>
/// <remarks>
/// <para>
/// A commit is on the disk when <see cref="Append"/> returns, because the log is flushed first (synchronous=FULL).
/// New entries are stored as rows, and later compacted into compressed blocks. Reads verify checksums, and move damaged records to the quarantine.
/// </para>
/// <para>
/// The class is thread-safe. One connection writes, under the write lock that only this class takes.
/// Reads use connections from a pool and see the last commit. The empty lock file beside the store stays after closing.
/// </para>
/// <para>
/// Each write first checks that the files are still in place. After a disk error, or if they were deleted, moved or replaced, the store is reopened.
/// Writing continues only if the reopened store contains every acknowledged entry.
/// </para>
/// <para>
/// Internal classes do the work. <see cref="SqliteConnections"/> owns the files, and <see cref="SqliteCatalog"/> lists the objects.
/// <see cref="SqliteAppender"/> writes entries, <see cref="SqliteEntryLocator"/> finds them by hash, and <see cref="SqlitePayloadReader"/> reads payloads.
/// <see cref="SqliteCompactor"/>, <see cref="SqliteRepair"/>, <see cref="SqliteMigration"/> and <see cref="SqliteDiskSpace"/> maintain the store.
/// <see cref="SqliteEraser"/> removes deleted data from the files: before a drop returns, and otherwise at the next health check or at closing.
/// </para>
/// <para>
/// A device's store (<see cref="SqliteOptions.Device"/>) must cope with frequent kills, a full disk and refused writes.
/// See <see cref="WalStamp"/>, <see cref="DiskReserve"/> and <see cref="SqliteReplacer"/>.
/// </para>
/// </remarks>
internal sealed class SqliteJournal : IPersistentJournal, IDatabaseJournal, IReplacingJournal
{
    private readonly Lock _writeLock = new();
    private readonly UnpackedBlockCache _blockCache = new();
    private readonly SqliteOptions _options;
    private readonly SqliteConnections _connections;
    private readonly SqliteCatalog _catalog;
    private readonly SqliteEntryLocator _locator;
    private readonly SqliteCompactor _compactor;
    private readonly SqliteRepair _repair;
    private readonly SqliteAppender _appender;
    private readonly SqlitePayloadReader _payloads;
    private readonly SqliteDiskSpace _diskSpace;
    private readonly SqliteSettings _settings;
    private readonly SettingWrites _settingWrites;
    private readonly SqliteReplacer _replacer;
    private readonly DiskReserve? _reserve;
    private readonly SqliteEraser _eraser;
    private readonly SnapshotFiles? _snapshots;

    internal SqliteJournal(SqliteConnections connections, int? migratedFrom, string? logSetAside, SqliteOptions options)
    {
        (_connections, _options) = (connections, options);
        _catalog = new(connections);
        _locator = new(connections, _catalog);
        _compactor = new(connections, _catalog, _locator, options);
        _repair = new(connections, _catalog);
        _appender = new(connections, _catalog, _locator, _compactor, _repair, options);
        _payloads = new(connections, _locator, _blockCache, Repair);
        _diskSpace = new(connections, options);
        _settings = new(connections.Writer);
        _settingWrites = new(_writeLock, CommitSettings);
        _replacer = new(connections, _catalog, _locator, _payloads);
        _reserve = options.KeepsReserve ? new(connections) : null;
        _eraser = new(connections, _diskSpace, commit => Write(commit));

        _snapshots = connections.IsReadOnly ? null : new(this, connections.Path);
        var uncompacted = LoadObjects(options.PreloadedObjects);
        if (!connections.IsReadOnly) ReclaimSpace(uncompacted);
        foreach (var (_, o) in _catalog.CachedWithoutLocking) _compactor.Schedule(o);
        Opening = new(SqliteSchema.Version, migratedFrom, _repair.LoadQuarantine()) { LogSetAside = logSetAside };
        connections.MarkOpened();
        _snapshots?.DeleteOrphans();
    }

    /// <summary>Opens the store at a path, or creates a new one there.</summary>
    /// <param name="path">The database file. Its directory is created if needed.</param>
    /// <param name="bytesMax">The size limit of the file in bytes. An append beyond it fails with <see cref="JournalFault.Full"/>.</param>
    /// <exception cref="JournalException">The store cannot be used. The fault gives the reason, and the file is unchanged.</exception>
    public static SqliteJournal Open(string path, long? bytesMax = null) => Open(path, new SqliteOptions { BytesMax = bytesMax });

    internal static SqliteJournal Open(string path, SqliteOptions options) => SqliteOpener.Open(path, options);

    /// <summary>Opens a copy that no process writes to, such as a backup, without changing it or creating files beside it.</summary>
    internal static SqliteJournal OpenCopy(string path) => SqliteOpener.OpenReadOnly(path, File.OpenRead(path), new());

    /// <summary>Returns whether a non-empty write-ahead log exists. If so, the database file alone may lack commits.</summary>
    internal static bool HasLog(string path) => new FileInfo(path + "-wal") is { Exists: true, Length: > 0 };

    /// <inheritdoc/>
    public JournalOpening Opening { get; }

    /// <summary>Copies the write-ahead log into the database file, closes the store and releases its lock.</summary>
    public void Dispose()
    {
        lock (_writeLock)
        {
            if (_connections.IsClosed) return;
            _connections.BeginClosing();
            if (!_options.IsDevice && !_connections.IsReadOnly && !_connections.HasDiskFailed) _compactor.CompactBeforeClosing();
            _connections.FinishClosing();
        }
    }

    // The following members list, measure and delete objects.

    /// <inheritdoc/>
    public IReadOnlyList<ObjectSummary> Objects => [.. AllObjects().OrderBy(o => o.Id).Select(SummaryOf)];

    bool IJournal.HasObjects => _catalog.CachedWithoutLocking.Any() || AllObjects().Count > 0;

    /// <inheritdoc/>
    public bool TryGetSummary(ContentHash objectId, [MaybeNullWhen(false)] out ObjectSummary summary)
    {
        summary = _catalog.TryGet(objectId, out var o) && o.Entries > 0 ? SummaryOf(o) : null;
        return summary is not null;
    }

    /// <inheritdoc/>
    public IReadOnlyList<NumberedObject> ObjectsFrom(long number) => _catalog.ListFrom(number);

    private static ObjectSummary SummaryOf(SqliteObject o) => new(o.Hash, o.Entries, o.Frontier);

    private ICollection<SqliteObject> AllObjects()
    {
        if (_catalog.IsComplete) return _catalog.Cached;
        using var locked = _writeLock.EnterScope();
        BeginWriting();
        if (!_catalog.IsComplete) LoadObjects(AllNumbers);
        return _catalog.Cached;
    }

    /// <inheritdoc/>
    public long BytesOf(ContentHash objectId) => _catalog.TryGet(objectId, out var o) ? o.Bytes : 0;

    /// <inheritdoc/>
    public void Drop(ContentHash objectId)
    {
        long? number;
        lock (_writeLock)
        {
            BeginWriting();
            if (!_catalog.TryGet(objectId, out _) && _repair.CountQuarantined(objectId) == 0) return;
            Write(() => _connections.Commit(() => DeleteRows(objectId)));
            number = OnDropped(objectId);
            EndWriting();
        }
        if (number is not null) TryMaintain(() => DeleteDroppedBlocks(number));
        EraseDeleted();
    }

    /// <summary>Removes the remains of deleted settings and entries from the files. If a reader or the disk prevents that, a later call does it.</summary>
    internal void EraseDeleted() => TryMaintain(() => WhileOpen(() => _eraser.IsDue && _eraser.TryEmptyLog()));

    // The pause lets the writes of other objects take the lock. A device has no other writing thread.
    private void DeleteDroppedBlocks(long? only = null)
    {
        while (WhileOpen(() => _eraser.DeleteSomeBlocks(only)))
        {
            if (!_options.IsDevice) Thread.Sleep(1);
        }
    }

    // Closing ends the work without an error, because the next opening finishes it.
    private bool WhileOpen(Func<bool> step)
    {
        using var locked = _writeLock.EnterScope();
        if (_connections.IsClosed) return false;
        BeginWriting();
        return step();
    }

    private void DeleteRows(ContentHash objectId)
    {
        _repair.RemoveFromQuarantine(objectId);
        if (_catalog.TryGet(objectId, out var o)) _catalog.DeleteRows(o);
    }

    // Returns the object's number, or null if the store had only damaged records of it.
    private long? OnDropped(ContentHash objectId)
    {
        _eraser.IsDue = true;
        if (!_catalog.TryRemove(objectId, out var dropped)) return null;
        ClearCaches(dropped);
        return dropped.Id;
    }

    private void ClearCaches(SqliteObject o)
    {
        _locator.Forget(o.Id);
        _locator.ClearRecent();
        _blockCache.Clear();
    }

    // The following methods write entries.

    /// <inheritdoc/>
    public void Append(IReadOnlyList<ObjectBatch> batches)
    {
        lock (_writeLock)
        {
            BeginWriting();
            Write(() => _appender.Append(batches), batches);
            foreach (var batch in batches) CompactOnDevice(batch);
            EndWriting();
        }
    }

    /// <inheritdoc/>
    void IReplacingJournal.Replace(LogReplacement replacement)
    {
        using var locked = _writeLock.EnterScope();
        BeginWriting();
        var cut = PlanCut(replacement);
        var batch = new ObjectBatch(replacement.ObjectId, [.. cut?.Kept ?? [], .. replacement.Added]);
        try
        {
            Write(() => _appender.Append([batch], prepare: () =>
            {
                foreach (var objectId in replacement.Dropped) DeleteRows(objectId);
                foreach (var entry in replacement.Removed) _repair.RemoveFromQuarantine(replacement.ObjectId, entry);
                foreach (var (name, value) in replacement.Settings) PutSettingRow(name, value?.AsMemory());
                return cut is null ? null : _replacer.Truncate(cut);
            }));
        }
        finally
        {
            if (cut is not null) ClearCaches(cut.Before);
        }
        foreach (var objectId in replacement.Dropped) OnDropped(objectId);
        if (replacement.Dropped.Count > 0) TryMaintain(() => DeleteDroppedBlocks());
        if (replacement.Dropped.Count > 0 || replacement.Removed.Count > 0) _snapshots?.DeleteOrphans();
        CompactOnDevice(batch);
        EndWriting();
    }

    private SqliteReplacer.Cut? PlanCut(LogReplacement replacement)
    {
        if (!_catalog.TryGet(replacement.ObjectId, out var o)) return null;
        if (_replacer.TryPlan(o, replacement.Removed, out var cut)) return cut;
        Repair(o, SqliteRepair.NoKnownDamage);
        throw JournalFaults.Of(JournalFault.DamagedRecord, _connections.Path, $"object {o.Hash} is damaged");
    }

    private void CompactOnDevice(ObjectBatch batch)
    {
        if (_options.IsDevice) TryMaintain(() => _compactor.CompactAfter(batch));
    }

    /// <summary>Whether the store's disk has less than 1 MiB free.</summary>
    internal bool IsDiskNearlyFull => JournalFaults.FreeDiskBytes(_connections.Path) < 1 << 20;

    /// <summary>Commits a single entry on the caller's thread. Returns false if the caller must send it to <c>JournalActor</c> instead.</summary>
    /// <remarks>
    /// This saves a thread switch, which costs as much as the write itself.
    /// It returns false while another thread writes or compaction is pending, and after a slow or failed commit.
    /// It also returns false on an error, which the actor then reports when it tries the same write.
    /// </remarks>
    internal bool TryAppendInline(ObjectBatch batch)
    {
        if (!_appender.WasLastCommitFast || !_writeLock.TryEnter()) return false;
        try
        {
            if (_compactor.HasPending) return false;
            long began = Stopwatch.GetTimestamp();
            Append([batch]);
            JournalMetrics.Committed(batch.Entries.Count, BatchBytes.Of(batch), Stopwatch.GetElapsedTime(began));
            return true;
        }
        catch (JournalException)
        {
            return false;
        }
        finally
        {
            _writeLock.Exit();
        }
    }

    // The following methods read entries.

    /// <inheritdoc/>
    public IEnumerable<IndexedEntry> ReadIndex(ContentHash objectId)
    {
        if (!_catalog.TryGet(objectId, out var o)) yield break;
        bool needsRepair;
        using (var reader = _connections.Rent())
        {
            var index = new SqliteIndex(reader.Session, o.Id, o.Hash);
            var scan = index.Scan(SqliteRepair.NoKnownDamage);
            foreach (var (_, entry) in scan.Scan(index.Rows())) yield return entry;
            needsRepair = scan.NeedsRepair || index.DamagedBlocks.Count > 0;
        }
        if (needsRepair) Repair(o, SqliteRepair.NoKnownDamage);
    }

    /// <inheritdoc/>
    StoredLog IPersistentJournal.ReadLog(ContentHash objectId)
    {
        for (int attempt = 0; attempt < ReadAttemptsMax; attempt++)
        {
            if (!_catalog.TryGet(objectId, out var o)) return StoredLog.Empty;
            using (var reader = _connections.Rent())
            {
                if (new SqliteIndex(reader.Session, o.Id, o.Hash).ReadLog() is { } log) return log;
            }
            Repair(o, SqliteRepair.NoKnownDamage);
        }
        // The log is still damaged after several repairs. Reading it entry by entry returns only the intact entries.
        return new(StoredLogData.Empty, ReadIndex(objectId));
    }

    /// <inheritdoc/>
    public bool Contains(ContentHash objectId, ContentHash entry)
    {
        using var locked = LockForLookup();
        if (!_catalog.TryGet(objectId, out var o)) return false;
        _connections.ThrowIfClosed();
        if (o.Frontier?.Contains(entry) == true) return true;
        using var reader = _connections.Rent();
        return _locator.Contains(reader.Session, o.Id, entry);
    }

    /// <inheritdoc/>
    public bool TryReadPayload(ContentHash objectId, ContentHash entry, out ReadOnlyMemory<byte> payload)
    {
        // Guess the entry's position. An entry whose hash equals the object's id is the first one. Any other probably follows the entry that was read last.
        long likelyNumber = entry == objectId ? 0 : _payloads.NextNumber;
        return ((IPersistentJournal)this).TryReadPayload(objectId, entry, likelyNumber, out payload);
    }

    /// <inheritdoc/>
    bool IPersistentJournal.TryReadPayload(ContentHash objectId, ContentHash entry, long number, out ReadOnlyMemory<byte> payload)
    {
        using var locked = LockForLookup();
        payload = default;
        return _catalog.TryGet(objectId, out var o) && _payloads.TryRead(o, entry, number, out payload);
    }

    // Replace gives entries new sequence numbers. A lookup beside it could put the old numbers back into the caches. Only devices replace entries.
    private Lock.Scope LockForLookup() => _options.IsDevice ? _writeLock.EnterScope() : default;

    // The following members verify stored entries, and manage the quarantine of damaged ones.

    /// <inheritdoc/>
    public JournalVerification VerifyAll(IProgress<long>? progress = null)
    {
        long entries = 0, bytes = 0, seen = 0;
        var quarantined = new List<QuarantinedRecord>();
        foreach (var o in AllObjects().OrderBy(o => o.Id))
        {
            var damaged = new Dictionary<long, string>();
            bool needsRepair;
            using (var reader = _connections.Rent())
            {
                var index = new SqliteIndex(reader.Session, o.Id, o.Hash);
                var scan = index.Scan(SqliteRepair.NoKnownDamage);
                foreach (var (place, entry) in scan.Scan(index.Rows()))
                {
                    if (++seen % 1000 == 0) progress?.Report(seen);
                    int length = index.LastPayload?.Length ?? 0;
                    // Verify only the payloads of uncompacted rows here. The scan has already verified those in compressed blocks.
                    if (index.LastPayload is null && SqlitePayloadReader.VerifyRow(reader.Session, o.Id, place, entry, out length) is { } fault)
                        damaged[place] = fault;
                    bytes += length;
                }
                needsRepair = scan.NeedsRepair || damaged.Count > 0 || index.DamagedBlocks.Count > 0;
            }
            if (!needsRepair) continue;
            quarantined.AddRange(Repair(o, damaged));
        }
        if (_settings.HasChecksums) quarantined.AddRange(ReadSettings("").Quarantined);
        foreach (var o in _catalog.Cached) entries += o.Entries;
        progress?.Report(seen);
        return new(entries, bytes, quarantined);
    }

    /// <inheritdoc/>
    public IReadOnlyList<QuarantinedRecord> Quarantine
    {
        get
        {
            using var reader = _connections.Rent();
            return SqliteRepair.ReadQuarantine(reader.Session);
        }
    }

    /// <inheritdoc/>
    int IPersistentJournal.CountQuarantined(ContentHash objectId) => _repair.CountQuarantined(objectId);

    /// <inheritdoc/>
    public void ForgetQuarantine()
    {
        lock (_writeLock)
        {
            BeginWriting();
            _repair.ClearQuarantine();
            _eraser.IsDue = true;
        }
    }

    // The following members store named settings, including the user's recovery phrase.

    /// <inheritdoc/>
    public bool TryGetSetting(string name, out ReadOnlyMemory<byte> value)
    {
        byte[]? stored;
        bool isDamaged;
        using (var reader = _connections.RentForOneQuery()) stored = _settings.Read(reader.Session, name, out isDamaged);
        if (isDamaged) QuarantineSettings([name]);
        value = stored;
        return stored is not null;
    }

    /// <inheritdoc/>
    public IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>>> Settings(string prefix) => [.. ReadSettings(prefix).Intact];

    private (SortedDictionary<string, ReadOnlyMemory<byte>> Intact, List<QuarantinedRecord> Quarantined) ReadSettings(string prefix)
    {
        var intact = new SortedDictionary<string, ReadOnlyMemory<byte>>(StringComparer.Ordinal);
        var damaged = new List<string>();
        using (var reader = _connections.Rent())
        {
            foreach (var (name, value) in _settings.ReadIntact(reader.Session, prefix, damaged)) intact[name] = value;
        }
        return (intact, damaged.Count == 0 ? [] : QuarantineSettings(damaged));
    }

    private List<QuarantinedRecord> QuarantineSettings(List<string> names)
    {
        using var locked = _writeLock.EnterScope();
        BeginWriting();
        List<QuarantinedRecord> quarantined = [];
        Write(() => quarantined = _repair.QuarantineSettings(names));
        Report(quarantined);
        return quarantined;
    }

    /// <summary>Stores the settings and the known losses of another store, in one commit.</summary>
    internal void Import(IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> settings, IEnumerable<QuarantinedRecord> quarantine)
    {
        using var locked = _writeLock.EnterScope();
        BeginWriting();
        _connections.Commit(() =>
        {
            foreach (var (name, value) in settings) PutSettingRow(name, value);
            foreach (var record in quarantine) _repair.AddToQuarantine(record);
        });
    }

    /// <inheritdoc/>
    public void PutSetting(string name, ReadOnlyMemory<byte>? value) => PutSettings([new(name, value)]);

    /// <inheritdoc/>
    public void PutSettings(IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>?>> changes)
    {
        if (changes.Count > 0) _settingWrites.Write(changes);
    }

    private void CommitSettings(IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>?>> changes)
    {
        BeginWriting();
        // A call that changes nothing needs no flush, and must not fail on a full disk.
        if (changes.All(change => _settings.HasValue(_connections.Writer, change.Key, change.Value))) return;
        long began = Stopwatch.GetTimestamp();
        Write(() => _connections.Commit(() =>
        {
            foreach (var (name, value) in changes) PutSettingRow(name, value);
        }));
        _eraser.IsDue |= changes.Any(change => change.Value is null);
        JournalMetrics.Committed(entries: 0, bytes: 0, Stopwatch.GetElapsedTime(began));
        EndWriting();
    }

    IKeyFile? IPersistentJournal.RecoveryKey
    {
        get => field ??= KeyFile.ForStore(_connections.Path);
        set;
    }

    ISnapshotStore? IPersistentJournal.Snapshots
    {
        get => field ?? _snapshots;
        set;
    }

    void IPersistentJournal.EraseOldValues() => Scrub(onlySettings: true);

    void IReplacingJournal.Scrub() => Scrub(onlySettings: false);

    string? IDatabaseJournal.Scrub()
    {
        Scrub(onlySettings: false);
        return null;
    }

    private void Scrub(bool onlySettings)
    {
        if (!onlySettings) DeleteDroppedBlocks();
        lock (_writeLock)
        {
            BeginWriting();
            _eraser.PrepareScrub(onlySettings);
        }
        // Wait for readers without the lock, so that other writes go on.
        for (int attempt = 0; attempt < ScrubAttemptsMax; attempt++)
        {
            Thread.Sleep(attempt * ScrubPause);
            using var locked = _writeLock.EnterScope();
            BeginWriting();
            if (_eraser.TryEmptyLog()) return;
        }
        throw _connections.Writer.LogInUseError();
    }

    // The following members compact the store, and report its free space and health.

    /// <summary>Compacts one block. Returns false if no object is waiting for compaction.</summary>
    /// <exception cref="JournalException">The block was not compacted. Its entries are still stored as before.</exception>
    internal bool CompactOneBlock()
    {
        lock (_writeLock)
        {
            _compactor.IsBehind = false;
            if (_connections.IsReadOnly || !_compactor.HasPending) return false;
            BeginWriting();
            _compactor.CompactNext();
            return true;
        }
    }

    /// <summary>Whether compaction is so far behind that the next commit should wait for one step.</summary>
    internal bool IsCompactionBehind => _compactor.IsBehind;

    /// <summary>
    /// The bytes available for new data: the free disk space plus the unused space inside the database file, such as that of dropped
    /// objects. Null if unknown.
    /// </summary>
    internal long? FreeBytes
    {
        get
        {
            if (JournalFaults.FreeDiskBytes(_connections.Path) is not { } onDisk) return null;
            using var locked = _writeLock.EnterScope();
            _connections.ThrowIfClosed();
            return onDisk + _diskSpace.UnusedBytes();
        }
    }

    void IDatabaseJournal.CheckHealth(bool write)
    {
        lock (_writeLock)
        {
            if (_connections.IsClosed || _connections.IsReadOnly) return;
            BeginWriting();
            TryMaintain(() => _eraser.DeleteSomeBlocks(only: null));
            EraseDeleted();
            if (!write) return;
            _connections.Commit(() =>
            {
                PutSettingRow(ProbeSetting, ReadOnlyMemory<byte>.Empty);
                PutSettingRow(ProbeSetting, null);
            });
        }
    }

    // Loads the catalog, and returns the objects that have too many uncompacted rows.
    private List<ContentHash> LoadObjects(long newest)
    {
        var found = _catalog.Load(newest, _options.BlockEntries, _compactor.BacklogMax);
        _repair.RecomputeHeads(found.Untrusted);
        _catalog.StoreSizes(found.Unmeasured);
        return found.Uncompacted;
    }

    // Compacts old rows and shrinks the file. If the disk is too full for that, the store opens as it is.
    private void ReclaimSpace(List<ContentHash> uncompacted)
    {
        try
        {
            SqliteVacuum.DeleteCopy(_connections.Path);
            if (uncompacted.Count > 0) new SqliteMigration(_connections, _catalog, _compactor, _options).CompactAll(uncompacted);
            TryMaintain(() => DeleteDroppedBlocks());
            TryUpgrade();
            EraseDeleted();
            _diskSpace.ShrinkIfMostlyUnused();
        }
        catch (JournalException e) when (e.IsTransient && e.Fault != JournalFault.InputOutput)
        {
            _options.Log?.Invoke($"The store could not be made smaller, and is used as it is. {e.Message}");
        }
    }

    private void TryUpgrade()
    {
        try
        {
            _eraser.Upgrade();
        }
        catch (JournalException e)
        {
            _options.Log?.Invoke($"The store may keep data that an earlier release has deleted. Each start tries again to erase it. {e.Message}");
        }
    }

    // Reopens the store if a disk error or a replaced file requires it.
    // Every write calls this first, under the write lock, because reopening replaces the connections and the cached objects.
    private void BeginWriting()
    {
        _connections.ThrowIfClosed();
        if (_connections.NeedsReopening) Reopen();
    }

    private void Write(Action commit, IReadOnlyList<ObjectBatch>? appended = null)
    {
        try
        {
            Run();
        }
        catch (JournalException e) when (e.Fault == JournalFault.Full)
        {
            // Snapshots are files of their own, so they do not count towards the store's limit.
            bool isAtOwnLimit = _options.BytesMax is not null && _snapshots?.HasRoom(appended?.Sum(BatchBytes.Of) ?? 0) == true;
            if (isAtOwnLimit || !SnapshotFiles.DeleteAll(_connections.Path)) throw;
            Run();
        }

        void Run()
        {
            if (_reserve is null) commit();
            else _reserve.Run(appended?.Sum(BatchBytes.Of) ?? 0, commit);
        }
    }

    // On a device, a cloud drive or a cleaner may have replaced the files during the commit.
    private void EndWriting()
    {
        if (_options.IsDevice) _connections.ThrowIfReplaced();
    }

    private static void TryMaintain(Action work)
    {
        try
        {
            work();
        }
        catch (JournalException)
        {
            // A later call repeats the work. It must not fail a write that is already committed.
        }
    }

    private void Report(List<QuarantinedRecord> quarantined)
    {
        if (_options.Repaired is null) QuarantineSummary.Log(quarantined, _options.Log);
        else if (quarantined.Count > 0) _options.Repaired(quarantined);
    }

    private void Reopen()
    {
        _connections.Reopen(_catalog.IsContainedIn, _options.BytesMax);
        _locator.Reset();
        _blockCache.Clear();
        LoadObjects(AllNumbers);
        foreach (var o in _catalog.Cached) _compactor.Schedule(o);
        _connections.MarkOpened();
    }

    // Moves an object's damaged records and their successors to the quarantine.
    // It scans the object again under the write lock, because more successors may have been appended since the damage was found.
    private List<QuarantinedRecord> Repair(SqliteObject o, IReadOnlyDictionary<long, string> damaged)
    {
        lock (_writeLock)
        {
            BeginWriting();
            var quarantined = new List<QuarantinedRecord>();
            bool wasDropped = !_catalog.TryGet(o.Hash, out var current) || current.Id != o.Id;
            if (wasDropped) return quarantined;
            var repaired = o;
            Write(() => repaired = _repair.Repair(o, damaged, quarantined = []));
            _locator.ClearRecent();
            _blockCache.Clear();
            _catalog.Put(repaired);
            Report(quarantined);
            return quarantined;
        }
    }

    private void PutSettingRow(string name, ReadOnlyMemory<byte>? value)
    {
        _settings.Put(_connections.Writer, name, value);
        _repair.RemoveSettingFromQuarantine(name);
    }

    private const long AllNumbers = long.MaxValue;
    private const int ReadAttemptsMax = 3;
    private const int ScrubAttemptsMax = 10;
    private const string ProbeSetting = "journal/trial";
    private static readonly TimeSpan ScrubPause = TimeSpan.FromMilliseconds(100);
}
