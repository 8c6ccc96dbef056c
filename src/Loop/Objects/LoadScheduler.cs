using Hhs.Protocols;

namespace Hhs.Loop;

/// <summary>Loads the objects that only peers or background work need, a few at a time, and unloads them when they are in sync.</summary>
/// <remarks>
/// <para>
/// The inputs are the requests of <see cref="UnloadedObject"/>, and the loads and the sync activity of all objects.
/// The outputs are calls of <see cref="OpenObjects.GetOrOpen"/> and <see cref="OpenObjects.Unload"/>. Use it on the event loop.
/// </para>
/// <para>
/// An object that the app has used is pinned: it is loaded at once, and stays loaded. A slow or stalled object soon stops counting towards
/// the limit, so it cannot block the queue. An object that is needed again and again stays loaded for longer each time.
/// </para>
/// </remarks>
/// <param name="objects">The open objects.</param>
/// <param name="idleTime">The time without activity after which an object is unloaded; null to unload nothing.</param>
internal sealed class LoadScheduler(OpenObjects objects, TimeSpan? idleTime)
{
    private readonly HashSet<ContentHash> _pinned = [];
    private readonly Dictionary<ContentHash, Usage> _loaded = [];   // The loaded objects that are not pinned.
    private readonly Dictionary<ContentHash, (TimeSpan At, TimeSpan Stay)> _lastUnloads = [];
    private readonly OrderedDictionary<UnloadedObject, TimeSpan> _requested = [], _announced = [];   // The queues, with the time of arrival.
    private IDisposable? _timer;
    private TimeSpan _nextRunAt = TimeSpan.MaxValue;

    public bool IsPinned(ContentHash id) => _pinned.Contains(id);

    /// <summary>Records that the app uses an object.</summary>
    public void Pin(ContentHash id)
    {
        if (_pinned.Add(id)) _loaded.Remove(id);
    }

    /// <summary>Forgets an object that is being deleted.</summary>
    public void Remove(ContentHash id)
    {
        _pinned.Remove(id);
        _lastUnloads.Remove(id);
    }

    /// <summary>Loads an object when its turn comes. One that a peer has requested entries of goes first, because that request can time out.</summary>
    public void Enqueue(UnloadedObject unloaded, bool isRequested)
    {
        bool isFirst = !HasQueue;
        (isRequested ? _requested : _announced).TryAdd(unloaded, Now);
        ScheduleRun(Interval);
        if (isFirst) objects.Loop.Post(LoadNext);
    }

    public void OnLoaded(ContentHash id)
    {
        if (idleTime is not { } idle || IsPinned(id) || objects.IsQuiet(id)) return;
        var stay = TimeSpan.Zero;
        if (_lastUnloads.Remove(id, out var last) && Now - last.At < idle * RecentFactor)
            stay = last.Stay == TimeSpan.Zero ? idle : Backoff.Next(last.Stay, idle * StayFactorMax);
        _loaded[id] = new(Now, stay) { ActiveAt = Now };
        ScheduleRun(Interval);
    }

    public void OnActivity(ContentHash id)
    {
        if (!_loaded.TryGetValue(id, out var usage)) return;
        usage.ActiveAt = Now;
        ScheduleRun(Interval);
    }

    public void Stop() => _timer?.Dispose();

    private TimeSpan Now => objects.Loop.Now;

    private bool HasQueue => _requested.Count + _announced.Count > 0;

    private void ScheduleRun(TimeSpan delay)
    {
        if (Now + delay >= _nextRunAt) return;
        _timer?.Dispose();
        (_nextRunAt, _timer) = (Now + delay, objects.Loop.Schedule(delay, Run));
    }

    private void Run()
    {
        _nextRunAt = TimeSpan.MaxValue;
        if (HasQueue) ScheduleRun(Interval);
        bool needsRoom = HasQueue || IsFull();
        foreach (var (id, usage) in _loaded.ToArray())
        {
            if (objects.FindOpen(id) is not FullCopyDriver driver || objects.IsQuiet(id)) _loaded.Remove(id);
            else if (driver.IsStored && !objects.HasDependents(id)) UnloadIfIdle(driver, usage, needsRoom);
        }
        LoadNext();
    }

    private void UnloadIfIdle(FullCopyDriver driver, Usage usage, bool needsRoom)
    {
        var quiet = Now - usage.ActiveAt;
        bool isDue = Now - usage.LoadedAt >= usage.Stay && (quiet >= idleTime || (needsRoom && usage.Stay == TimeSpan.Zero));
        if (isDue && driver.CanUnload && objects.Hooks?.TryRelease(driver.Id) != false)
        {
            _loaded.Remove(driver.Id);
            _lastUnloads[driver.Id] = (Now, usage.Stay);
            objects.Unload(driver);
            ScheduleRun(Interval);   // Its permissions may be unused now.
        }
        // No event reports the end of every obstacle, so check again. The pauses grow, so that an idle app rarely wakes up.
        else if (quiet < PollingMax) ScheduleRun(Interval + (quiet / 2));
    }

    // Each load is a work item of its own, so that the app's calls run in between.
    private void LoadNext()
    {
        if (!HasQueue) return;
        var queue = _requested.Count > 0 ? _requested : _announced;
        var (next, since) = queue.GetAt(0);
        bool isNeeded = next.HasMessages && objects.Unloaded.Find(next.Id) == next;
        bool isOverdue = queue == _requested && Now - since >= RequestDelayMax;
        if (isNeeded && !isOverdue && IsFull()) return;
        queue.RemoveAt(0);
        objects.Loop.Post(LoadNext);
        if (isNeeded) objects.GetOrOpen(next.Id);
    }

    private bool IsFull()
    {
        var (count, bytes, now) = (0, 0L, Now);
        foreach (var (id, usage) in _loaded)
        {
            bool isSlow = now - usage.ActiveAt >= StalledAfter || now - usage.LoadedAt >= SlowAfter;
            if (isSlow || usage.Stay > TimeSpan.Zero || objects.HasDependents(id) || objects.FindOpen(id)?.Machine.HasSubscribers != false) continue;
            bytes += objects.Journal.BytesOf(id);
            if (++count >= LoadedMax || bytes >= LoadedBytesMax) return true;
        }
        return false;
    }

    /// <param name="LoadedAt">The time of the load.</param>
    /// <param name="Stay">The shortest time for which the object stays loaded.</param>
    private sealed record Usage(TimeSpan LoadedAt, TimeSpan Stay)
    {
        public TimeSpan ActiveAt { get; set; }
    }

    /// <summary>The number of objects that are loaded for peers at a time. Large objects reach the limit in bytes first.</summary>
    public const int LoadedMax = 16;
    private const int LoadedBytesMax = 4 << 20;

    // Multiples of the idle time. An object that is needed again within the first stays twice as long as before, up to the second.
    private const int RecentFactor = 15, StayFactorMax = 256;
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50), PollingMax = TimeSpan.FromHours(1);
    private static readonly TimeSpan StalledAfter = TimeSpan.FromSeconds(1), SlowAfter = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RequestDelayMax = TimeSpan.FromSeconds(3);
}
