namespace Hhs.Protocols;

/// <summary>Leaky bucket that counts a peer's penalty points. The points expire over time.</summary>
/// <param name="max">The number of points at which the limit is reached.</param>
/// <param name="forgivenPerMinute">The number of points that expire per minute, at even intervals.</param>
internal sealed class PenaltyMeter(int max, int forgivenPerMinute)
{
    private readonly TimeSpan _decayInterval = TimeSpan.FromMinutes(1) / forgivenPerMinute;
    private TimeSpan _lastDecayAt;

    /// <summary>The number of penalty points as of the last call to <see cref="Charge"/>.</summary>
    public int Points { get; private set; }

    /// <summary>Adds penalty points. Returns true if the total has reached the limit.</summary>
    /// <param name="points">The points to add.</param>
    /// <param name="now">The current time, measured from any fixed start.</param>
    public bool Charge(int points, TimeSpan now)
    {
        if (Points == 0) _lastDecayAt = now;
        long forgiven = now > _lastDecayAt ? (long)((now - _lastDecayAt) / _decayInterval) : 0;
        Points = (int)Math.Max(0, Points - forgiven);
        _lastDecayAt += forgiven * _decayInterval;
        Points += points;
        return Points >= max;
    }
}
