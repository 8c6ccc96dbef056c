namespace Hhs.Groups;

/// <summary>Knows whether an owner's device was away for so long that its line may lack writes which their authors have dropped.</summary>
/// <remarks>
/// A repair on such a line would lose those writes. A restored relay can make the device look up to date before another member shows the fork,
/// so an absence still counts for a while after its end. Source: docs/protocol/groups.md#takeovers.
/// </remarks>
internal sealed class Absence
{
    private readonly GroupLogs _logs;
    private readonly OwnKeys _own;
    private readonly GroupEnvironment _environment;
    private (long Seconds, TimeSpan Elapsed)? _levelAt;   // The clocks at the last step, if the device was level with the sealer then.
    private (long From, long To) _away;   // All times are in seconds since 1970.
    private long? _lastContact;

    public Absence(GroupLogs logs, OwnKeys own, GroupEnvironment environment)
    {
        (_logs, _own, _environment) = (logs, own, environment);
        if (logs.Diary.Find(Note.LastContact) is not { } note) return;
        var reader = new FieldReader(note);
        (_lastContact, _away) = (reader.Long(), (reader.Long(), reader.Long()));
    }

    /// <summary>True if the device has not been level with the sealer for thirty days, and its line has no seal from that time.</summary>
    public bool IsAway => _environment.Seconds() is var now && HasGap(LastContact(now), now);

    /// <summary>True during such an absence, and for thirty days after it.</summary>
    public bool MayLackWrites => IsAway || (_environment.Seconds() - _away.To < Period && HasGap(_away.From, _away.To));

    /// <summary>Call it at the start of each step.</summary>
    /// <param name="isLevel">True if the device has the same seals as the connected sealer.</param>
    public void Advance(bool isLevel)
    {
        if (_own.Right < Right.Own)
        {
            (_lastContact, _levelAt, _away) = (null, null, default);
            _logs.Diary.Remove(Note.LastContact);
            return;
        }
        long now = _environment.Seconds();

        // An idle connection causes no steps. The elapsed time counts, because on most systems it stops while the device sleeps.
        if (_levelAt is var (seconds, elapsed)) OnContact(Math.Min(now, seconds + (long)(_environment.Elapsed() - elapsed).TotalSeconds), _away);

        // A wrong clock has put the last contact into the future. The line's newest seal is then the last one that is certain.
        if (_lastContact > now + SaveInterval) OnContact(Math.Min(_lastContact.Value, _logs.Roster.Head.Time), _away);
        _levelAt = isLevel && _logs.Forks.Open.Count == 0 ? (now, _environment.Elapsed()) : null;
        if (_levelAt is not null) OnContact(now, now - LastContact(now) >= Period ? (LastContact(now), now) : _away);
    }

    // A member may have been made an owner while she was away. The group's first entry has no time.
    private long LastContact(long now)
    {
        if (_lastContact is { } known) return known;
        var raised = _logs.Roster.Line.LastOrDefault(seal => seal.Rights.Any(change => change.Person == _own.Person));
        return raised?.Time > 0 ? raised.Time : now;
    }

    private void OnContact(long time, (long From, long To) away)
    {
        if (_lastContact is { } saved && Math.Abs(time - saved) < SaveInterval) return;

        // A clock that was ahead has made up an absence, which would last until the true time gets there.
        (_lastContact, _away) = (time, (away.From, Math.Min(away.To, time)));
        _logs.Diary.Put(Note.LastContact, default, new FieldWriter().Long(time).Long(_away.From).Long(_away.To).ToArray());
    }

    private bool HasGap(long from, long to)
    {
        if (to - from < Period) return false;
        long[] times = [from, .. _logs.Roster.Line.Select(seal => seal.Time).Where(time => time > from && time < to).Order(), to];
        return times.Zip(times.Skip(1)).Any(pair => pair.Second - pair.First >= Period);
    }

    private const long SaveInterval = 24 * 60 * 60, Period = 30 * SaveInterval;
}
