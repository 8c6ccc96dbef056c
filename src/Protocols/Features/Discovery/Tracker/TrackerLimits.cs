namespace Hhs.Protocols;

/// <summary>Limits on the messages between a tracker and its clients.</summary>
/// <remarks>
/// A message over a limit is rejected with <see cref="RejectCode.OverLimit"/>, unless the limit's description says otherwise.
/// The limits are generous, because the TypeScript version has none and its client sends all topics in one message.
/// </remarks>
internal static class TrackerLimits
{
    /// <summary>The maximum size of a request, in bytes. This is ample for <see cref="TopicsMax"/> topics with their times to live.</summary>
    public const int RequestBytesMax = 256 << 10;

    /// <summary>The maximum size of a response that a client reads, in bytes.</summary>
    public const int ResponseBytesMax = 1 << 20;

    /// <summary>The maximum number of topics in one request.</summary>
    public const int TopicsMax = 1024;

    /// <summary>
    /// The maximum length of a topic (the string under which peers are looked up), in UTF-8 bytes.
    /// This library uses object ids of 44 bytes, but the TypeScript implementation accepts any text.
    /// </summary>
    public const int TopicBytesMax = 128;

    /// <summary>The maximum number of addresses of one peer. An announcement with more is rejected. In a response, further addresses are dropped.</summary>
    public const int AddressesMax = 8;

    /// <summary>The maximum length of an address, in characters.</summary>
    public const int AddressCharsMax = 256;

    /// <summary>The maximum length of an instance name, in UTF-16 code units. The name distinguishes running programs that share a key.</summary>
    public const int InstanceCharsMax = 64;

    /// <summary>The maximum number of running programs (instances) with the same key that may announce one topic.</summary>
    /// <remarks>A further announcement replaces the announcement that would expire first.</remarks>
    public const int InstancesMax = 8;

    /// <summary>The maximum number of schemes in a query.</summary>
    public const int SchemesMax = 16;

    /// <summary>The maximum length of a scheme, in characters.</summary>
    public const int SchemeCharsMax = 16;

    /// <summary>The maximum number of peers per topic that a client reads from a response. Further peers are dropped.</summary>
    public const int PeersReadMax = 1024;

    /// <summary>The length, in characters, to which a client truncates a tracker's error message.</summary>
    public const int ErrorCharsMax = 200;
}
