using Hhs.Model;

namespace Hhs.Protocols;

/// <summary>Exponential back-off: a delay that doubles up to a maximum.</summary>
internal static class Backoff
{
    /// <summary>Returns twice the given delay, but at most the maximum.</summary>
    public static TimeSpan Next(TimeSpan pause, TimeSpan longest) => pause * 2 < longest ? pause * 2 : longest;

    /// <summary>Returns the first delay, doubled once for each earlier attempt, but at most the maximum.</summary>
    public static TimeSpan After(int pauses, TimeSpan first, TimeSpan longest)
    {
        double times = Math.Pow(2, Math.Min(pauses, DoublingsMax));
        return times < longest / first ? first * times : longest;
    }

    /// <summary>
    /// Adds up to 50 % of jitter in either direction, so that nodes that lose the same peer together do not all reconnect at the same moment.
    /// </summary>
    public static TimeSpan Spread(TimeSpan pause, IRandomSource random)
    {
        Span<byte> chance = stackalloc byte[1];
        random.Fill(chance);
        return pause * (0.5 + (chance[0] / (double)byte.MaxValue));
    }

    private const int DoublingsMax = 20;
}
