namespace Hhs.Peer.App;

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

    /// <summary>The limit of each delay that grows after failures.</summary>
    public TimeSpan DelayMax { get; init; } = TimeSpan.FromMinutes(1);
}
