using Hhs.Model.Types.Attachments;

namespace Hhs.Actors.Journal;

/// <summary>Large batches, which become blocks at once: that costs less than to write rows first. Others are folded later.</summary>
/// <remarks>An attachment's batch counts as large however few its entries are: a block holds bytes where a row holds Base64, a third more.</remarks>
public sealed partial class SqliteJournal
{
    private sealed class LargeBatch
    {
        private readonly SqliteJournal _journal;
        private readonly List<LooseRecord> _records;
        private readonly int _share;   // of each block, so that the last is no smaller than the others
        private int _bytes;

        private LargeBatch(SqliteJournal journal, List<LooseRecord> tail, int entries)
        {
            (_journal, _records) = (journal, tail);
            int blocks = (tail.Count + entries + journal._options.BlockEntries - 1) / journal._options.BlockEntries;
            _share = (tail.Count + entries + blocks - 1) / blocks;
            foreach (var record in tail) _bytes += Size(record);
        }

        /// <summary>Takes an object's rows back to go into the first block; null if the batch is small, or these rows cannot.</summary>
        internal static LargeBatch? Of(SqliteJournal journal, ref StoredObject o, IReadOnlyList<JournalEntry> entries)
        {
            bool isFile = AttachmentPayloads.IsText(entries[0].Payload), isLarge = isFile || entries.Count * 2 >= journal._options.BlockEntries;
            // The writer never reads a file's pages again, and they would fill all of its cache.
            if (isFile && o.Bytes > CachedFileBytesMax) journal._writer.Execute("PRAGMA shrink_memory");
            if (!isLarge || o.Next - o.Folded >= journal._options.BlockEntries) return null;
            var tail = journal.ReadRun(o, toTheEnd: true, out long next);
            if (next != o.Next || tail.Count != o.Next - o.Folded) return null;
            journal.DeleteRows(o, o.Folded, tail);
            for (int i = 0; i < tail.Count; i++) journal._recent[(o.Id, tail[i].Entry)] = o.Folded + i;   // until they are in their block
            return new(journal, tail, entries.Count);
        }

        internal void Add(StoredObject o, JournalEntry entry, ReadOnlySpan<byte> prev)
        {
            var record = new LooseRecord(entry.Entry, prev.ToArray(), entry.Tags, entry.Payload);
            if (_records.Count >= _share || (_records.Count > 0 && _bytes + Size(record) > _journal._options.BlockBytes)) Write(o);
            _records.Add(record);
            _bytes += Size(record);
        }

        internal StoredObject End(StoredObject o)
        {
            if (_records.Count > 0) Write(o);
            return o with { Folded = o.Next };
        }

        private void Write(StoredObject o)
        {
            _journal.WriteBlock(o, o.Next - _records.Count, _records);
            _records.Clear();
            _bytes = 0;
        }

        private static int Size(LooseRecord record) => record.Prev.Length + record.Tags.Length + record.Payload.Length;

        private const int CachedFileBytesMax = 4 << 20;
    }
}
