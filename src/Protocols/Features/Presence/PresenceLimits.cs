namespace Hhs.Protocols;

/// <summary>Limits and intervals of the presence protocol. Source: docs/protocol/presence.md.</summary>
internal static class PresenceLimits
{
    /// <summary>The maximum size of a value as JSON, in bytes. A longer local value is rejected, and a longer received value is not shown.</summary>
    public const int JsonBytesMax = PresenceKeys.JsonBytesMax;

    /// <summary>The maximum size of a possibly encrypted value in a frame, in bytes. A longer value makes the frame invalid.</summary>
    public const int ValueBytesMax = PresenceKeys.ValueBytesMax;

    /// <summary>The maximum size in bytes of a presence frame, and of one batch of frames sent over a connection.</summary>
    public const int FrameBytesMax = 64 << 10;

    /// <summary>
    /// The maximum number of presence sessions per object. At the limit, a session is evicted from the connection that delivered the most sessions.
    /// </summary>
    public const int SessionsMax = 1024;

    /// <summary>
    /// The maximum total size of the received presence states, in bytes. At the limit, states are evicted from the connection that delivered the most bytes.
    /// </summary>
    public const int BytesMax = 16 << 20;

    /// <summary>The memory overhead that is counted for a state in addition to its value, in bytes.</summary>
    public const int StateCost = 256;

    /// <summary>
    /// The number of presence states that a connection may deliver in one burst. This allowance refills over 5 seconds.
    /// Frames beyond it are dropped and penalized.
    /// </summary>
    public const int ReceiveBurstMax = 3000;

    /// <summary>
    /// The number of presence states that may be sent over a connection in one burst.
    /// This limit and <see cref="SendCostPerState"/> keep the sending rate below the receiver's limit.
    /// So a node is not penalized when it forwards another node's flood.
    /// </summary>
    public const int SendBurstMax = 1100;

    /// <summary>The penalty points for a malformed presence frame, and for each second in which a peer exceeds the rate limit.</summary>
    public const int PenaltyPoints = 10;

    public static readonly TimeSpan ReceiveCostPerState = TimeSpan.FromSeconds(5) / ReceiveBurstMax;
    public static readonly TimeSpan SendCostPerState = TimeSpan.FromMilliseconds(2);

    /// <summary>The minimum interval between two batches of presence frames on one connection.</summary>
    public static readonly TimeSpan BatchInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>The minimum interval between two presence updates of one session.</summary>
    public static readonly TimeSpan PublishInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The minimum interval between two presence updates of one session in a private object.
    /// It is longer than usual, because the timing of keystrokes can reveal words.
    /// </summary>
    public static readonly TimeSpan PrivatePublishInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Slows down presence updates in a large group.
    /// With N sessions present, each session waits at least N times this interval between updates.
    /// So a large group sends no more updates in total than a group of 20.
    /// </summary>
    public static readonly TimeSpan PublishIntervalPerSession = TimeSpan.FromMilliseconds(5);

    /// <summary>The interval at which a session publishes its presence again, even if nothing has changed.</summary>
    public static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(15);

    /// <summary>
    /// The age that is assigned to a presence state when its connection closes.
    /// It is just below <see cref="ExpiryAge"/>, so the state expires soon.
    /// A session that is still online must publish a new state within the remaining time.
    /// </summary>
    public static readonly TimeSpan DoubtAge = TimeSpan.FromSeconds(35);

    /// <summary>The age at which a state expires, and is neither shown nor sent any more.</summary>
    public static readonly TimeSpan ExpiryAge = TimeSpan.FromSeconds(40);

    /// <summary>How long an expired presence session is remembered, so that a delayed older state cannot make the session appear again.</summary>
    public static readonly TimeSpan Retention = TimeSpan.FromMinutes(1);
}
