using System.Diagnostics;

namespace Hhs.Replicas;

/// <summary>Reads one page of a collection's feed from its log.</summary>
/// <remarks>
/// <para>
/// The reader takes the stored entries one by one, in the order of their arrival. For each entry, it compares the affected items with and
/// without that entry. So it reports the states that the server went through: a write that lost a conflict or does not count changes nothing,
/// and a revocation that cancels earlier writes changes their items back.
/// </para>
/// <para>The changes depend only on the log, so every instance of an app gets the same ones. Only the ends of the pages can differ.</para>
/// <para>It runs on the object's thread. A page is small, so that writes do not wait long behind it.</para>
/// </remarks>
/// <param name="source">Reads the items of the collection.</param>
/// <param name="stored">The version of all stored entries.</param>
internal sealed class FeedReader(FeedSource source, DagVersion stored)
{
    private readonly DagLog _log = source.Target.Scope.Log;
    private readonly int _storedCount = stored.Tips[^1] + 1;
    private readonly List<FeedMessages.Item> _changes = [];
    // The latest JSON of the items that this page has read, which saves reading an item again as the next change's Before.
    private readonly Dictionary<string, byte[]?> _latest = new(StringComparer.Ordinal);
    private readonly long _started = Stopwatch.GetTimestamp();
    private int _itemsRead;
    private long _bytesRead;

    private bool IsFull => _itemsRead >= ItemsMax || _bytesRead >= BytesMax;

    /// <summary>Returns the page after a cursor, or the first page if the cursor is null or does not fit. Call it only once.</summary>
    public FeedMessages.Page ReadAfter(FeedCursor? cursor)
    {
        if (cursor is null) return Read(first: 0, skip: 0);
        if (cursor.Fits(_log, _storedCount)) return Read(cursor.ItemsOfLast > 0 ? cursor.Entries - 1 : cursor.Entries, cursor.ItemsOfLast);
        if (cursor.FindVersion(_log, _storedCount) is { } passed && new FeedReader(source, stored).ReadGaps(passed) is { } gaps) return gaps;
        bool hasLast = _log.TryIndex(cursor.Last, out int last) && last < _storedCount;
        return Read(first: 0, skip: 0) with { IsReset = true, IsBehindCursor = !hasLast };
    }

    // A restored server can get the entries that a cursor has passed back after newer ones. This reads those newer entries, which the worker has missed.
    // Returns null if they need more than one page, because a cursor cannot describe a log with gaps.
    private FeedMessages.Page? ReadGaps(DagVersion passed)
    {
        var (version, end) = (passed, passed.Tips[^1] + 1);
        foreach (int entry in _log.EntriesBetween(passed, _log.VersionWithout([], end)).Order())
        {
            var step = new FeedStep(entry, version, _log.MinimalVersionOf([.. version.Tips, entry]));
            version = step.After;
            if (ReadItems(step, skip: 0) > 0 || IsFull) return null;
        }
        return new(_changes, FeedCursor.At(_log, version), HasMore: end < _storedCount);
    }

    private FeedMessages.Page Read(int first, int skip)
    {
        var version = _log.VersionWithout([], first);
        int end = Math.Min(_storedCount, first + EntriesMax), entry = first;
        while (entry < end)
        {
            var step = new FeedStep(entry, version, _log.MinimalVersionOf([.. version.Tips, entry]));
            version = step.After;
            int stoppedAt = ReadItems(step, entry == first ? skip : 0);
            if (stoppedAt > 0) return new(_changes, FeedCursor.At(_log, version, stoppedAt), HasMore: true);
            entry++;
            if (IsFull || Stopwatch.GetElapsedTime(_started) >= DurationMax) break;
        }
        return new(_changes, FeedCursor.At(_log, version), HasMore: entry < _storedCount);
    }

    // Adds the changes of one entry. If the page fills up first, returns the index of the first item that is left; otherwise 0.
    private int ReadItems(FeedStep step, int skip)
    {
        string[] moved = [.. source.MovedBy(step)];
        bool isMove = moved.Length > 0;
        string[] keys = [.. (isMove ? moved : source.AffectedBy(step)).Distinct().Order(StringComparer.Ordinal)];
        if (keys.Length == 0) return 0;
        string? author = source.Target.AuthorOf(step.Entry);
        var payload = source.Target.Scope.PayloadOf(step.Entry);
        long time = Stamp.In(payload)?.Time ?? 0;
        bool isTransaction = ItemTransaction.IsTransaction(payload);
        for (int index = skip; index < keys.Length; index++)
        {
            if (IsFull) return index;
            string key = keys[index];
            byte[]? before = _latest.TryGetValue(key, out byte[]? known) ? known : source.Read(key, step.Before);
            byte[]? after = isMove ? before : source.Read(key, step.After);
            _latest[key] = after;
            _itemsRead++;
            _bytesRead += (before?.Length ?? 0) + (after?.Length ?? 0);
            // A list places a new key before it stores the item. That is no move, because the item does not exist yet.
            bool isChange = isMove ? after is not null : !before.AsSpan().SequenceEqual(after);
            if (source.FindWrite(step.Entry, key) is { } write)
            {
                _changes.Add(isTransaction
                    ? new FeedMessages.TransactionItem(key, before, after, author, time, write)
                    : new FeedMessages.WrittenItem(key, before, after, author, time, write));
                _bytesRead += write.Values.Length + write.Seen.Length;
            }
            else if (isChange) _changes.Add(new(key, before, after, author, time));
        }
        return 0;
    }

    private const int ItemsMax = 500;
    private const int EntriesMax = 500;
    private const int BytesMax = 1 << 20;
    // Some items are slow to read, such as a counter with thousands of concurrent additions.
    private static readonly TimeSpan DurationMax = TimeSpan.FromMilliseconds(250);
}
