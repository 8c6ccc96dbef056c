namespace Hhs.Groups;

/// <summary>Counts the thirty days for which a node keeps the chapters behind one base. Absent members can read them meanwhile.</summary>
/// <remarks>It adds up the clock's steps, and bounds each. So neither an outage nor a wrong clock makes a base expire.</remarks>
internal sealed class Retention
{
    private readonly GroupLogs _logs;
    private readonly GroupEnvironment _environment;
    private (ContentHash Seal, long Age, long ReadAt)? _waiting;   // The times are in seconds.

    public Retention(GroupLogs logs, GroupEnvironment environment)
    {
        (_logs, _environment) = (logs, environment);
        if (logs.Diary.Find(Note.WaitingBase) is not { } note) return;
        var reader = new FieldReader(note);
        _waiting = (reader.Hash(), reader.Long(), reader.Long());
    }

    /// <summary>The base whose days are being counted, or null.</summary>
    public JudgedSeal? Base => _waiting is { } waiting ? _logs.Roster.Find(waiting.Seal) : null;

    /// <summary>Returns the oldest chapter of a line that all nodes keep: that of its newest base which has <c>now</c> or is thirty days old.</summary>
    /// <remarks>Earlier writes may exist only as items, so their authors cannot send them again after a takeover.</remarks>
    /// <param name="line">The line.</param>
    /// <param name="seconds">The present time.</param>
    /// <param name="before">Only the bases before this seal number count.</param>
    public static Chapter FirstKeptIn(Roster line, long seconds, int before = int.MaxValue)
    {
        return line.ChapterAt(line.Bases.LastOrDefault(each => each.Number < before && IsDue(each))?.Number ?? 0);

        bool IsDue(JudgedSeal sealedBase) => sealedBase.Detail is SealDetail.Based { IsNow: true } || seconds - sealedBase.Time >= Period;
    }

    /// <summary>Starts to count for a base, or with null for none.</summary>
    public void Begin(JudgedSeal? sealedBase)
    {
        if (sealedBase is not null)
        {
            Save(sealedBase.Id, age: 0);
            return;
        }
        _waiting = null;
        _logs.Diary.Remove(Note.WaitingBase);
    }

    /// <summary>Reads the clock, and returns <see cref="Base"/> if its time is up.</summary>
    public JudgedSeal? FindExpired(bool isRelay)
    {
        if (_waiting is not var (seal, age, readAt)) return null;
        long stepMax = isRelay ? RelayStepMax : DeviceStepMax;
        long step = Math.Clamp(_environment.Seconds() - readAt, -stepMax, stepMax);
        if (Math.Abs(step) >= StepMin) Save(seal, Math.Max(0, age + step));
        return age + step >= Period ? Base : null;
    }

    private void Save(ContentHash seal, long age)
    {
        _waiting = (seal, age, _environment.Seconds());
        _logs.Diary.Put(Note.WaitingBase, default, new FieldWriter().Hash(seal).Long(age).Long(_waiting.Value.ReadAt).ToArray());
    }

    public const long Period = 30 * Day;

    // A relay's pause is an outage, in which nobody could read. A member may open her app only once a week.
    private const long Day = 24 * 60 * 60, RelayStepMax = Day, DeviceStepMax = 7 * Day;
    private const long StepMin = 60 * 60;   // Each step is a write to the store.
}
