namespace Hhs.Protocols.Bounds;

/// <summary>Token bucket whose tokens are time: each deed costs some, and a pause earns it back.</summary>
/// <remarks>A deed is never refused here. It may overdraw the bucket, and the caller then waits until <see cref="NextAt"/>.</remarks>
/// <param name="burst">The most that a pause can save up.</param>
internal sealed class Pace(TimeSpan burst)
{
    /// <summary>When the bucket is no longer overdrawn; <see cref="TimeSpan.MinValue"/> before the first deed.</summary>
    public TimeSpan NextAt { get; private set; } = TimeSpan.MinValue;

    /// <summary>Whether the next deed has to wait.</summary>
    public bool IsOverdrawn(TimeSpan now) => NextAt > now;

    /// <summary>Pays for a deed.</summary>
    public void Spend(TimeSpan cost, TimeSpan now)
    {
        var whenFull = now - burst;
        if (NextAt < whenFull) NextAt = whenFull;
        NextAt += cost;
    }

    /// <summary>A bucket for deeds that all cost the same, of which so many may follow each other without a pause.</summary>
    public static Pace Allowing(int atOnceMax, TimeSpan each) => new(each * (atOnceMax - 1));
}
