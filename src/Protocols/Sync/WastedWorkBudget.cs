namespace Hhs.Protocols;

/// <summary>Rate limit for the useless work that one peer can cause on this node. It allows a tenth of a CPU core.</summary>
/// <remarks>
/// Refused entries, duplicates and traversals of the history count as such work.
/// Costs are fixed estimates for a slow computer instead of measurements, so that the state machine stays deterministic.
/// </remarks>
internal sealed class WastedWorkBudget
{
    private readonly TokenBucket _bucket = new(Burst);

    /// <summary>The time at which the budget is no longer exhausted.</summary>
    public TimeSpan AvailableAt => _bucket.NextAt;

    /// <summary>Returns true if the budget is exhausted, so that the peer's announcements and requests must wait.</summary>
    public bool IsOverdrawn(TimeSpan now) => _bucket.IsOverdrawn(now);

    public void Spend(TimeSpan work, TimeSpan now) => _bucket.Spend(10 * work, now);

    /// <summary>Returns the estimated time to parse this many bytes.</summary>
    public static TimeSpan ParseCost(long bytes) => TimeSpan.FromMicroseconds(bytes * 0.03);

    /// <summary>Returns the estimated time to traverse this many entries.</summary>
    public static TimeSpan TraversalCost(int entries) => TimeSpan.FromMicroseconds(entries * 0.4);

    /// <summary>The estimated time to validate one signed entry.</summary>
    public static readonly TimeSpan ValidationCost = TimeSpan.FromMicroseconds(100);

    private static readonly TimeSpan Burst = TimeSpan.FromSeconds(2);
}
