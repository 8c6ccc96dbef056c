using Hhs.Model.Types.Sealed;

namespace Hhs.Protocols.Presence;

/// <summary>Bounds and paces of presence. Source: docs/protocol/presence.md.</summary>
internal static class PresenceLimits
{
    /// <summary>Longest value as JSON. A longer one is refused, or not shown.</summary>
    public const int JsonBytesMax = PresenceKeys.JsonBytesMax;

    /// <summary>Longest value in a frame, which may be sealed. A longer one makes the frame malformed.</summary>
    public const int ValueBytesMax = PresenceKeys.ValueBytesMax;

    /// <summary>Longest frame, and the most that a link is sent in one turn.</summary>
    public const int FrameBytesMax = 64 << 10;

    /// <summary>Sessions of one object. Beyond that, the link that brought most makes room.</summary>
    public const int SessionsMax = 1024;

    /// <summary>Bytes of all states that links have brought. Beyond that, the link that brought most makes room.</summary>
    public const int BytesMax = 16 << 20;

    /// <summary>Bytes that a state counts for beside its value.</summary>
    public const int StateCost = 256;

    /// <summary>States that a link may bring at once, and again in 5 seconds. Further frames are dropped and charged.</summary>
    public const int HeardMax = 3000;

    /// <summary>States that a link is sent at once. With <see cref="SendEach"/>, it keeps whoever passes on a flood from being charged for it.</summary>
    public const int SentMax = 1100;

    /// <summary>Charge for a malformed frame, and for each second of a flood.</summary>
    public const int Charge = 10;

    public static readonly TimeSpan HearEach = TimeSpan.FromSeconds(5) / HeardMax;
    public static readonly TimeSpan SendEach = TimeSpan.FromMilliseconds(2);

    /// <summary>Least pause between two turns of a link.</summary>
    public static readonly TimeSpan TurnPause = TimeSpan.FromMilliseconds(50);

    /// <summary>Least pause between two states of a session.</summary>
    public static readonly TimeSpan SayPause = TimeSpan.FromMilliseconds(100);

    /// <summary>The same in a private object, since the pauses between keystrokes tell words.</summary>
    public static readonly TimeSpan PrivateSayPause = TimeSpan.FromMilliseconds(500);

    /// <summary>The same for each session that is shown, so that a crowd says no more than 20 people do.</summary>
    public static readonly TimeSpan SayPauseForEach = TimeSpan.FromMilliseconds(5);

    /// <summary>A session says its state at least so often.</summary>
    public static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(15);

    /// <summary>Age that a state gets when its link ends. Its session has the time until <see cref="EndAge"/> to say it anew.</summary>
    public static readonly TimeSpan DoubtAge = TimeSpan.FromSeconds(35);

    /// <summary>Age from which a state is neither shown nor sent.</summary>
    public static readonly TimeSpan EndAge = TimeSpan.FromSeconds(40);

    /// <summary>How long an ended session is remembered, so that no earlier state brings it back.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromMinutes(1);
}
