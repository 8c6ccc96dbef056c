using System.Diagnostics;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Holds the cursors of one running feed, and decides which collection the feed reads next.</summary>
/// <remarks>
/// A collection joins the queue when its object announces new entries, or when a scan finds that its cursor differs from the store's summary.
/// The name of a new collection is looked up by its object's id.
/// A scan loads no object. It runs at the start, each minute, and soon after any sign that an announcement was missed.
/// Collections take turns, so a long history does not hold up the others. The class is not thread-safe.
/// </remarks>
internal sealed class FeedQueue
{
    private readonly string _prefix;
    private readonly Dictionary<string, string> _cursors = new(StringComparer.Ordinal);
    private readonly Queue<string> _pending = new();
    private readonly HashSet<string> _queued = new(StringComparer.Ordinal);
    // The time at which each collection whose read has failed may be tried again.
    private readonly Dictionary<string, TimeSpan> _retryTimes = new(StringComparer.Ordinal);
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    // The objects that have announced entries, and whose names have not been looked up yet.
    private readonly HashSet<ContentHash> _unknown = [];
    // The names in the family of each known object. Objects outside the family have none, so that their announcements cause no lookup.
    private Dictionary<ContentHash, string[]> _names = [];
    private TimeSpan _nextScan;
    private TimeSpan _earliestScan;
    private TimeSpan _earliestSearch;

    /// <summary>Copies the cursors of the family's collections. Other names are ignored, so that several families can share one table.</summary>
    /// <exception cref="ArgumentException">A text is not a cursor.</exception>
    public FeedQueue(string family, IReadOnlyDictionary<string, string> cursors)
    {
        ArgumentNullException.ThrowIfNull(cursors);
        _prefix = $"{NameNormalizer.Composed(family)}/";
        foreach (var (name, cursor) in cursors.Where(each => IsInFamily(each.Key) && each.Value != ""))
        {
            if (cursor is null || FeedCursor.Parse(cursor) is null)
            {
                string error = $"the cursor of '{Reject.Excerpt(name)}' is not valid: pass a batch's To unchanged, or \"\" to read from the start";
                throw new ArgumentException(error, nameof(cursors));
            }
            _cursors.Add(name, cursor);
        }
    }

    /// <summary>The time until the next scan is due, which is zero if it is due now.</summary>
    public TimeSpan UntilScan => TimeSpan.FromMilliseconds(Math.Max(0, Math.Ceiling((_nextScan - _clock.Elapsed).TotalMilliseconds)));

    public bool IsEmpty => _pending.Count == 0;

    public string CursorOf(string name) => _cursors.GetValueOrDefault(name, "");

    /// <summary>Returns the name of the next collection to read, or null if none has work.</summary>
    public string? Dequeue()
    {
        if (_pending.TryDequeue(out string? name)) _queued.Remove(name);
        return name;
    }

    /// <summary>Records a collection's new cursor, which is empty if the collection is gone.</summary>
    public void Advance(string name, string cursor, bool hasMore)
    {
        _retryTimes.Remove(name);
        if (cursor == "") _cursors.Remove(name);
        else _cursors[name] = cursor;
        if (hasMore) Enqueue(name);
    }

    /// <summary>Leaves a collection to a later scan, after its read has failed.</summary>
    public void RetryLater(string name) => ScanAt(_retryTimes[name] = _clock.Elapsed + RetryDelay);

    /// <summary>Queues the collections whose objects have announced new entries.</summary>
    public void Add(IReadOnlyCollection<ContentHash> grown, bool mayHaveMissed)
    {
        if (mayHaveMissed) ScanAt(_clock.Elapsed);
        foreach (var id in grown)
        {
            if (!_names.TryGetValue(id, out string[]? names)) _unknown.Add(id);
            foreach (string name in names ?? []) Enqueue(name);
        }
    }

    /// <summary>Queues the collections that have announced entries, and that the latest scan did not know.</summary>
    public void FindNewCollections(IJournal journal)
    {
        if (_unknown.Count == 0) return;
        ContentHash[] ids = [.. _unknown];
        _unknown.Clear();
        // Only a scan finds an object that the app has joined under a name, or one whose lookup fails here.
        ScanAt(_earliestSearch);
        var records = new LoginRecords(journal);
        foreach (var id in ids)
        {
            if (records.NameOf(id) is not { } name || !IsInFamily(name)) continue;
            _names[id] = [name];
            Enqueue(name);
        }
    }

    /// <summary>Queues each collection whose cursor is not at the end of its stored log, and each that has a cursor but is gone.</summary>
    public void Scan(IJournal journal)
    {
        var started = _clock.Elapsed;
        _nextScan = _earliestScan = started + RetryDelay;   // These times apply if the store throws.
        var names = new LocalNames(journal).All;
        var summaries = journal.Objects.ToDictionary(summary => summary.ObjectId);
        _names = names.GroupBy(each => each.Id, each => each.Name).ToDictionary(group => group.Key, group => group.Where(IsInFamily).ToArray());
        var existing = names.Where(each => IsInFamily(each.Name) && summaries.ContainsKey(each.Id)).ToList();
        var behind = existing.Where(each => FeedCursor.Parse(CursorOf(each.Name))?.IsAtEndOf(summaries[each.Id]) != true);
        string[] work = [.. behind.Select(each => each.Name), .. _cursors.Keys.Except(existing.Select(each => each.Name))];

        var ended = _clock.Elapsed;
        _nextScan = ended + ScanInterval;
        _earliestScan = ended + TimeSpan.FromTicks(Math.Min((ended - started).Ticks * PausePerScanTime, ScanPauseMax.Ticks));
        _earliestSearch = ended + ((ended - started) * PausePerSearchTime);
        foreach (string name in work) Enqueue(name);
    }

    private void Enqueue(string name)
    {
        if (_retryTimes.TryGetValue(name, out var retryTime) && retryTime > _clock.Elapsed) ScanAt(retryTime);
        else if (_queued.Add(name)) _pending.Enqueue(name);
    }

    private void ScanAt(TimeSpan time)
    {
        if (time < _earliestScan) time = _earliestScan;
        if (time < _nextScan) _nextScan = time;
    }

    private bool IsInFamily(string name) => name.StartsWith(_prefix, StringComparison.Ordinal);

    // A scan's cost grows with the store. Pausing for a multiple of its duration keeps frequent requests from occupying a processor.
    private const int PausePerScanTime = 20;
    private const int PausePerSearchTime = 200;
    private static readonly TimeSpan ScanPauseMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ScanInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);
}
