using Hhs.Model.Hashing;

namespace Hhs.Actors.Journal;

/// <summary>Folding of rows into blocks: the oldest rows of an object become one when they fill it and nothing waits to be written.</summary>
/// <remarks>
/// One transaction takes them out of the tables of rows and puts the block there, so whatever happens they are in one of the two. It is not flushed to the
/// disk before the next commit is: what is lost with the power is the folding alone.
/// </remarks>
public sealed partial class SqliteJournal : IFoldsWhenIdle
{
    private readonly SqliteOptions _options;
    private readonly HashSet<ContentHash> _foldable = [];   // with enough rows for a block; guarded by the writer's lock
    private readonly HashSet<ContentHash> _grown = [];   // since the store was opened; likewise

    /// <summary>Whether an object has so many rows that the next write should wait for one block.</summary>
    internal bool FoldsLate { get; private set; }

    /// <summary>Folds one block, if some object has enough for one; false if none has.</summary>
    internal bool Fold()
    {
        lock (_writing)
        {
            FoldsLate = false;
            if (_frozen || _foldable.Count == 0) return false;
            BeginWriting();
            var id = _foldable.First();
            _foldable.Remove(id);   // whatever happens now, the others have their turn
            if (!_objects.TryGetValue(id, out var o)) return true;
            WithoutFlush(() => Commit(() => o = FoldOldest(o, toTheEnd: false)));
            Put(o);
            NoteFoldable(o);
            return true;
        }
    }

    bool IFoldsWhenIdle.FoldsLate => FoldsLate;

    bool IFoldsWhenIdle.Fold() => Fold();

    private void WithoutFlush(Action work)
    {
        _writer.Execute("PRAGMA synchronous = NORMAL");
        try
        {
            work();
        }
        finally
        {
            _writer.Execute("PRAGMA synchronous = FULL");
        }
    }

    // Before the store is closed, less will do: who has written a little many times keeps few rows all the same. Closing takes no longer for what was not
    // written to, nor much longer for many objects.
    private void FoldRests()
    {
        var rests = _grown
            .Select(id => _objects.GetValueOrDefault(id))
            .Where(o => o is not null && o.Next - o.Folded >= _options.BlockEntries / RestShare)
            .Take(RestsMax)
            .ToArray();
        if (rests.Length == 0) return;
        try
        {
            WithoutFlush(() => _writer.Transact(() => { foreach (var o in rests) Put(FoldOldest(o!, toTheEnd: true)); }));
        }
        catch (JournalException)
        {
            // They stay rows. What is wrong with the disk, if it is that, has been said to whoever wrote, or will be.
        }
    }

    private StoredObject FoldOldest(StoredObject o, bool toTheEnd)
    {
        var run = ReadRun(o, toTheEnd, out long next);
        if (run.Count > 0)
        {
            DeleteRows(o, next - run.Count, run);
            WriteBlock(o, next - run.Count, run);
        }
        if (next == o.Folded) return o;
        o = o with { Folded = next };
        WriteFolded(o);
        return o;
    }

    private void WriteBlock(StoredObject o, long first, List<LooseRecord> records)
    {
        SqliteBlock.Write(_writer, o.Hash, RecordCode.Place(o.Id, first), records, Before);

        int Before(ContentHash name)
        {
            if (!_recent.TryGetValue((o.Id, name), out long number)) number = NumberInBlocks(o, name, isRecent: false) ?? first;
            return number < first ? (int)(first - 1 - number) : -1;
        }
    }

    // The records from the first unfolded one on, as far as they belong into one block; none if more can still come for it, unless it is to end here.
    // Where one is damaged the run ends, and that one stays as it is until it is read: only then can whoever has the object open be told.
    private List<LooseRecord> ReadRun(StoredObject o, bool toTheEnd, out long next)
    {
        var run = new List<LooseRecord>();
        next = o.Folded;
        int bytes = 0;
        bool isFull = false;
        var rows = _writer[
            """
            SELECT e.place, e.hash, e.payload_hash, e.prev, e.tags, e.checksum, p.body, p.checksum FROM entry e LEFT JOIN payload p ON p.place = e.place
            WHERE e.place >= ? AND e.place < ? ORDER BY e.place
            """].Bind(RecordCode.Place(o.Id, o.Folded)).Bind(RecordCode.Place(o.Id + 1, 0));
        while (!isFull && rows.Step())
        {
            long number = RecordCode.Number(rows.Integer(0));
            bool isIntact = IsIntact(rows, o.Hash);
            int size = rows.Blob(3).Length + rows.Blob(4).Length + rows.Blob(6).Length;
            if (run.Count > 0 && (number != next || !isIntact || bytes + size > _options.BlockBytes))
            {
                isFull = true;   // before this one
                break;
            }
            next = number + 1;
            if (!isIntact) continue;
            run.Add(new(ContentHash.FromDigest(rows.Blob(1)), rows.Blob(3).ToArray(), rows.Blob(4).ToArray(), rows.Blob(6).ToArray()));
            bytes += size;
            isFull = run.Count >= _options.BlockEntries || bytes >= _options.BlockBytes;
        }
        rows.Reset();
        if (isFull || toTheEnd) return run;
        next -= run.Count;
        return [];
    }

    private void DeleteRows(StoredObject o, long first, List<LooseRecord> run)
    {
        long place = RecordCode.Place(o.Id, first);
        for (int i = 0; i < run.Count; i++)
        {
            _writer["DELETE FROM entry_name WHERE object = ? AND prefix = ? AND place = ?"]
                .Bind(o.Id).Bind(RecordCode.Prefix(run[i].Entry)).Bind(place + i).Run();
        }
        foreach (string table in RowTables) _writer[$"DELETE FROM {table} WHERE place >= ? AND place < ?"].Bind(place).Bind(place + run.Count).Run();
    }

    private static bool IsIntact(SqliteStatement row, ContentHash objectId)
    {
        long place = row.Integer(0);
        var hash = row.Blob(1);
        if (hash.Length != ContentHash.SizeBytes || row.IsNull(6)) return false;
        return RecordCode.Checksum(objectId, place, hash, row.Blob(2), row.Blob(3), row.Blob(4)) == row.Integer(5)
            && RecordCode.PayloadChecksum(place, hash, row.Blob(6)) == row.Integer(7);
    }

    /// <summary>Takes condemned records out of a block: the others are packed anew.</summary>
    private void Repack(StoredObject o, long place, IReadOnlyDictionary<long, string> condemned)
    {
        if (SqliteBlock.At(_writer, o.Hash, place) is not { } block) return;
        var records = block.Records()
            .Select(r => (
                r.Place,
                Loose: new LooseRecord(r.Entry, r.Prev, r.Tags, (r.Payload ?? default).ToArray()),
                PayloadHash: r.PayloadHash.ToArray()))
            .ToArray();
        _writer["DELETE FROM block WHERE place = ?"].Bind(block.Place).Run();
        var kept = new List<LooseRecord>();
        foreach (var (at, record, payloadHash) in records)
        {
            if (!condemned.TryGetValue(at, out string? reason))
            {
                kept.Add(record);
                continue;
            }
            if (kept.Count > 0) SqliteBlock.Write(_writer, o.Hash, at - kept.Count, kept);
            kept.Clear();
            _writer["INSERT INTO quarantine (object, entry, reason, payload_hash, prev, tags, body) VALUES (?, ?, ?, ?, ?, ?, ?)"].Bind(o.Hash.ToBytes())
                .Bind(record.Entry.ToBytes()).Bind(reason).Bind(payloadHash).Bind(record.Prev.Span).Bind(record.Tags.Span).Bind(record.Payload.Span).Run();
        }
        if (kept.Count > 0) SqliteBlock.Write(_writer, o.Hash, records[^1].Place + 1 - kept.Count, kept);
    }

    private void WriteFolded(StoredObject o) => _writer["UPDATE object SET folded = ? WHERE id = ?"].Bind(o.Folded).Bind(o.Id).Run();

    private void NoteFoldable(StoredObject o)
    {
        if (o.Next - o.Folded < _options.BlockEntries) return;
        _foldable.Add(o.Hash);
        FoldsLate |= o.Next - o.Folded > (long)_options.BlockEntries * BlocksWaitingMax;
    }

    private static readonly string[] RowTables = ["entry", "payload"];
    private const int BlocksWaitingMax = 8;
    private const int RestShare = 8;
    private const int RestsMax = 100;
}
