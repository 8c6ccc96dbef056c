using System.Globalization;
using System.Text;
using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>A retention period that counts only the time in which the node runs. It says which dated records may be deleted.</summary>
/// <remarks>
/// <para>Records keep their ordinary dates. <see cref="Cutoff"/> is the earliest date that the clock has shown during the last period of running time.
/// So a record with an earlier date was written before that period, even after an outage, a restore or a wrong clock.</para>
/// <para>The running time grows by the difference between two readings of the clock. That step is bounded, because the clock may have jumped.
/// A setting in the store holds about a hundred marks, each with a running time and the earliest date since then.
/// A store without the setting starts a whole period.</para>
/// <para>Several processes may share the setting. Each one reads it once and then counts by itself, so no time counts twice.
/// The class is not thread-safe.</para>
/// </remarks>
/// <param name="journal">The store.</param>
/// <param name="name">The name of the setting, after <see cref="StoreKeys.Retention"/>.</param>
/// <param name="period">The length of the period.</param>
/// <param name="pauseMax">The longest usual pause between two readings. A step counts up to this, or up to a ninetieth of the period if that is more.</param>
internal sealed class RetentionPeriod(IJournal journal, string name, TimeSpan period, TimeSpan pauseMax)
{
    private readonly List<Mark> _marks = Load(journal, name);   // The oldest mark comes first.
    private DateTimeOffset? _lastReading;
    private TimeSpan _unsaved;

    /// <summary>Records with an earlier date have expired. It is null until the node has run for a whole period, and lags by up to a hundredth.</summary>
    public DateTimeOffset? Cutoff => _marks is [var oldest, ..] && oldest.Age >= period ? oldest.Earliest : null;

    private TimeSpan StepMax => TimeSpan.FromTicks(Math.Max(period.Ticks / 90, pauseMax.Ticks));

    private TimeSpan MarkEvery => period / 100;

    /// <summary>Counts a reading of the clock. Call it regularly, and before a record gets that date.</summary>
    public void Advance(DateTimeOffset now)
    {
        // A step back counts too, so that a jump and its correction cancel each other.
        var step = TimeSpan.FromTicks(Math.Clamp((now - (_lastReading ?? now)).Ticks, -StepMax.Ticks, StepMax.Ticks));
        _lastReading = now;
        bool isSetBack = _marks.Exists(mark => mark.Earliest > now);
        for (int i = 0; i < _marks.Count; i++) _marks[i] = new(_marks[i].Age + step, _marks[i].Earliest > now ? now : _marks[i].Earliest);
        bool isMarkDue = _marks.Count == 0 || _marks[^1].Age > MarkEvery;
        if (isMarkDue) _marks.Add(new(TimeSpan.Zero, now));
        while (_marks is [_, var second, ..] && second.Age >= period) _marks.RemoveAt(0);
        _unsaved += isSetBack || isMarkDue ? SaveEvery : step.Duration();
        if (_unsaved >= SaveEvery) TrySave();
    }

    private void TrySave()
    {
        var lines = _marks.Select(mark => string.Create(CultureInfo.InvariantCulture, $"{mark.Age.Ticks} {mark.Earliest.UtcTicks}"));
        try
        {
            journal.PutSetting(StoreKeys.Retention + name, Encoding.UTF8.GetBytes(string.Join('\n', lines)));
            _unsaved = TimeSpan.Zero;
        }
        catch (JournalException)
        {
            // A full store must still delete expired data. The store reports its own failures, and the next reading tries again.
        }
    }

    // A damaged setting starts the period again.
    private static List<Mark> Load(IJournal journal, string name)
    {
        if (!journal.TryGetSetting(StoreKeys.Retention + name, out var text)) return [];
        List<Mark> marks = [];
        foreach (string line in Encoding.UTF8.GetString(text.Span).Split('\n'))
        {
            if (line.Split(' ') is not [var age, var earliest] || !TryRead(age, out long ageTicks) || !TryRead(earliest, out long dateTicks)) return [];
            marks.Add(new(new(ageTicks), new(Math.Max(0, dateTicks), TimeSpan.Zero)));
        }
        return marks;

        static bool TryRead(string number, out long ticks) =>
            long.TryParse(number, CultureInfo.InvariantCulture, out ticks) && ticks >= -DateTime.MaxValue.Ticks && ticks <= DateTime.MaxValue.Ticks;
    }

    /// <summary>A moment that lies <paramref name="Age"/> of running time back, and the earliest date that the clock has shown since.</summary>
    private readonly record struct Mark(TimeSpan Age, DateTimeOffset Earliest);

    // A restart loses the running time that is not saved yet.
    private static readonly TimeSpan SaveEvery = TimeSpan.FromMinutes(1);
}
