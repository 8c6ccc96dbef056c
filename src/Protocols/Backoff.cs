namespace Hhs.Protocols;

/// <summary>Exponential back-off: a delay that doubles up to a maximum.</summary>
internal static class Backoff
{
    /// <summary>Returns twice the given delay, but at most the maximum.</summary>
    public static TimeSpan Next(TimeSpan delay, TimeSpan maxDelay) => delay * 2 < maxDelay ? delay * 2 : maxDelay;

    /// <summary>Returns the first delay, doubled once for each earlier attempt, but at most the maximum.</summary>
    public static TimeSpan After(int attempts, TimeSpan firstDelay, TimeSpan maxDelay)
    {
        double factor = Math.Pow(2, Math.Min(attempts, DoublingsMax));
        return factor < maxDelay / firstDelay ? firstDelay * factor : maxDelay;
    }

    /// <summary>
    /// Adds up to 50 % of jitter in either direction, so that nodes that lose the same peer together do not all reconnect at the same moment.
    /// </summary>
    public static TimeSpan WithJitter(TimeSpan delay, IRandomSource random)
    {
        Span<byte> randomByte = stackalloc byte[1];
        random.Fill(randomByte);
        return delay * (0.5 + (randomByte[0] / (double)byte.MaxValue));
    }

    private const int DoublingsMax = 20;
}
