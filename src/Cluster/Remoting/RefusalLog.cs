namespace Hhs.Cluster;

/// <summary>Rate-limited log of refused connections. Each distinct line is written at most once a minute, with the count of suppressed lines.</summary>
/// <param name="log">Writes a line to the log.</param>
/// <param name="clock">The clock for the rate limit.</param>
internal sealed class RefusalLog(Action<string> log, TimeProvider clock)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _loggedAt = new(StringComparer.Ordinal);
    private int _suppressed;

    /// <summary>Logs a refused connection, unless the rate limit suppresses it.</summary>
    /// <param name="address">The remote address.</param>
    /// <param name="why">The reason for the refusal.</param>
    public void Log(string address, string why)
    {
        string line = $"{address} is not let in: {why}";
        int suppressed;
        lock (_lock)
        {
            long now = clock.GetTimestamp();
            foreach (string old in _loggedAt.Where(s => clock.GetElapsedTime(s.Value, now) >= RepeatInterval).Select(s => s.Key).ToArray())
                _loggedAt.Remove(old);
            if (_loggedAt.Count >= DistinctLinesMax || !_loggedAt.TryAdd(line, now))
            {
                _suppressed++;
                return;
            }
            (suppressed, _suppressed) = (_suppressed, 0);
        }
        log(suppressed == 0 ? line : $"{line} ({suppressed} more were refused before)");
    }

    internal const int DistinctLinesMax = 100;
    internal static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(1);
}
