using Hhs.Model;

namespace Hhs.Protocols.Tracker;

/// <summary>Bounds on messages between a tracker and its clients.</summary>
/// <remarks>
/// A message over a bound is refused as <see cref="RejectCode.OverLimit"/>, unless the bound says otherwise.
/// The original has none, and its client says everything in one message. So these are well above what a node carries.
/// </remarks>
[EditorBrowsable(Never)] public static class TrackerLimits
{
    /// <summary>Longest request, in bytes: that many topics with times of validity fit twice.</summary>
    public const int RequestBytesMax = 256 << 10;

    /// <summary>Longest response that a client reads, in bytes.</summary>
    public const int ResponseBytesMax = 1 << 20;

    /// <summary>Most topics in one request.</summary>
    public const int TopicsMax = 1024;

    /// <summary>Longest topic, in bytes of UTF-8. An object's id has 44; the original takes any text.</summary>
    public const int TopicBytesMax = 128;

    /// <summary>Most addresses of one peer. An announcement with more is refused; of those in an answer the rest is dropped.</summary>
    public const int AddressesMax = 8;

    /// <summary>Longest address, in characters.</summary>
    public const int AddressCharsMax = 256;

    /// <summary>Longest name of an instance, in UTF-16 units.</summary>
    public const int InstanceCharsMax = 64;

    /// <summary>Most announcements of one topic by one key, each of another instance.</summary>
    /// <remarks>A further one takes the place of the one that would expire first.</remarks>
    public const int InstancesMax = 8;

    /// <summary>Most schemes in a query.</summary>
    public const int SchemesMax = 16;

    /// <summary>Longest scheme, in characters.</summary>
    public const int SchemeCharsMax = 16;

    /// <summary>Most peers of one topic that a client reads; the rest of an answer is dropped.</summary>
    public const int PeersReadMax = 1024;

    /// <summary>Longest text of an error that a client keeps, in characters; the rest is cut off.</summary>
    public const int ErrorCharsMax = 200;
}
