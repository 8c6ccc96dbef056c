namespace Hhs.Peer;

/// <summary>The times by which tabs take turns.</summary>
internal sealed record TurnTimings
{
    /// <summary>How long the holder waits for its next call, although another tab waits. It is about the cost of moving a small store.</summary>
    public TimeSpan Linger { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>How long the holder's calls may keep another tab waiting.</summary>
    public TimeSpan RecallLimit { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan AskInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>The silence after which the holder counts as frozen.</summary>
    public TimeSpan StealAfter { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan ProbeInterval { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The first delay of <see cref="ReadBackOff"/>.</summary>
    public TimeSpan ReadDelay { get; init; } = TimeSpan.FromMinutes(1);

    public TimeSpan ReadDelayMax { get; init; } = TimeSpan.FromMinutes(15);

    /// <summary>The shortest pause of a visible window before it takes a turn to show new entries.</summary>
    public TimeSpan RefreshInterval { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The time after the user's last input in which the holder invites no other window to refresh.</summary>
    public TimeSpan InputPause { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The limit of each delay that grows after failures.</summary>
    public TimeSpan DelayMax { get; init; } = TimeSpan.FromMinutes(1);
}
