using Hhs.Model.Types.Sealed;

namespace Hhs.Protocols.Presence;

/// <summary>Limits and intervals of the presence protocol. Source: docs/protocol/presence.md.</summary>
internal static class PresenceLimits
{
    /// <summary>The maximum size of a value as JSON, in bytes. A longer local value is rejected, and a longer received value is not shown.</summary>
    public const int JsonBytesMax = PresenceKeys.JsonBytesMax;

    /// <summary>The maximum size of a possibly encrypted value in a frame, in bytes. A longer value makes the frame invalid.</summary>
    public const int ValueBytesMax = PresenceKeys.ValueBytesMax;

    /// <summary>The maximum size of a frame, and of one batch of frames to a link, in bytes.</summary>
    public const int FrameBytesMax = 64 << 10;

    /// <summary>The maximum number of sessions per object. At the limit, a state of the link that supplied the most is evicted.</summary>
    public const int SessionsMax = 1024;

    /// <summary>The maximum total size of the received states, in bytes. At the limit, states of the link that supplied the most are evicted.</summary>
    public const int BytesMax = 16 << 20;

    /// <summary>The memory overhead that is counted for a state in addition to its value, in bytes.</summary>
    public const int StateCost = 256;

    /// <summary>The number of states that a link may deliver in a burst, and then per 5 seconds. Further frames are dropped and penalized.</summary>
    public const int ReceiveBurstMax = 3000;

    /// <summary>
    /// The number of states sent to a link in a burst. With <see cref="SendCostPerState"/>, this keeps a node that forwards a flood below the receiver's limit.
    /// </summary>
    public const int SendBurstMax = 1100;

    /// <summary>The penalty points for a malformed frame, and for each second of a flood.</summary>
    public const int PenaltyPoints = 10;

    public static readonly TimeSpan ReceiveCostPerState = TimeSpan.FromSeconds(5) / ReceiveBurstMax;
    public static readonly TimeSpan SendCostPerState = TimeSpan.FromMilliseconds(2);

    /// <summary>The minimum interval between two batches of frames to a link.</summary>
    public static readonly TimeSpan BatchInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>The minimum interval between two states of a session.</summary>
    public static readonly TimeSpan PublishInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>The minimum interval between two states of a session in a private object. It is longer because keystroke timing can reveal words.</summary>
    public static readonly TimeSpan PrivatePublishInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The minimum interval between a session's states, per present session. So a large group sends no more states than 20 people do.</summary>
    public static readonly TimeSpan PublishIntervalPerSession = TimeSpan.FromMilliseconds(5);

    /// <summary>The maximum interval between two states of a session.</summary>
    public static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(15);

    /// <summary>The age that a state is given when its link closes. The session then has until <see cref="ExpiryAge"/> to publish a new state.</summary>
    public static readonly TimeSpan DoubtAge = TimeSpan.FromSeconds(35);

    /// <summary>The age at which a state expires, and is neither shown nor sent any more.</summary>
    public static readonly TimeSpan ExpiryAge = TimeSpan.FromSeconds(40);

    /// <summary>How long an expired session is remembered, so that an older state cannot bring it back.</summary>
    public static readonly TimeSpan Retention = TimeSpan.FromMinutes(1);
}
