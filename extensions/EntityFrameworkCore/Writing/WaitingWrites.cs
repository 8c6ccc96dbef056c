namespace Hhs.EntityFrameworkCore;

/// <summary>A write that has failed, with the names that an operator needs to find it.</summary>
internal sealed record WaitingWrite(Guid Id, string Map, string Table, string Key, string? User)
{
    /// <summary>The time since which each attempt has failed with an error that is unlikely to pass. Null after any other error.</summary>
    public DateTime? UnknownErrorSince { get; init; }
}

/// <summary>The period in which a saved write to the same table proves that a failing write is itself the cause.</summary>
internal readonly record struct EvidencePeriod(DateTime After, DateTime Until);

/// <summary>Remembers the failing writes of one family on this instance, and decides when one has failed for long enough to be refused.</summary>
/// <remarks>
/// It has no clock and no database, and any thread may call it.
/// A time is comparable with the times of receipts. An uptime is monotonic, and only shows whether a write is still being repeated.
/// </remarks>
internal sealed class WaitingWrites
{
    private readonly Lock _lock = new();
    private readonly Dictionary<Guid, Entry> _entries = [];

    /// <summary>Notes a failed attempt.</summary>
    /// <returns>Whether it is the write's first failure, and a period if the write is overdue.</returns>
    public (bool IsFirst, EvidencePeriod? Evidence) OnFailure(WaitingWrite write, bool isOutage, DateTime now, TimeSpan uptime)
    {
        lock (_lock)
        {
            var previous = _entries.GetValueOrDefault(write.Id);
            if (previous is null && _entries.Count >= WritesMax) _entries.Remove(_entries.Values.MinBy(entry => entry.Uptime)!.Write.Id);
            if (isOutage || previous?.FailingSince is not { } since)
            {
                _entries[write.Id] = new(write, isOutage ? null : now, now, now, uptime);
                return (previous is null, null);
            }
            // The write might have succeeded while its device was away, so the writes that were saved then prove nothing.
            var repeatedSince = previous.IsRepeatedAt(uptime) ? previous.RepeatedSince : now;
            _entries[write.Id] = new(write, since, repeatedSince, now, uptime);
            if (now - since < RefuseAfter) return (false, null);
            // The period ends at the previous failure, so that a whole attempt has failed after a service has come back for others.
            var period = new EvidencePeriod(NewestFailureIn(write.Table, uptime), previous.FailedAt);
            return (false, period.After < period.Until ? period : null);
        }
    }

    public bool Contains(Guid id)
    {
        lock (_lock) return _entries.ContainsKey(id);
    }

    /// <inheritdoc cref="WaitingWrite.UnknownErrorSince"/>
    public DateTime? UnknownErrorSince(Guid id)
    {
        lock (_lock) return _entries.GetValueOrDefault(id)?.Write.UnknownErrorSince;
    }

    /// <summary>Forgets a write that is saved or refused.</summary>
    public void Remove(Guid id)
    {
        lock (_lock) _entries.Remove(id);
    }

    /// <summary>Returns the writes that are still being repeated, the oldest first.</summary>
    public List<WaitingWrite> RepeatedAt(TimeSpan uptime)
    {
        lock (_lock) return [.. _entries.Values.Where(entry => entry.IsRepeatedAt(uptime)).OrderBy(entry => entry.RepeatedSince).Select(entry => entry.Write)];
    }

    // If a further write has begun to fail since the last saved one, the table may now fail for everybody.
    private DateTime NewestFailureIn(string table, TimeSpan uptime) => _entries.Values
        .Where(entry => entry.Write.Table == table && entry.FailingSince is not null && entry.IsRepeatedAt(uptime))
        .Max(entry => entry.RepeatedSince);

    /// <summary>The failures of one write. <paramref name="FailingSince"/> is null during an outage, after which the time starts again.</summary>
    private sealed record Entry(WaitingWrite Write, DateTime? FailingSince, DateTime RepeatedSince, DateTime FailedAt, TimeSpan Uptime)
    {
        public bool IsRepeatedAt(TimeSpan uptime) => uptime - Uptime < RepeatedWithin;
    }

    public static TimeSpan Uptime => TimeSpan.FromMilliseconds(Environment.TickCount64);

    public static readonly TimeSpan RefuseAfter = TimeSpan.FromMinutes(15);

    /// <summary>The time for a write that holds up other rows. It allows a few attempts, so that a brief fault refuses nothing.</summary>
    public static readonly TimeSpan RefuseUrgentAfter = TimeSpan.FromSeconds(5);

    /// <summary>Beyond this number, the write whose last attempt is the oldest is forgotten, and its time starts again.</summary>
    public const int WritesMax = 10_000;

    // The core repeats a failing write about once a minute while its device is connected.
    private static readonly TimeSpan RepeatedWithin = TimeSpan.FromMinutes(5);
}
