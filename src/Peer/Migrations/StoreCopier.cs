using Hhs.Actors.Journal;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Peer;

/// <summary>Copies an old store into a new SQLite file, and verifies the copy byte for byte.</summary>
/// <param name="old">The source.</param>
/// <param name="progress">Receives the finished share of copying and verifying, from 0 to 1. It may throw to stop the work.</param>
internal sealed class StoreCopier(OldStore old, Action<double> progress)
{
    private readonly long _totalBytes = Math.Max(1, 2 * old.Bytes);
    private long _doneBytes, _reportedBytes;

    /// <summary>Writes the copy, and closes it. The file must not exist yet.</summary>
    public void Write(string path)
    {
        TempFiles.CreateForOwner(path);
        using (var copy = SqliteJournal.Open(path, SqliteOptions.Device))
        {
            WriteEntries(copy);
            copy.Import(old.Settings, old.MissingEntries);
            Report();
        }
        // Closing moves the write-ahead log into the database and flushes it, but reports no error.
        if (!SqliteJournal.HasLog(path)) return;
        bool isFull = JournalFaults.FreeDiskBytes(path) < new FileInfo(path + "-wal").Length;
        throw new JournalException(isFull ? JournalFault.Full : JournalFault.InputOutput, "the new database could not be written to the disk.");
    }

    /// <summary>Reads the closed copy from its file, and throws if it differs from the old store.</summary>
    public void Verify(string path)
    {
        using var copy = SqliteJournal.OpenCopy(path);
        Require(copy.Objects.SequenceEqual(old.Objects, SameSize), "the list of objects");
        Require(copy.Settings("").SequenceEqual(old.Settings, SameSetting), "the settings");
        Require(copy.Quarantine.ToHashSet().SetEquals(old.MissingEntries), "the list of damaged entries");
        foreach (var stored in old.Objects) Require(HasSameEntries(copy, stored.ObjectId), $"object {stored.ObjectId}");
        progress(1);
    }

    // Small objects share a commit, because each commit waits for the disk. Large ones are split, so that the write-ahead log stays small.
    private void WriteEntries(SqliteJournal copy)
    {
        var pending = new List<(ContentHash Id, JournalEntry Entry)>();
        foreach (var stored in old.Objects)
        {
            foreach (var entry in old.EntriesOf(stored.ObjectId))
            {
                pending.Add((stored.ObjectId, entry));
                if (CompletesStep(entry)) Commit();
            }
        }
        Commit();

        void Commit()
        {
            copy.Append([.. pending.GroupBy(each => each.Id, each => each.Entry, (id, entries) => new ObjectBatch(id, [.. entries]))]);
            pending.Clear();
            Report();
        }
    }

    private bool HasSameEntries(IJournal copy, ContentHash id)
    {
        using var copied = copy.ReadIndex(id).GetEnumerator();
        foreach (var (number, entry) in old.EntriesOf(id).Index())
        {
            if (!copied.MoveNext() || copied.Current.Header.Hash != entry.Entry) return false;
            if (!copied.Current.Tags.Span.SequenceEqual(entry.Tags.Span)) return false;
            if (!copy.TryReadPayload(id, entry.Entry, number, out var payload) || !payload.Span.SequenceEqual(entry.Payload.Span)) return false;
            if (CompletesStep(entry)) Report();
        }
        return !copied.MoveNext();
    }

    // Counts an entry as done, and returns whether a report is due.
    private bool CompletesStep(JournalEntry entry)
    {
        _doneBytes += OldStore.SizeOf(entry);
        return _doneBytes - _reportedBytes >= StepBytes;
    }

    private void Report()
    {
        _reportedBytes = _doneBytes;
        progress(Math.Min(1, (double)_doneBytes / _totalBytes));
    }

    private static void Require(bool isSame, string part)
    {
        if (!isSame) throw new JournalException(JournalFault.Corrupt, $"the new database differs from the old store in {part}");
    }

    private static readonly EqualityComparer<ObjectSummary> SameSize =
        EqualityComparer<ObjectSummary>.Create((a, b) => a?.ObjectId == b?.ObjectId && a?.EntryCount == b?.EntryCount);

    private static readonly EqualityComparer<KeyValuePair<string, ReadOnlyMemory<byte>>> SameSetting =
        EqualityComparer<KeyValuePair<string, ReadOnlyMemory<byte>>>.Create((a, b) => a.Key == b.Key && a.Value.Span.SequenceEqual(b.Value.Span));

    private const int StepBytes = 4 << 20;
}
