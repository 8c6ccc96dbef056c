namespace Hhs.Protocols.Swarm;

/// <summary>Limits and intervals for finding and dialling the peers that sync one object (a topic).</summary>
public sealed record SwarmSettings
{
    /// <summary>The default settings.</summary>
    public static readonly SwarmSettings Default = new();

    /// <summary>
    /// The maximum number of remembered candidates. At the limit, a new candidate replaces the one that failed most often, or is dropped if none has failed.
    /// </summary>
    public int CandidatesMax { get; init; } = 128;

    /// <summary>The initial interval between discovery queries while the topic has too few peers.</summary>
    /// <remarks>The interval doubles up to <see cref="DiscoverMax"/> while discovery finds no new candidate.</remarks>
    public TimeSpan DiscoverEvery { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The maximum interval between discovery queries.</summary>
    public TimeSpan DiscoverMax { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The initial interval between exploratory dials, which try a further candidate although the topic has enough peers.</summary>
    /// <remarks>The interval doubles up to <see cref="ExploreMax"/>, and is reset when the topic has too few peers again.</remarks>
    public TimeSpan ExploreEvery { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The maximum interval between exploratory dials, which are made although the topic has enough peers.</summary>
    public TimeSpan ExploreMax { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The number of connected peers from which extra connections are only temporary.
    /// A node occasionally dials an extra peer although an object has enough peers.
    /// If this limit is reached, the node stops syncing with the extra peer after <see cref="VisitFor"/>.
    /// </summary>
    public int PeersMax { get; init; } = 24;

    /// <summary>
    /// How long to sync with an extra peer if the object already has <c>PeersMax</c> peers.
    /// The time should be long enough to learn which changes the extra peer has.
    /// </summary>
    public TimeSpan VisitFor { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The maximum number of concurrent dials. Further candidates wait.</summary>
    public int DialsMax { get; init; } = 3;

    /// <summary>The timeout of a dial. It is also the time for which a connection must last in order to reset the back-off of the dialled address.</summary>
    public TimeSpan DialPatience { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The initial delay before a failed candidate is redialled. The delay doubles up to <see cref="RedialMax"/>.</summary>
    public TimeSpan RedialMin { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The maximum delay before a failed candidate is redialled.</summary>
    public TimeSpan RedialMax { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The number of peers to stay connected to for each object. The default matches the TypeScript implementation.</summary>
    public int TargetPeers { get; init; } = 6;
}
