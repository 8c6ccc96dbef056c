namespace Hhs.Model;

/// <summary>A token bucket that fills as a log grows. It keeps the total cost of the log's clocks proportional to the log's size.</summary>
/// <param name="perEntry">The tokens that each entry adds.</param>
/// <param name="perPredecessor">The tokens that each predecessor of a fork or merge adds.</param>
/// <param name="capacity">The most tokens that can be saved up, so that a long history pays for no large burst.</param>
internal struct ClockAllowance(int perEntry, int perPredecessor, int capacity)
{
    private long _tokens;
    private int _entries;

    /// <summary>True if there are tokens. A cost is known only afterwards, so the last one may exceed them.</summary>
    public readonly bool HasRoom => _tokens > 0;

    /// <summary>Adds the tokens for a new fork or merge, and for the entries since the previous call.</summary>
    public void Refill(int entries, int predecessors)
    {
        _tokens = Math.Min(capacity, _tokens + ((long)(entries - _entries) * perEntry) + ((long)predecessors * perPredecessor));
        _entries = entries;
    }

    public void Spend(long tokens) => _tokens -= tokens;
}
