namespace Hhs.Protocols.Swarm;

/// <summary>Limits and intervals for finding and dialling the peers of one topic.</summary>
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

    /// <summary>If the topic already has this many peers, a peer from an exploratory dial is dropped again after <see cref="VisitFor"/>.</summary>
    public int PeersMax { get; init; } = 24;

    /// <summary>How long to sync with a surplus peer. The time should be long enough to learn which changes the peer has.</summary>
    public TimeSpan VisitFor { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The maximum number of concurrent dials. Further candidates wait.</summary>
    public int DialsMax { get; init; } = 3;

    /// <summary>The timeout of a dial. A connection that lasts at least this long also resets its candidate's back-off.</summary>
    public TimeSpan DialPatience { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The initial delay before a failed candidate is redialled. The delay doubles up to <see cref="RedialMax"/>.</summary>
    public TimeSpan RedialMin { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The maximum delay before a failed candidate is redialled.</summary>
    public TimeSpan RedialMax { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The number of peers that the swarm tries to connect to. The default matches the TypeScript version.</summary>
    public int TargetPeers { get; init; } = 6;
}
