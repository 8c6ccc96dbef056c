using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Scheduler of the scans that find references to attachments in objects.</summary>
/// <remarks>
/// It scans an object soon after a write that may contain a reference. It scans all objects at the start and once a day, and then deletes
/// unreferenced attachments. It stays idle, without a daily timer, until the store has an attachment or a reference.
/// </remarks>
internal sealed class ScanScheduler
{
    private readonly AttachmentManagerSetup _setup;
    private readonly SerialQueue _queue;
    private readonly ClusterRole _role;
    private readonly AttachmentRecords _records;
    private readonly ReferenceIndex _references;
    private readonly StoreSearch _search;
    private readonly DiskSpacePolicy _disk;
    private readonly AttachmentUploader _uploader;
    private readonly AttachmentCollector _collector;
    private readonly Action _fetchSoon;
    private readonly EarliestTimer _dailyTimer, _changesTimer;
    private readonly BatchSet<ContentHash> _changed = new();
    private Task _changesScan = Task.CompletedTask, _dailyScan = Task.CompletedTask, _searching = Task.CompletedTask;
    private TimeSpan _nextChangesScan;
    private int _failedScans;
    private bool _isSearchAwaited;
    private volatile bool _isAwake;

    public ScanScheduler(
        AttachmentManagerSetup setup, SerialQueue queue, ClusterRole role, AttachmentRecords records, ReferenceIndex references,
        StoreSearch search, DiskSpacePolicy disk, AttachmentUploader uploader, AttachmentCollector collector, Action fetchSoon)
    {
        (_setup, _queue, _role, _records, _references) = (setup, queue, role, records, references);
        (_search, _disk, _uploader, _collector, _fetchSoon) = (search, disk, uploader, collector, fetchSoon);
        _dailyTimer = new(queue, () => queue.Start(_dailyScan = ScanAllAsync(_dailyScan)));
        _changesTimer = new(queue, () => queue.Start(ScanChangesAsync()));
    }

    /// <summary>Whether the daily scans have begun. Any thread may read it.</summary>
    public bool IsAwake => _isAwake;

    /// <summary>Begins the daily scans if the store already has attachments or references. Any thread may call it.</summary>
    public void Start()
    {
        if (!_setup.IsStepped) _queue.Post(StartFromStore);
        else if (HasAttachmentData) _queue.Post(Wake);
    }

    /// <summary>Schedules a scan of an object whose new entries may contain a reference. Any thread may call it.</summary>
    public void OnObjectChanged(ContentHash id)
    {
        if (_role.TryForward(AttachmentEvent.Noticed, id) || !_role.IsStarted) return;
        if (_changed.AddAndCheckFirst(id)) _queue.Post(() => _changesTimer.Set(_nextChangesScan - _queue.Now));
    }

    /// <summary>Schedules a scan of all objects, because another process may have written anything to the store.</summary>
    public void OnStoreChanged()
    {
        if (_isAwake) _dailyTimer.Set(TimeSpan.Zero);
        else if (HasAttachmentData) Wake();
    }

    /// <summary>Begins the daily scans. Does nothing if they have begun already, or if this manager does no background work.</summary>
    public void Wake()
    {
        if (_isAwake || !_role.IsStarted) return;
        _isAwake = true;
        _dailyTimer.Set(TimeSpan.Zero);
    }

    /// <summary>
    /// Makes the next scan for attachment references read all objects, even unchanged ones.
    /// If this manager does background work, that scan is scheduled at once.
    /// </summary>
    public void Rescan()
    {
        _references.Invalidate();
        if (_role.IsStarted) _dailyTimer.Set(TimeSpan.Zero);
    }

    /// <summary>
    /// Continues the one-time search of the store, if it is unfinished.
    /// The search finds objects that refer to attachments but are not flagged for scanning, such as those written by an earlier release.
    /// </summary>
    /// <param name="isAwaited">Whether a reader waits for the result. The search then runs without pauses.</param>
    public void Search(bool isAwaited)
    {
        bool isRunningFastEnough = !_searching.IsCompleted && (_isSearchAwaited || !isAwaited);
        if (isRunningFastEnough || !_search.IsPending) return;
        _isSearchAwaited = isAwaited;
        _queue.Start(_searching = SearchAsync());

        async Task SearchAsync()
        {
            await _queue.Resume(_search.CatchUpAsync(new(_queue, isAwaited)));
            foreach (var id in ReferenceMarkers.MarkedObjects(_setup.Journal).Where(id => _references.Find(id) is null)) OnObjectChanged(id);
        }
    }

    /// <summary>Scans the objects that were reported as changed, after any earlier scan of changes has ended.</summary>
    public Task ScanChangesAsync() => _changesScan = ScanChangesAsync(_changesScan);

    /// <summary>
    /// Corrects the bookkeeping records of attachments to match the stored pieces. If a record was wrong, the next scan reads all objects again.
    /// </summary>
    public async Task RepairRecordsAsync(ScanThrottle throttle)
    {
        if (await _queue.Resume(_collector.RepairRecordsAsync(throttle))) _references.Invalidate();
    }

    private bool HasAttachmentData => _setup.Journal.Settings(StoreKeys.AttachmentsPrefix).Any(setting => setting.Key != StoreKeys.AttachmentSearch);

    private void StartFromStore()
    {
        try
        {
            if (HasAttachmentData) Wake();
            if (_search.IsPending && _setup.Journal.HasObjects) _queue.Schedule(SearchDelay, () => Search(isAwaited: false));
        }
        catch (JournalException)   // The store cannot be read, for example because its database server is unreachable. Try again later.
        {
            _queue.Schedule(RetryDelay, StartFromStore);
        }
    }

    private async Task ScanChangesAsync(Task before)
    {
        await _queue.Resume(Task.WhenAny(before));
        int work = 0;
        try
        {
            foreach (var id in _changed.TakeAll().Where(id => !_setup.IsOnlyHosted(id)))
            {
                Wake();
                work += (await _queue.Resume(_references.ScanChangesAsync(id))).Work;
            }
        }
        catch
        {
            _references.Invalidate();
            _dailyTimer.Set(RetryDelay);
            throw;
        }
        _nextChangesScan = _queue.Now + ChangesScanInterval + work * PausePerItem;
    }

    private async Task ScanAllAsync(Task before)
    {
        await _queue.Resume(Task.WhenAny(before));
        var (throttle, failures) = (new ScanThrottle(_queue, isAwaited: false), new List<Exception>());
        _uploader.PlanAll(TimeSpan.Zero);
        _records.ClearCache();
        // Run each step even if an earlier one failed, for example because the store is full or one object is broken.
        // That way, downloads and uploads continue for the other objects.
        await _queue.Resume(TryAsync(_disk.CheckDailyAsync));
        await _queue.Resume(TryAsync(() => RepairRecordsAsync(throttle)));
        await _queue.Resume(TryAsync(() => _references.ScanIfChangedAsync(_references.OwnMarked, throttle)));
        _uploader.MayRemind = failures.Count == 0 || _uploader.MayRemind;
        if (failures.Count == 0) await _queue.Resume(TryAsync(() => _collector.CollectDailyAsync(throttle)));
        _uploader.PlanAll(TimeSpan.Zero);
        _fetchSoon();
        _failedScans = failures.Count == 0 ? 0 : _failedScans + 1;
        _dailyTimer.Set(failures.Count == 0 ? Day : RetryDelay * (1 << Math.Min(_failedScans - 1, DoublingsMax)));
        // A scan that fails because of shutdown is not reported.
        if (failures.Count > 0 && !_queue.Stopping.IsCancellationRequested) _setup.OnError(failures[0]);

        async Task TryAsync(Func<Task> step)
        {
            try
            {
                await _queue.Resume(step());
            }
            // Collect the failure. The scan may then have missed references, so it is not used to decide which attachments to delete.
            catch (Exception failure)
            {
                failures.Add(failure);
            }
        }
    }

    /// <summary>
    /// Each item that a background run processes delays the next run by this time.
    /// The delay is about ten times the processing time, which limits the CPU load.
    /// </summary>
    public static readonly TimeSpan PausePerItem = TimeSpan.FromMicroseconds(50);

    private const int DoublingsMax = 12;
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ChangesScanInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan SearchDelay = TimeSpan.FromMinutes(1);
}
