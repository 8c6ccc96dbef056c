using Hhs.Model.Hashing;

namespace Hhs.Actors.Journal;

/// <summary>Sizes of objects in the store, and letting go of one.</summary>
public sealed partial class SqliteJournal
{
    private long _lastObject;

    /// <inheritdoc/>
    public long BytesOf(ContentHash objectId) => _objects.TryGetValue(objectId, out var o) ? o.Bytes : 0;

    /// <inheritdoc/>
    public void Drop(ContentHash objectId)
    {
        lock (_writing)
        {
            BeginWriting();
            Commit(() =>
            {
                _writer["DELETE FROM quarantine WHERE object = ?"].Bind(objectId.ToBytes()).Run();
                if (!_objects.TryGetValue(objectId, out var o)) return;
                foreach (string table in new[] { "entry", "payload", "block" })
                    _writer[$"DELETE FROM {table} WHERE place >= ? AND place < ?"].Bind(RecordCode.Place(o.Id, 0)).Bind(RecordCode.Place(o.Id + 1, 0)).Run();
                _writer["DELETE FROM entry_name WHERE object = ?"].Bind(o.Id).Run();
                _writer["DELETE FROM object WHERE id = ?"].Bind(o.Id).Run();
            });
            if (_objects.TryRemove(objectId, out var dropped)) _names.Forget(dropped.Id);
            _recent.Clear();
            ForgetUnpacked();
        }
    }

    // Stores of older releases have no sizes: they are counted once, at their first opening.
    private void ReadSizes()
    {
        _lastObject = Math.Max(_lastObject, _writer.Number("SELECT COALESCE(MAX(id), 0) FROM object"));
        var sizes = new Dictionary<long, long?>();
        var rows = _writer["SELECT id, bytes FROM object"];
        while (rows.Step()) sizes[rows.Integer(0)] = rows.IsNull(1) ? null : rows.Integer(1);
        var uncounted = new List<StoredObject>();
        foreach (var (_, o) in _objects)
        {
            if (sizes[o.Id] is { } bytes) Put(o with { Bytes = bytes });
            else uncounted.Add(o);
        }
        if (uncounted.Count == 0) return;
        _writer.Transact(() =>
        {
            foreach (var o in uncounted)
            {
                var counted = o with { Bytes = Measure(o.Id) };
                WriteSize(counted);
                Put(counted);
            }
        });
    }

    private void WriteSize(StoredObject o) => _writer["UPDATE object SET bytes = ? WHERE id = ?"].Bind(o.Bytes).Bind(o.Id).Run();

    private long Measure(long objectNumber)
    {
        long bytes = 0;
        (string What, string Table)[] sizes =
        [
            ($"LENGTH(prev) + LENGTH(tags) + {JournalEntry.OverheadBytes}", "entry"),
            ("LENGTH(body)", "payload"),
            ("bytes", "block"),
        ];
        foreach (var (what, table) in sizes)
        {
            var row = _writer[$"SELECT COALESCE(SUM({what}), 0) FROM {table} WHERE place >= ? AND place < ?"]
                .Bind(RecordCode.Place(objectNumber, 0)).Bind(RecordCode.Place(objectNumber + 1, 0));
            bytes += row.First() ?? 0;
        }
        return bytes;
    }
}
