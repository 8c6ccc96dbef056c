using Hhs.Actors.Journal;

namespace Hhs.Actors.Attachments;

/// <summary>Scheduler of the scans that find references to attachments in objects.</summary>
/// <remarks>
/// It scans an object soon after a write that may contain a reference. It scans all objects at the start and once a day, and then deletes
/// unreferenced attachments. It stays idle, without a daily timer, until the store has an attachment or a reference.
/// </remarks>
internal sealed class ScanScheduler
{
    private readonly KeeperSetup _setup;
    private readonly Turns _turns;
    private readonly ClusterRole _role;
    private readonly KeptRecords _records;
    private readonly NamingObjects _names;
    private readonly StoreSearch _search;
    private readonly DiskRoom _room;
    private readonly Offering _offering;
    private readonly Cleaning _cleaning;
    private readonly Action _fetchSoon;
    private readonly Alarm _dailyTimer, _changesTimer;
    private readonly BatchSet<ContentHash> _changed = new();
    private Task _changesScan = Task.CompletedTask, _dailyScan = Task.CompletedTask, _searching = Task.CompletedTask;
    private TimeSpan _nextChangesScan;
    private int _failedScans;
    private bool _isSearchAwaited;
    private volatile bool _isAwake;

    public ScanScheduler(
        KeeperSetup setup, Turns turns, ClusterRole role, KeptRecords records, NamingObjects names,
        StoreSearch search, DiskRoom room, Offering offering, Cleaning cleaning, Action fetchSoon)
    {
        (_setup, _turns, _role, _records, _names) = (setup, turns, role, records, names);
        (_search, _room, _offering, _cleaning, _fetchSoon) = (search, room, offering, cleaning, fetchSoon);
        _dailyTimer = new(turns, () => turns.Start(_dailyScan = ScanAllAsync(_dailyScan)));
        _changesTimer = new(turns, () => turns.Start(ScanChangesAsync()));
    }

    /// <summary>Whether the daily scans have begun. Any thread may read it.</summary>
    public bool IsAwake => _isAwake;

    /// <summary>Begins the daily scans if the store already has attachments or references. Any thread may call it.</summary>
    public void Start()
    {
        if (!_setup.IsStepped) _turns.Post(StartFromStore);
        else if (HasAttachmentData) _turns.Post(Wake);
    }

    /// <summary>Schedules a scan of an object whose new entries may contain a reference. Any thread may call it.</summary>
    public void OnObjectChanged(ContentHash id)
    {
        if (_role.TryForward(KeeperNews.Noticed, id) || !_role.IsStarted) return;
        if (_changed.AddAndCheckFirst(id)) _turns.Post(() => _changesTimer.Set(_nextChangesScan - _turns.Now));
    }

    /// <summary>Schedules a scan of all objects, because another process may have written anything to the store.</summary>
    public void OnStoreChanged()
    {
        if (_isAwake) _dailyTimer.Set(TimeSpan.Zero);
        else if (HasAttachmentData) Wake();
    }

    /// <summary>Begins the daily scans, unless they have begun already or the manager is not started.</summary>
    public void Wake()
    {
        if (_isAwake || !_role.IsStarted) return;
        _isAwake = true;
        _dailyTimer.Set(TimeSpan.Zero);
    }

    /// <summary>Makes the next scan read unchanged objects too. If the manager is started, that scan is scheduled at once.</summary>
    public void Rescan()
    {
        _names.ForgetVersions();
        if (_role.IsStarted) _dailyTimer.Set(TimeSpan.Zero);
    }

    /// <summary>Continues the one-time search for objects that have references but no marker, if that search is unfinished.</summary>
    /// <param name="isAwaited">Whether a reader waits for the result. The search then runs without pauses.</param>
    public void Search(bool isAwaited)
    {
        bool isRunningFastEnough = !_searching.IsCompleted && (_isSearchAwaited || !isAwaited);
        if (isRunningFastEnough || !_search.IsOwed) return;
        _isSearchAwaited = isAwaited;
        _turns.Start(_searching = SearchAsync());

        async Task SearchAsync()
        {
            await _turns.Back(_search.CatchUpAsync(new(_turns, isAwaited)));
            foreach (var id in NamingMarks.In(_setup.Journal).Where(id => _names.Find(id) is null)) OnObjectChanged(id);
        }
    }

    /// <summary>Scans the objects that were reported as changed, after any earlier scan of changes has ended.</summary>
    public Task ScanChangesAsync() => _changesScan = ScanChangesAsync(_changesScan);

    /// <summary>Makes the attachment records match the store. If a record was wrong, the next scan reads all objects again.</summary>
    public async Task RepairRecordsAsync(LookPace pace)
    {
        if (await _turns.Back(_cleaning.MendNotesAsync(pace))) _names.ForgetVersions();
    }

    private bool HasAttachmentData => _setup.Journal.Settings(StoreKeys.AboutAttachments).Any(setting => setting.Key != StoreKeys.AttachmentSearch);

    private void StartFromStore()
    {
        try
        {
            if (HasAttachmentData) Wake();
            if (_search.IsOwed && _setup.Journal.Objects.Count > 0) _turns.After(SearchAfter, () => Search(isAwaited: false));
        }
        catch (JournalException)   // The store's database server is unreachable.
        {
            _turns.After(AfterFailure, StartFromStore);
        }
    }

    private async Task ScanChangesAsync(Task before)
    {
        await _turns.Back(Task.WhenAny(before));
        int work = 0;
        try
        {
            foreach (var id in _changed.TakeAll().Where(id => !_setup.IsOfOthers(id)))
            {
                Wake();
                work += (await _turns.Back(_names.LookAtNewsAsync(id))).Work;
            }
        }
        catch
        {
            _names.ForgetVersions();
            _dailyTimer.Set(AfterFailure);
            throw;
        }
        _nextChangesScan = _turns.Now + ChangesScanInterval + work * PerItem;
    }

    private async Task ScanAllAsync(Task before)
    {
        await _turns.Back(Task.WhenAny(before));
        var (pace, failures) = (new LookPace(_turns, isAwaited: false), new List<Exception>());
        _offering.PlanAll(TimeSpan.Zero);
        _records.ForgetShares();
        // Each step may fail, because the store is full or one object is broken. Downloads and offers continue for the other objects.
        await _turns.Back(TryAsync(_room.LookAsync));
        await _turns.Back(TryAsync(() => RepairRecordsAsync(pace)));
        await _turns.Back(TryAsync(() => _names.LookAtChangedAsync(_names.OwnMarked, pace)));
        _offering.MayRemind = failures.Count == 0 || _offering.MayRemind;
        if (failures.Count == 0) await _turns.Back(TryAsync(() => _cleaning.CountAsync(pace)));
        _offering.PlanAll(TimeSpan.Zero);
        _fetchSoon();
        _failedScans = failures.Count == 0 ? 0 : _failedScans + 1;
        _dailyTimer.Set(failures.Count == 0 ? Day : AfterFailure * (1 << Math.Min(_failedScans - 1, DoublingsMax)));
        // A scan that fails because of shutdown is not reported.
        if (failures.Count > 0 && !_turns.Ended.IsCancellationRequested) _setup.Note(failures[0]);

        async Task TryAsync(Func<Task> step)
        {
            try
            {
                await _turns.Back(step());
            }
            catch (Exception failure)   // After any failure, this scan does not count towards deleting attachments.
            {
                failures.Add(failure);
            }
        }
    }

    /// <summary>Pause for each item that was processed. It is about ten times as long as the work on the item.</summary>
    public static readonly TimeSpan PerItem = TimeSpan.FromMicroseconds(50);

    private const int DoublingsMax = 12;
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan AfterFailure = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ChangesScanInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan SearchAfter = TimeSpan.FromMinutes(1);
}
