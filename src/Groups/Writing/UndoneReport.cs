namespace Hhs.Groups;

/// <summary>Remembers this device's final writes that a takeover has undone, for a week. So the app hears of them even if it starts later.</summary>
/// <remarks>A write is a candidate from its return to the outbox until the device has read the new line. Restarts in between lose none.</remarks>
internal sealed class UndoneReport
{
    private readonly Diary _diary;
    private readonly GroupEnvironment _environment;
    private readonly OrderedDictionary<ContentHash, long> _reported = [];   // The values are the times of the reports.
    private readonly List<ContentHash> _candidates = [];

    public UndoneReport(Diary diary, GroupEnvironment environment)
    {
        (_diary, _environment) = (diary, environment);
        foreach (var (write, note) in diary.All(Note.UndoneWrite))
        {
            if (note.IsEmpty) _candidates.Add(write);
            else _reported[write] = new FieldReader(note).Long();
        }
    }

    /// <summary>The recently undone writes, which the device has sent again.</summary>
    public IEnumerable<ContentHash> Repeated => Recent.Where(write => write != Dropped);

    /// <summary>True if writes were recently undone that the device no longer had.</summary>
    public bool HasLostWrites => Recent.Contains(Dropped);

    public void AddCandidate(ContentHash write)
    {
        _candidates.Add(write);
        if (!_reported.ContainsKey(write)) _diary.Put(Note.UndoneWrite, write, default);
    }

    public void AddLostWrites() => Report(Dropped);

    /// <summary>Decides about the candidates, and returns the undone ones. It also forgets old reports.</summary>
    public List<ContentHash> Finish(Func<ContentHash, bool> isUndone)
    {
        if (_candidates.Count + _reported.Count == 0) return [];
        List<ContentHash> undone = [.. _candidates.Distinct().Where(isUndone)];
        undone.ForEach(Report);
        foreach (var write in _candidates.Concat(_reported.Keys).Except(Recent).ToList())
        {
            _reported.Remove(write);
            _diary.Remove(Note.UndoneWrite, write);
        }
        _candidates.Clear();
        return undone;
    }

    // The clock may have been ahead at the report.
    private IEnumerable<ContentHash> Recent => _reported.Where(report => Math.Abs(_environment.Seconds() - report.Value) < Period).Select(report => report.Key);

    private void Report(ContentHash write)
    {
        _reported[write] = _environment.Seconds();
        _diary.Put(Note.UndoneWrite, write, new FieldWriter().Long(_reported[write]).ToArray());
    }

    // Stands for all writes whose ids the device no longer knows.
    private static ContentHash Dropped => default;

    private const long Period = 7 * 24 * 60 * 60;
}
