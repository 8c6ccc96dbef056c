namespace Hhs.Protocols;

/// <summary>Fixed-window rate limiter that allows each source a number of requests per window.</summary>
/// <remarks>
/// Memory is bounded: beyond <see cref="SourcesMax"/> sources in one window, new sources pass without being counted.
/// Refusing them would let an attacker with many identities lock out all other sources.
/// </remarks>
/// <param name="most">The maximum number of requests from one source in a window.</param>
/// <param name="window">The length of a window.</param>
internal sealed class RequestQuota<TSource>(int most, TimeSpan window) where TSource : notnull
{
    private readonly Dictionary<TSource, int> _counts = [];
    private TimeSpan _windowEnds = TimeSpan.MinValue;

    /// <summary>The maximum number of sources that are counted in one window.</summary>
    public const int SourcesMax = 65_536;

    /// <summary>Counts a request. Returns false if the source has used up its quota.</summary>
    /// <param name="source">The source of the request.</param>
    /// <param name="now">The time since any fixed start.</param>
    public bool TryTake(TSource source, TimeSpan now)
    {
        if (now >= _windowEnds)
        {
            _counts.Clear();
            _windowEnds = now + window;
        }
        if (!_counts.TryGetValue(source, out int count) && _counts.Count >= SourcesMax) return true;
        if (count >= most) return false;
        _counts[source] = count + 1;
        return true;
    }
}
