namespace Hhs.Cluster.Remoting;

/// <summary>Rate-limited log of refused connections. Each distinct line is written at most once a minute, with the count of suppressed lines.</summary>
/// <param name="say">Writes a line to the log.</param>
/// <param name="clock">The clock for the rate limit.</param>
internal sealed class RefusalLog(Action<string> say, TimeProvider clock)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _said = new(StringComparer.Ordinal);
    private int _unsaid;

    /// <summary>Logs a refused connection, unless the rate limit suppresses it.</summary>
    /// <param name="who">The remote address.</param>
    /// <param name="why">The reason for the refusal.</param>
    public void Say(string who, string why)
    {
        string what = $"{who} is not let in: {why}";
        int before;
        lock (_lock)
        {
            long now = clock.GetTimestamp();
            foreach (string old in _said.Where(s => clock.GetElapsedTime(s.Value, now) >= Pause).Select(s => s.Key).ToArray()) _said.Remove(old);
            if (_said.Count >= DifferentMax || !_said.TryAdd(what, now))
            {
                _unsaid++;
                return;
            }
            (before, _unsaid) = (_unsaid, 0);
        }
        say(before == 0 ? what : $"{what} ({before} more were refused before)");
    }

    internal const int DifferentMax = 100;
    internal static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);
}
