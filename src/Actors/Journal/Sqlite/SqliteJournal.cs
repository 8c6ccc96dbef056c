using System.Collections.Concurrent;
using System.Diagnostics;
using Hhs.Actors.Telemetry;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Microsoft.Data.Sqlite;

namespace Hhs.Actors.Journal;

/// <summary>The embedded store: one SQLite file with a write-ahead log, used by one process.</summary>
/// <remarks>
/// A commit is on the disk when <see cref="Append"/> returns (synchronous=FULL: the log is flushed before the answer). One
/// connection writes; reads take another from a pool, and see the last commit. The lock file beside the store stays; it
/// holds nothing.
/// </remarks>
[EditorBrowsable(Never)] public sealed partial class SqliteJournal : IBlockJournal, ILookedAfter, IAppendsAlone, ICountsQuarantine
{
    private readonly string _path;
    private FileStream _lock;
    private SqliteSession _writer;
    private readonly Lock _writing = new();
    private ConcurrentStack<SqliteSession> _readers = [];
    private readonly ConcurrentDictionary<ContentHash, StoredObject> _objects = [];

    private SqliteNames _names = new();

    // Most predecessors are recent: remembering their numbers saves a search per link. Emptied between commits when it is full.
    private readonly Dictionary<(long Object, ContentHash Entry), long> _recent = [];
    private volatile bool _anyQuarantined;
    private volatile bool _isQuick;   // the last commit was, and did not fail
    private volatile bool _disposed;
    private readonly bool _frozen;   // in a folder that can only be read
    private bool _isOverlaid;   // and of a release without blocks

    private sealed record StoredObject(long Id, ContentHash Hash, long Entries, long Next, Position? Frontier)
    {
        internal long Bytes { get; init; }
        internal long Folded { get; init; }   // what is below this number is in blocks, or damaged
    }

    private SqliteJournal(string path, FileStream held, SqliteSession writer, bool frozen, int? migratedFrom, string? logSetAside, SqliteOptions options)
    {
        (_path, _lock, _writer, _frozen, _options) = (path, held, writer, frozen, options);
        var unfolded = Load();
        if (!frozen) Tidy(unfolded);
        foreach (var (_, o) in _objects) NoteFoldable(o);   // Values would take all locks, and start what traces them
        var quarantined = ReadQuarantine(writer);
        _anyQuarantined = quarantined.Count > 0;
        Opening = new(SqliteSchema.Version, migratedFrom, quarantined) { LogSetAside = logSetAside };
        _files = Numbers();
    }

    // Takes up what objects there are; answers those with more rows than there should be.
    private List<ContentHash> Load()
    {
        var (untrusted, unfolded) = (new List<StoredObject>(), new List<ContentHash>());
        var rows = _writer["SELECT id, hash, entries, next, frontier, folded FROM object ORDER BY id"];
        while (rows.Step())
        {
            // An object whose name is no hash cannot be asked for; its records stay where they are, for salvage by hand.
            if (rows.Blob(1) is not { Length: ContentHash.SizeBytes } hash) continue;
            var id = ContentHash.FromDigest(hash);
            bool trusted = FrontierCode.TryRead(id, rows.Integer(2), rows.Blob(4), out var frontier);
            var o = new StoredObject(rows.Integer(0), id, rows.Integer(2), rows.Integer(3), frontier) { Folded = rows.Integer(5) };
            Put(o);
            if (!trusted) untrusted.Add(o);
            // Of an older release, or of one whose folding was ended by force.
            if (rows.IsNull(5) || o.Next - o.Folded > (long)_options.BlockEntries * BlocksWaitingMax) unfolded.Add(id);
        }
        Recount(untrusted);
        ReadSizes();
        return unfolded;
    }

    /// <summary>Opens the store at a path, or makes a new one there.</summary>
    /// <param name="path">The database file; its directory is made if need be.</param>
    /// <param name="bytesMax">Size the file may grow to; an append beyond it fails as <see cref="JournalFault.Full"/>.</param>
    /// <exception cref="JournalException">The store cannot be used; the fault says why, and the file was left as it is.</exception>
    public static SqliteJournal Open(string path, long? bytesMax = null) => Open(path, new SqliteOptions { BytesMax = bytesMax });

    internal static SqliteJournal Open(string path, SqliteOptions options)
    {
        path = Path.GetFullPath(path);
        var held = StoreLock.Take(path);
        SqliteSession? writer = null;
        try
        {
            if (NetworkDrive.Of(path + StoreLock.Suffix) is { } kind)
            {
                options.Tell?.Invoke(
                    $"The store {path} is on a network drive ({kind}). If another machine opens it at the same time, both damage it: "
                    + "use it from one machine alone, or keep it on a disk of this one");
            }
            if (options.RefusesEmpty) EmptyStore.BeforeOpening(path);
            string? logSetAside = SqliteLog.SetAsideIfForeign(path);
            writer = new(path, SqliteOpenMode.ReadWriteCreate, WriterCacheKibibytes);
            int? migratedFrom = Prepare(writer, path, options.BytesMax);
            if (options.RefusesEmpty) EmptyStore.AfterOpening(path);
            if (migratedFrom == 0) FolderFlush.FlushAllAbove(path);
            writer.FoldLogAtClose();
            return new(path, held, writer, frozen: false, migratedFrom, logSetAside, options);
        }
        catch (JournalException e) when (e.Fault == JournalFault.Unwritable && File.Exists(path) && !HasLog(path))
        {
            writer?.Dispose();
            return OpenFrozen(path, held, options);
        }
        catch
        {
            writer?.Dispose();
            held.Dispose();
            throw;
        }
    }

    /// <summary>Opens a copy that nobody writes to, such as a backup. Nothing is changed in it, or made beside it.</summary>
    internal static SqliteJournal OpenCopy(string path) => OpenFrozen(path, File.OpenRead(path), new());

    // With a log beside it, the file alone is not all that is stored: SQLite then reads both, or says that it cannot.
    internal static bool HasLog(string path) => new FileInfo(path + "-wal") is { Exists: true, Length: > 0 };

    private static SqliteJournal OpenFrozen(string path, FileStream held, SqliteOptions options)
    {
        SqliteSession? reader = null;
        try
        {
            reader = new(path, SqliteOpenMode.ReadOnly, WriterCacheKibibytes, frozen: true);
            // What cannot be written to cannot be migrated either, and can be read.
            bool isOlder = SqliteSchema.VersionOf(reader, path) == SqliteSchema.BlocksSince - 1;
            if (isOlder) SqliteSchema.Overlay(reader);
            return new(path, held, reader, frozen: true, isOlder ? null : SqliteSchema.Migrate(reader, path), null, options) { _isOverlaid = isOlder };
        }
        catch
        {
            reader?.Dispose();
            held.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public JournalOpening Opening { get; }

    /// <inheritdoc/>
    public IReadOnlyList<ObjectSummary> Objects =>
        [.. _objects.Values.OrderBy(o => o.Id).Select(o => new ObjectSummary(o.Hash, o.Entries, o.Frontier))];

    /// <inheritdoc/>
    public IReadOnlyList<NumberedObject> ObjectsFrom(long number) =>
        [.. _objects.Values.Where(o => o.Id >= number && o.Entries > 0).OrderBy(o => o.Id).Select(o => new NumberedObject(o.Id, o.Hash))];

    /// <inheritdoc/>
    public void Append(IReadOnlyList<ObjectBatch> batches)
    {
        lock (_writing)
        {
            BeginWriting();
            var grown = new Dictionary<ContentHash, StoredObject>();
            if (_recent.Count >= RecentMax) _recent.Clear();   // not later: what this call adds has to be found in it
            long began = Stopwatch.GetTimestamp();
            _isQuick = false;
            try
            {
                Commit(() =>
                {
                    foreach (var batch in batches) AppendBatch(batch, grown);
                    foreach (var o in grown.Values)
                        WriteCounts(o);
                    foreach (var o in grown.Values) WriteSize(o);
                });
            }
            catch
            {
                _recent.Clear();   // it may name entries that were rolled back
                throw;
            }
            _isQuick = Stopwatch.GetElapsedTime(began) < Quick;
            foreach (var o in grown.Values)
            {
                Put(o);
                _grown.Add(o.Hash);
                NoteFoldable(o);
            }
        }
    }

    /// <summary>Commits a lone entry on the thread of whoever brings it; false if it is for <see cref="JournalActor"/>.</summary>
    /// <remarks>
    /// To wake another thread costs as much as the write. It is left to that one while somebody writes or a block is to be folded, and after a write that
    /// was slow or failed: whoever tries again is told why.
    /// </remarks>
    internal bool TryAppendAlone(ObjectBatch batch)
    {
        if (!_isQuick || !_writing.TryEnter()) return false;
        try
        {
            if (_foldable.Count > 0) return false;
            long began = Stopwatch.GetTimestamp();
            Append([batch]);
            JournalMetrics.Committed(batch.Entries.Count, BatchSize.Of(batch), Stopwatch.GetElapsedTime(began));
            return true;
        }
        catch (JournalException)
        {
            return false;
        }
        finally
        {
            _writing.Exit();
        }
    }

    bool IAppendsAlone.TryAppendAlone(ObjectBatch batch) => TryAppendAlone(batch);

    private void AppendBatch(ObjectBatch batch, Dictionary<ContentHash, StoredObject> grown)
    {
        if (batch.Entries.Count == 0) return;
        if (!grown.TryGetValue(batch.ObjectId, out var o) && !_objects.TryGetValue(batch.ObjectId, out o)) o = NewObject(batch.ObjectId);
        var tips = o.Frontier is { } frontier ? new HashSet<ContentHash>(frontier) : null;
        var large = LargeBatch.Of(this, ref o, batch.Entries);
        foreach (var entry in batch.Entries)
        {
            Span<byte> prev = new byte[entry.Header.PrevEntryHashes.Count * 5];
            long last = WritePrev(o, entry, ref prev);
            if (IsThere(o, entry.Entry, last)) continue;
            if (large is null) InsertRow(o, entry, prev);
            else large.Add(o, entry, prev);
            if (_anyQuarantined) _writer["DELETE FROM quarantine WHERE object = ? AND entry = ?"].Bind(o.Hash.ToBytes()).Bind(entry.Entry.ToBytes()).Run();
            long bytes = o.Bytes + entry.Payload.Length + entry.Tags.Length + prev.Length + JournalEntry.OverheadBytes;
            o = o with { Entries = o.Entries + 1, Next = o.Next + 1, Bytes = bytes };
            foreach (var before in entry.Header.PrevEntryHashes.Hashes) tips?.Remove(before);
            tips?.Add(entry.Entry);
        }
        if (large is not null) o = large.End(o);
        grown[batch.ObjectId] = o with { Frontier = tips is null ? null : FrontierCode.Bounded(tips) };
    }

    private void WriteCounts(StoredObject o) =>
        _writer["UPDATE object SET entries = ?, next = ?, frontier = ?, folded = ? WHERE id = ?"]
            .Bind(o.Entries).Bind(o.Next).Bind(FrontierCode.Write(o.Hash, o.Entries, o.Frontier)).Bind(o.Folded).Bind(o.Id).Run();

    private StoredObject NewObject(ContentHash objectId)
    {
        // Never one of an object that was dropped: a reader that began before would take the one for the other.
        long id = ++_lastObject;
        _writer["INSERT INTO object (id, hash, entries, next) VALUES (?, ?, 0, 0)"].Bind(id).Bind(objectId.ToBytes()).Run();
        return new(id, objectId, 0, 0, Position.Empty);
    }

    // Answers the highest number of a predecessor, -1 if there is none.
    private long WritePrev(StoredObject o, JournalEntry entry, ref Span<byte> prev)
    {
        var prevEntries = entry.Header.PrevEntryHashes;
        Span<long> numbers = prevEntries.Count <= 16 ? stackalloc long[prevEntries.Count] : new long[prevEntries.Count];
        long last = -1;
        for (int i = 0; i < numbers.Length; i++)
        {
            numbers[i] = NumberOf(o, prevEntries[i]) ?? throw JournalException.MissingPredecessor(o.Hash, entry.Entry, prevEntries[i]);
            last = Math.Max(last, numbers[i]);
        }
        prev = prev[..RecordCode.WritePrev(o.Next, numbers, prev)];
        return last;
    }

    private void InsertRow(StoredObject o, JournalEntry entry, ReadOnlySpan<byte> prev)
    {
        Span<byte> hash = stackalloc byte[ContentHash.SizeBytes], payloadHash = stackalloc byte[ContentHash.SizeBytes];
        entry.Entry.CopyTo(hash);
        entry.Header.PayloadHash.CopyTo(payloadHash);
        long place = RecordCode.Place(o.Id, o.Next);
        _writer["INSERT INTO entry VALUES (?, ?, ?, ?, ?, ?)"].Bind(place).Bind(hash).Bind(payloadHash).Bind(prev).Bind(entry.Tags.Span)
            .Bind(RecordCode.Checksum(o.Hash, place, hash, payloadHash, prev, entry.Tags.Span)).Run();
        _writer["INSERT INTO entry_name VALUES (?, ?, ?)"].Bind(o.Id).Bind(RecordCode.Prefix(entry.Entry)).Bind(place).Run();
        _writer["INSERT INTO payload VALUES (?, ?, ?)"].Bind(place).Bind(entry.Payload.Span)
            .Bind(RecordCode.PayloadChecksum(place, hash, entry.Payload.Span)).Run();
    }

    // An entry comes after its predecessors: so what builds on the latest is new, and most entries do.
    private bool IsThere(StoredObject o, ContentHash entry, long lastPredecessor)
    {
        if (!_recent.TryAdd((o.Id, entry), o.Next)) return true;
        if (lastPredecessor == o.Next - 1) return false;
        long? found = RowOf(_writer, o.Id, entry);
        bool mayBeInBlock = lastPredecessor < o.Folded - 1;
        if (found is null && mayBeInBlock) found = NumberInBlocks(o, entry);
        if (found is not { } number) return false;
        _recent[(o.Id, entry)] = number;
        return true;
    }

    private long? NumberOf(StoredObject o, ContentHash entry)
    {
        if (_recent.TryGetValue((o.Id, entry), out long known)) return known;
        if ((RowOf(_writer, o.Id, entry) ?? NumberInBlocks(o, entry)) is not { } number) return null;
        _recent[(o.Id, entry)] = number;
        return number;
    }

    private static long? RowOf(SqliteSession session, long objectNumber, ContentHash entry)
    {
        Span<byte> hash = stackalloc byte[ContentHash.SizeBytes];
        entry.CopyTo(hash);
        var row = session["SELECT e.place FROM entry_name n JOIN entry e ON e.place = n.place WHERE n.object = ? AND n.prefix = ? AND e.hash = ?"]
            .Bind(objectNumber).Bind(RecordCode.Prefix(entry)).Bind(hash);
        return row.First() is { } place ? RecordCode.Number(place) : null;
    }

    // What this transaction has added is among the recent ones, and must not get into the table of names before it is committed.
    private long? NumberInBlocks(StoredObject o, ContentHash entry, bool isRecent = true) =>
        _objects.TryGetValue(o.Hash, out var committed) && committed.Folded > 0 ? _names.Find(_writer, o.Id, entry, committed.Folded, isRecent) : null;

    private void Put(StoredObject o) => _objects[o.Hash] = o;

    /// <inheritdoc/>
    public void PutSetting(string name, ReadOnlyMemory<byte>? value)
    {
        lock (_writing)
        {
            BeginWriting();
            Commit(() => PutSettingRow(name, value));
        }
    }

    private void PutSettingRow(string name, ReadOnlyMemory<byte>? value)
    {
        if (value is { } bytes) _writer["INSERT OR REPLACE INTO setting VALUES (?, ?)"].Bind(name).Bind(bytes.Span).Run();
        else _writer["DELETE FROM setting WHERE name = ?"].Bind(name).Run();
    }

    // Nothing is changed in a file before it is known to be ours, and whole.
    private static int? Prepare(SqliteSession session, string path, long? bytesMax)
    {
        int? migratedFrom = SqliteSchema.Migrate(session, path);
        session.Number("PRAGMA journal_mode = WAL");
        session.Execute("PRAGMA synchronous = FULL");
        session.Execute($"PRAGMA wal_autocheckpoint = {CheckpointPages}");
        session.Execute($"PRAGMA journal_size_limit = {WalBytesKept}");
        long pageBytes = session.Number("PRAGMA page_size");
        if (bytesMax is { } max) session.Number($"PRAGMA max_page_count = {Math.Max(1, max / pageBytes)}");

        // With the log folded in, the file must be as long as its header says; SQLite looks only when it meets a missing page.
        // A tool that reads the file at this moment keeps the log from being folded in, and so does a full disk; then there is nothing to compare.
        if (!TryFoldLog(session)) return migratedFrom;
        long expected = session.Number("PRAGMA page_count") * pageBytes, length = new FileInfo(path).Length;
        if (length < expected) throw JournalFaults.Of(JournalFault.Corrupt, path, $"the file was cut short: {length} bytes of {expected}");
        return migratedFrom;
    }

    private static bool TryFoldLog(SqliteSession session)
    {
        try
        {
            return session.Number("PRAGMA wal_checkpoint(TRUNCATE)") == 0;
        }
        catch (JournalException e) when (e.Fault == JournalFault.Full)
        {
            return false;
        }
    }

    /// <summary>Folds the log into the file and lets go of the store.</summary>
    public void Dispose()
    {
        lock (_writing)
        {
            if (_disposed) return;
            _disposed = true;
            CloseReaders();
            if (!_frozen && !_isLost) FoldRests();
            _writer.Dispose();
            _lock.Dispose();
        }
    }

    private void CloseReaders()
    {
        while (_readers.TryPop(out var reader)) reader.Dispose();
    }

    private const int WriterCacheKibibytes = 32 << 10;
    private const int ReaderCacheKibibytes = 2 << 10;
    private const int ReadersKept = 16;
    private const int RecentMax = 1 << 14;
    private const int CheckpointPages = 4000;
    private const int WalBytesKept = 64 << 20;
    private static readonly TimeSpan Quick = TimeSpan.FromMilliseconds(10);   // so long a thread of many may wait
}
