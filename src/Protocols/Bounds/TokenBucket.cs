namespace Hhs.Protocols;

/// <summary>Token bucket whose tokens are time. Each operation costs some time, and the bucket refills as time passes.</summary>
/// <remarks>The bucket never refuses an operation. An operation may overdraw it, and the caller must then wait until <see cref="NextAt"/>.</remarks>
/// <param name="burst">The capacity of the bucket.</param>
internal sealed class TokenBucket(TimeSpan burst)
{
    /// <summary>The time at which the bucket is no longer overdrawn. It is <see cref="TimeSpan.MinValue"/> before the first operation.</summary>
    public TimeSpan NextAt { get; private set; } = TimeSpan.MinValue;

    /// <summary>Returns true if the next operation must wait.</summary>
    public bool IsOverdrawn(TimeSpan now) => NextAt > now;

    /// <summary>Takes the cost of an operation from the bucket.</summary>
    public void Spend(TimeSpan cost, TimeSpan now)
    {
        var whenFull = now - burst;
        if (NextAt < whenFull) NextAt = whenFull;
        NextAt += cost;
    }

    /// <summary>Creates a bucket for operations of equal cost, which allows a burst of the given number of operations.</summary>
    public static TokenBucket Allowing(int burstCount, TimeSpan costEach) => new(costEach * (burstCount - 1));
}
