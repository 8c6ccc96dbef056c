namespace Hhs.Actors.Objects;

/// <summary>Limits and timeouts for objects. HOCON: <c>hhs.objects</c>.</summary>
public sealed record ObjectSettings
{
    /// <summary>The size of each active object's payload cache, in bytes. Evicted payloads are read from the journal again.</summary>
    public int PayloadCacheBytesMax { get; init; } = 4 << 20;

    /// <summary>How long to ask peers for an object that is known only by its id, before giving up.</summary>
    public TimeSpan FetchTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The maximum number of objects that are followed but have not arrived yet. Following a further object is refused.</summary>
    public int AwaitedMax { get; init; } = 256;

    /// <summary>The idle time after which an object is passivated, that is, unloaded from memory.</summary>
    public TimeSpan PassivateAfter { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The maximum number of objects in memory. Above it, the least recently used idle objects are passivated, and peers wait for others to load.
    /// </summary>
    public int ActiveMax { get; init; } = 1000;

    /// <summary>The maximum number of objects that one peer may have activated at a time without delivering new entries for them.</summary>
    public int WakesPerPeerMax { get; init; } = 128;

    /// <summary>
    /// The maximum size in bytes of the messages that wait for passivated objects to load, over all peers. One peer may use a quarter of it.
    /// </summary>
    public int SleepingBytesMax { get; init; } = 32 << 20;
}
