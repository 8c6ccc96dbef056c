using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Attachments;

namespace Hhs.Peer.Store;

/// <summary>A journal in one file that only ever grows at its end: the file system of a browser has no database, and its calls are few and slow.</summary>
/// <remarks>
/// All of it is in memory, too, which answers questions. Each commit is one record, so a crash leaves all of it or nothing. What is damaged is passed over at
/// opening, with what builds on it, and comes again from a peer. What was forgotten stays in the file until it is more than half, and the file is written anew.
/// Pieces of attachments have a second file.
/// Any thread may call it. One lock guards the files, the pieces and the quarantine. Settings are read without it, so they do not wait for a flush.
/// </remarks>
internal sealed class FileJournal : IKeepsPhrase, IBlockJournal, ICountsQuarantine
{
    private readonly Lock _lock = new();
    private readonly IStoreFile _file;
    private readonly MemoryJournal _memory = new();
    private readonly MissingEntries _missing;
    private readonly PieceStore _pieces;
    private FileRecord _format = null!;
    private long _end, _forgotten;
    private bool _isDisposed;

    /// <summary>Opens a store, or makes one in an empty file.</summary>
    /// <param name="file">The file of records.</param>
    /// <param name="pieces">The file for pieces of attachments; without one they are entries like all others.</param>
    /// <param name="spareBytes">Room that pieces leave to other objects.</param>
    /// <exception cref="JournalException">The file cannot be read.</exception>
    public FileJournal(IStoreFile file, IStoreFile? pieces = null, long spareBytes = 0)
    {
        _file = file;
        _missing = new(_memory);
        _pieces = new(this, _memory, _missing, pieces is null ? null : new(pieces, file, spareBytes));
        Guard(() => Load(file));
        _pieces.TakeCopiedPlaces();
        Guard(_pieces.HoldSlots);
        Opening = new(Version, null, Quarantine);
    }

    /// <summary>Size of the records beyond which it takes no more entries. Objects can still be dropped then.</summary>
    public long BytesMax { get; init; } = long.MaxValue;

    /// <inheritdoc cref="PieceStore.CutOff"/>
    public event Action<ContentHash>? CutOff
    {
        add => _pieces.CutOff += value;
        remove => _pieces.CutOff -= value;
    }

    /// <summary>The record format of this file.</summary>
    public FileRecord Format => _format;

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
        if (_end - _forgotten > BytesMax) throw new JournalException(JournalFault.Full, $"it has {BytesMax >> 20} MiB, the most for an app: drop an object");
        long before = _end;
        var runs = new List<PieceRun>();
        try
        {
            if (batches.Any(_pieces.IsAttachment))
            {
                foreach (var its in batches.GroupBy(batch => batch.ObjectId).Where(its => its.Any(_pieces.IsAttachment)))
                    runs.Add(_pieces.WritePieces(its.Key, its.SelectMany(batch => batch.Entries)));
                batches = [.. batches.Where(batch => !runs.Exists(run => run.Id == batch.ObjectId))];
            }
            Write(new StoredChange.Entries(batches) { Runs = runs });
            _memory.Append(batches);
        }
        catch (JournalException)
        {
            if (_end > before) Guard(() => _file.Truncate(before));
            _end = before;
            if (runs.Count > 0) _pieces.Abandon(runs);
            throw;
        }
        foreach (var run in runs) _pieces.Take(run);
        foreach (var run in runs) _pieces.CopyPlaces(_pieces.Chains[run.Id]);
        foreach (var batch in batches) ReleaseSupplied(batch);
    }

    /// <inheritdoc/>
    public void Drop(ContentHash objectId)
    {
        using var locked = _lock.EnterScope();
        if (!_memory.Contains(objectId, objectId) && _memory.BytesOf(objectId) == 0 && _missing.CountOf(objectId) == 0) return;
        _pieces.ForgetCopiedPlaces(objectId);
        Write(new StoredChange.Dropped(objectId));
        _forgotten += _memory.BytesOf(objectId);
        _memory.Drop(objectId);
        _missing.RemoveObject(objectId);
        _pieces.Drop(objectId);
        ShrinkIfWorthIt();
    }

    /// <inheritdoc/>
    public void PutSetting(string name, ReadOnlyMemory<byte>? value)
    {
        using var locked = _lock.EnterScope();
        bool isSet = _memory.TryGetSetting(name, out var before);
        if (value is { } bytes ? isSet && before.Span.SequenceEqual(bytes.Span) : !isSet) return;   // a full disk refuses even a write that changes nothing
        Write(new StoredChange.Setting(name, value));
        Take(new StoredChange.Setting(name, value));
        ShrinkIfWorthIt();
    }

    /// <inheritdoc/>
    public IKeyFile? RecoveryKey { get; set; }

    /// <inheritdoc/>
    public void EraseOldValues() => Guard(() =>
    {
        using var locked = _lock.EnterScope();
        if (_file.Length > _end) _file.Truncate(_end);
        OldValues.Erase(_file, _format, StoreKeys.Person);
    });

    /// <inheritdoc/>
    public void ForgetQuarantine()
    {
        using var locked = _lock.EnterScope();
        _missing.Clear();
        _pieces.ForgetQuarantine();
    }

    /// <inheritdoc/>
    public JournalVerification VerifyAll(IProgress<long>? progress = null)
    {
        lock (_lock) return _pieces.VerifyPieces(_memory.VerifyAll(progress));
    }

    /// <inheritdoc/>
    public IReadOnlyList<NumberedObject> ObjectsFrom(long number)
    {
        lock (_lock) return _memory.ObjectsFrom(number);
    }

    /// <inheritdoc/>
    public bool Contains(ContentHash objectId, ContentHash entry)
    {
        lock (_lock) return _memory.Contains(objectId, entry) || _pieces.Chains.GetValueOrDefault(objectId)?.NumberOf(entry) >= 0;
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
        return _pieces.Chains.TryGetValue(objectId, out var chain) && _pieces.TryRead(chain, chain.NumberOf(entry), out payload);
    }

    /// <inheritdoc/>
    public StoredLog ReadLog(ContentHash objectId) => new(LogStart.Empty, ReadIndex(objectId));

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
        lock (_lock) return _memory.BytesOf(objectId) + ((_pieces.Chains.GetValueOrDefault(objectId)?.Slots.Count ?? 0L) * Pieces.SealedBytes);
    }

    /// <inheritdoc/>
    public bool TryGetSetting(string name, out ReadOnlyMemory<byte> value) => _memory.TryGetSetting(name, out value);

    /// <inheritdoc/>
    public IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>>> Settings(string prefix) => _memory.Settings(prefix);

    /// <summary>Runs work on a file beside the store. The store stays open until the work has ended.</summary>
    /// <exception cref="ObjectDisposedException">The store is closed.</exception>
    public void WhileOpen(Action work)
    {
        using var locked = _lock.EnterScope();
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        work();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        using var locked = _lock.EnterScope();
        _isDisposed = true;
        _file.Dispose();
        _pieces.Dispose();
    }

    /// <summary>Appends one record to the file, without applying it in memory. Only for the journal and its <see cref="PieceStore"/>.</summary>
    public void Write(StoredChange change) => Guard(() =>
    {
        byte[] record = change.ToRecord(_format);
        if (_file.Length > _end) _file.Truncate(_end);   // what a write that failed has left would be read after this one
        _file.Write(_end, record);
        _end += record.Length;
    });

    /// <summary>Runs a file operation, and reports an I/O error as a full store.</summary>
    public static void Guard(Action io)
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

    private ObjectSummary WithPieces(ObjectSummary stored) =>
        _pieces.Chains.TryGetValue(stored.ObjectId, out var chain) ? new(chain.Id, 1 + chain.Slots.Count, Position.Of([chain.Last])) : stored;

    private void Load(IStoreFile file)
    {
        if (file.Length > Array.MaxLength) throw new JournalException(JournalFault.ForeignSchema, "the file is larger than any store of this program");
        byte[] all = new byte[file.Length];
        file.Read(0, all);
        if (all.Length < FileRecord.FileHeadBytes)   // new, or a crash came at once
        {
            _format = FileRecord.New();
            file.Truncate(0);
            file.Write(0, _format.FileHead);
            _end = FileRecord.FileHeadBytes;
            return;
        }
        _format = FileRecord.Of(all) ?? throw new JournalException(JournalFault.ForeignSchema, "the file is no store of this program");
        int at = FileRecord.FileHeadBytes;
        for (int from = at; _format.TryTake(all, ref at, out var body, out bool isDamaged); from = at)
        {
            int start = at - body.Length - FileRecord.HeadBytes;
            if (isDamaged) foreach (var damaged in _format.BodiesIn(all.AsMemory(from..start))) _missing.AddDamaged(damaged);
            Take(StoredChange.Read(body));
        }
        _end = at;
        if (_end < all.Length) file.Truncate(_end);   // a commit that a crash has cut off
    }

    private void Take(StoredChange? change)
    {
        switch (change)
        {
            case StoredChange.Entries(var batches) { Runs: var runs }:
                foreach (var batch in batches) if (!_pieces.Chains.ContainsKey(batch.ObjectId)) Take(batch);
                _pieces.Replay(runs);
                break;
            case StoredChange.Setting(var name, var value):
                _forgotten += name.Length + (_memory.TryGetSetting(name, out var before) ? before.Length : 0);
                _memory.PutSetting(name, value);
                _missing.RemoveSetting(name);
                break;
            case StoredChange.Dropped(var id):
                _forgotten += _memory.BytesOf(id);   // the room of a drop is still free after a restart
                _memory.Drop(id);
                _pieces.ReplayDrop(id);
                _missing.RemoveObject(id);
                break;
            case StoredChange.Missing(var ids):
                foreach (var (objectId, entry) in ids) _missing.Add(objectId, entry);
                break;
        }
    }

    private void Take(ObjectBatch batch)
    {
        if (IsFirstLost(batch))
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
        ReleaseSupplied(batch);
    }

    private void ReleaseSupplied(ObjectBatch batch)
    {
        if (_missing.IsEmpty) return;
        foreach (var entry in batch.Entries) if (_memory.Contains(batch.ObjectId, entry.Entry)) _missing.Remove(entry.Entry);
    }

    // The TypeScript version's types allow entries without predecessors. They still need the create entry, which is stored first.
    private bool IsFirstLost(ObjectBatch batch)
    {
        if (_missing.IsEmpty || _memory.BytesOf(batch.ObjectId) > 0) return false;
        return batch.Entries is [var first, ..] && first.Entry != batch.ObjectId;
    }

    // The new text is written behind the old one first. A crash or failure on the way leaves the old, or both, and reading both gives the same.
    private void ShrinkIfWorthIt()
    {
        if (_forgotten < ShrinkBytesMin || _forgotten < _end / 2) return;
        var live = new List<byte[]>();
        foreach (var (name, value) in _memory.Settings("")) live.Add(new StoredChange.Setting(name, value).ToRecord(_format));
        foreach (var stored in _memory.Objects) live.Add(AllOf(stored.ObjectId).ToRecord(_format));
        if (!_missing.IsEmpty) live.Add(_missing.Known.ToRecord(_format));
        byte[] all = [.. live.SelectMany(record => record)];
        if (FileRecord.FileHeadBytes + all.Length > _end) return;   // it would reach into the copy behind
        _forgotten = 0;   // where there is no room for it, more has to be forgotten before the next attempt
        try
        {
            _file.Write(_end, all);
            _end += all.Length;
            _file.Write(FileRecord.FileHeadBytes, all);
            _file.Truncate(FileRecord.FileHeadBytes + all.Length);
            _end = FileRecord.FileHeadBytes + all.Length;
        }
        catch (IOException)
        {
            // The file stays as long as it is: what was to be stored is.
        }
    }

    private StoredChange.Entries AllOf(ContentHash id) =>
        _pieces.Chains.TryGetValue(id, out var chain) ? PieceStore.RecordOf(chain.Whole) : new([new(id, [.. EntriesOf(id)])]);

    private IEnumerable<JournalEntry> EntriesOf(ContentHash id)
    {
        foreach (var entry in _memory.ReadIndex(id))
        {
            _memory.TryReadPayload(id, entry.Header.Hash, out var payload);
            yield return new(entry.Header, payload, entry.Tags);
        }
    }

    private const int Version = 1;
    private const long ShrinkBytesMin = 1 << 20;
}
