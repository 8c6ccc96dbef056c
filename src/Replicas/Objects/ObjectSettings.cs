namespace Hhs.Actors.Objects;

/// <summary>Limits and timeouts for objects. HOCON: <c>hhs.objects</c>.</summary>
public sealed record ObjectSettings
{
    /// <summary>The size of each active object's payload cache, in bytes. Evicted payloads are read from the journal again.</summary>
    public int PayloadCacheBytesMax { get; init; } = 4 << 20;

    /// <summary>How long to ask peers for an object that is known only by its id, before giving up.</summary>
    public TimeSpan FetchTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The maximum number of objects that the app has requested with <c>FollowAsync</c> and that no peer has supplied yet. Further requests are refused.
    /// </summary>
    public int AwaitedMax { get; init; } = 256;

    /// <summary>The idle time after which an object is passivated, that is, unloaded from memory.</summary>
    public TimeSpan PassivateAfter { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The maximum number of objects in memory. Above it, the least recently used idle objects are passivated.
    /// A peer that needs an unloaded object waits until there is room to load it.
    /// </summary>
    public int ActiveMax { get; init; } = 1000;

    /// <summary>
    /// A peer's requests can load objects into memory. This is the maximum number of such objects for one peer at a time.
    /// An object stops counting toward the limit once it gets new entries.
    /// </summary>
    public int WakesPerPeerMax { get; init; } = 128;

    /// <summary>
    /// The maximum total size in bytes of the peers' messages that are buffered while their objects are being loaded.
    /// One peer may use a quarter of this size.
    /// </summary>
    public int SleepingBytesMax { get; init; } = 32 << 20;
}
