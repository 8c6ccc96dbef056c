using Hhs.Actors.Journal;

namespace Hhs.Actors.Attachments;

// Looks into objects: at once after a new reference, and into all at the start and once a day.
internal sealed partial class AttachmentKeeper
{
    private Task _searching = Task.CompletedTask;
    private bool _isSearchAwaited;

    private void Wake()
    {
        if (_isAwake || !_isBegun) return;
        _isAwake = true;
        _daily.Set(TimeSpan.Zero);
    }

    private void LookAgain()
    {
        _names.ForgetVersions();
        if (_isBegun) _daily.Set(TimeSpan.Zero);
    }

    private void Search(bool isAwaited)
    {
        if ((!_searching.IsCompleted && (_isSearchAwaited || !isAwaited)) || !_search.IsOwed) return;
        _isSearchAwaited = isAwaited;
        _turns.Start(_searching = SearchAsync());

        async Task SearchAsync()
        {
            await _turns.Back(_search.CatchUpAsync(new(_turns, isAwaited)));
            foreach (var id in NamingMarks.In(_setup.Journal).Where(id => _names.Find(id) is null)) Notice(id);
        }
    }

    private Task LookAtNewsAsync() => _lookingAtNews = LookAtNewsAsync(_lookingAtNews);

    private async Task LookAtNewsAsync(Task before)
    {
        await _turns.Back(Task.WhenAny(before));
        int work = 0;
        try
        {
            foreach (var id in TakeAll(_noticed).Where(id => !_setup.IsOfOthers(id)))
            {
                Wake();
                work += (await _turns.Back(_names.LookAtNewsAsync(id))).Work;
            }
        }
        catch
        {
            _names.ForgetVersions();
            _daily.Set(AfterFailure);
            throw;
        }
        _newsFrom = _turns.Now + NewsApart + work * PerItem;
    }

    private async Task LookAsync(Task before)
    {
        await _turns.Back(Task.WhenAny(before));
        var (pace, failures) = (new LookPace(_turns, isAwaited: false), new List<Exception>());
        _offering.PlanAll(TimeSpan.Zero);
        _records.ForgetShares();
        // A full store refuses notes, and one object may be broken. Fetching and offering go on for all others.
        await _turns.Back(TryAsync(_room.LookAsync));
        await _turns.Back(TryAsync(() => MendNotesAsync(pace)));
        await _turns.Back(TryAsync(() => _names.LookAtChangedAsync(_names.OwnMarked, pace)));
        _offering.MayRemind = failures.Count == 0 || _offering.MayRemind;
        if (failures.Count == 0) await _turns.Back(TryAsync(() => _cleaning.CountAsync(pace)));
        _offering.PlanAll(TimeSpan.Zero);
        FetchSoon();
        _failedLooks = failures.Count == 0 ? 0 : _failedLooks + 1;
        _daily.Set(failures.Count == 0 ? Day : AfterFailure * (1 << Math.Min(_failedLooks - 1, DoublingsMax)));
        if (failures.Count > 0 && !_turns.Ended.IsCancellationRequested) _setup.Note(failures[0]);   // a look that the end cuts short is no fault

        async Task TryAsync(Func<Task> step)
        {
            try
            {
                await _turns.Back(step());
            }
            catch (Exception failure)   // whatever it is, the look does not count
            {
                failures.Add(failure);
            }
        }
    }

    private async Task MendNotesAsync(LookPace pace)
    {
        if (await _turns.Back(_cleaning.MendNotesAsync(pace))) _names.ForgetVersions();
    }

    private const int DoublingsMax = 12;
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan AfterFailure = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan NewsApart = TimeSpan.FromMilliseconds(20);
}
