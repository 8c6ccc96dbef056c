using System.Diagnostics.CodeAnalysis;
using System.Runtime.Versioning;
using Hhs.Actors.Journal;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Peer;

/// <summary>The store of an app: a <see cref="SqliteJournal"/> that deals with damage by itself, and words its errors for an app.</summary>
/// <remarks>
/// <para>
/// Damage is found when a record is read. A record with a wrong checksum is quarantined, and <see cref="EntriesLost"/> has it fetched again.
/// If SQLite's own structure is corrupt, the call fails, and the next start runs a <see cref="StoreRepair"/>. The app is warned of both.
/// </para>
/// <para>The class is thread-safe.</para>
/// </remarks>
[UnsupportedOSPlatform("browser")]
internal sealed class DeviceJournal : IPersistentJournal, IReplacingJournal
{
    private readonly Lock _closeLock = new();
    private readonly SqliteJournal _database;
    private readonly StoreRepair _repair;
    private readonly Action<string> _warn;
    private bool _isClosed, _isCorrupt;

    public DeviceJournal(StoreFolder folder, Action<string> warn)
    {
        (Folder, _warn, _repair) = (folder, warn, new(folder.Files, warn));
        RecoveryKey = new StoreKeyFile(KeyFile.In(folder.Files.Folder)!, this);
        var options = SqliteOptions.Device with { RefusesEmpty = true, KeepsReserve = true, Log = warn, Repaired = OnQuarantined, Cipher = folder.Cipher };
        _database = SqliteJournal.Open(folder.Files.Database, options);
        Snapshots = _database.Persistent!.Snapshots;
    }

    public event Action<ContentHash>? EntriesLost;

    public StoreFolder Folder { get; }

    public IKeyFile? RecoveryKey { get; set; }

    public ISnapshotStore? Snapshots { get; set; }

    /// <inheritdoc cref="SqliteJournal.FreeBytes"/>
    public long? FreeBytes => Use(() => _database.FreeBytes);

    public JournalOpening Opening => _database.Opening;

    public IReadOnlyList<ObjectSummary> Objects => _database.Objects;

    public IReadOnlyList<QuarantinedRecord> Quarantine => Use(() => _database.Quarantine);

    /// <summary>Warns of the changes that are still missing since an earlier run, and of a lost key.</summary>
    public void WarnOfKnownDamage()
    {
        WarnOfMissing(Opening.Quarantined);
        if (!TryGetSetting(StoreKeys.Identity, out _) && Objects.Count + Settings("").Count + Quarantine.Count > 0)
            _warn("The device's key is lost, so a new key is generated. To read your private data again, use the recovery phrase in a new folder.");
    }

    public void Append(IReadOnlyList<ObjectBatch> batches) => Use(() => _database.Append(batches));

    public void Replace(LogReplacement replacement) => Use(() => _database.Replacing.Replace(replacement));

    public void Drop(ContentHash objectId) => Use(() => _database.Drop(objectId));

    public void PutSetting(string name, ReadOnlyMemory<byte>? value) => Use(() => _database.PutSetting(name, value));

    public void PutSettings(IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>?>> changes) => Use(() => _database.PutSettings(changes));

    public void Scrub() => Erase(_database.Replacing.Scrub);

    public void EraseOldValues() => Erase(_database.Persistent!.EraseOldValues);

    public IReadOnlyList<NumberedObject> ObjectsFrom(long number) => Use(() => _database.ObjectsFrom(number));

    public bool TryGetSummary(ContentHash objectId, [MaybeNullWhen(false)] out ObjectSummary summary) => _database.TryGetSummary(objectId, out summary);

    public long BytesOf(ContentHash objectId) => _database.BytesOf(objectId);

    public bool Contains(ContentHash objectId, ContentHash entry) => Use(() => _database.Contains(objectId, entry));

    public StoredLog ReadLog(ContentHash objectId) => Use(() => _database.ReadLog(objectId));

    public IEnumerable<IndexedEntry> ReadIndex(ContentHash objectId)
    {
        using var entries = _database.ReadIndex(objectId).GetEnumerator();
        Func<bool> moveNext = entries.MoveNext;
        while (Use(moveNext)) yield return entries.Current;
    }

    public bool TryReadPayload(ContentHash objectId, ContentHash entry, out ReadOnlyMemory<byte> payload)
    {
        (bool isFound, payload) = Use(() => (_database.TryReadPayload(objectId, entry, out var read), read));
        return isFound;
    }

    public bool TryReadPayload(ContentHash objectId, ContentHash entry, long number, out ReadOnlyMemory<byte> payload)
    {
        (bool isFound, payload) = Use(() => (_database.TryReadPayload(objectId, entry, number, out var read), read));
        if (!isFound) Use(() => ThrowIfHidden(objectId, entry));
        return isFound;
    }

    public bool TryGetSetting(string name, out ReadOnlyMemory<byte> value)
    {
        (bool isFound, value) = Use(() => (_database.TryGetSetting(name, out var read), read));
        return isFound;
    }

    public IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>>> Settings(string prefix) => Use(() => _database.Settings(prefix));

    public JournalVerification VerifyAll(IProgress<long>? progress = null) => Use(() => _database.VerifyAll(progress));

    public int CountQuarantined(ContentHash objectId) => Use(() => _database.QuarantinedOf(objectId));

    public void ForgetQuarantine() => Use(_database.ForgetQuarantine);

    /// <summary>Runs an action on a file next to the store, and prevents the store from closing meanwhile.</summary>
    /// <exception cref="ObjectDisposedException">The store is closed.</exception>
    public void WhileOpen(Action work)
    {
        using var locked = _closeLock.EnterScope();
        ObjectDisposedException.ThrowIf(_isClosed, this);
        work();
    }

    public void Dispose()
    {
        lock (_closeLock) _isClosed = true;
        _database.Dispose();
    }

    // The index of hashes has no checksum. If it is damaged, an entry of the log cannot be found, and only a rebuild helps.
    private void ThrowIfHidden(ContentHash objectId, ContentHash entry)
    {
        if (_database.ReadIndex(objectId).Any(stored => stored.Header.Hash == entry))
            throw new JournalException(JournalFault.Corrupt, $"entry {entry} is missing from the index");
    }

    private void Erase(Action eraseInDatabase)
    {
        Use(eraseInDatabase);
        try
        {
            WhileOpen(_repair.DeleteDamagedCopies);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new JournalException(JournalFault.Unwritable, failure.Message, failure);
        }
    }

    private void Use(Action access) => Use(() =>
    {
        access();
        return true;
    });

    // Every access to the database's pages passes here, because background work swallows errors that the app must hear of.
    private T Use<T>(Func<T> access)
    {
        try
        {
            return access();
        }
        catch (JournalException failure) when (failure.Fault == JournalFault.Corrupt)
        {
            string message = $"{Folder.Files.Database} is damaged. It is repaired when the app starts again.";
            WhileOpen(_repair.Request);
            if (!Interlocked.Exchange(ref _isCorrupt, true)) _warn(message);
            throw new JournalException(JournalFault.Corrupt, message, failure);
        }
        catch (JournalException failure) when (failure.Cause is not null)
        {
            throw StoreErrors.OfDatabase(Folder.Files, failure);
        }
    }

    private void OnQuarantined(IReadOnlyList<QuarantinedRecord> records)
    {
        WarnOfMissing(records);
        foreach (var id in records.Select(record => record.ObjectId).Distinct()) EntriesLost?.Invoke(id);
    }

    private void WarnOfMissing(IReadOnlyList<QuarantinedRecord> records)
    {
        if (records.Count == 0) return;
        bool isLowerBound = records.Any(record => record.Entry is null || record.Reason == SqliteSalvage.LostHead);
        string count = isLowerBound ? $"at least {records.Count}" : $"{records.Count}";
        _warn($"{Folder.Files.Database} is damaged. Missing changes: {count}. They will be fetched again from a peer that has them.");
    }
}
