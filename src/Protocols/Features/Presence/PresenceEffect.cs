using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Protocols.Presence;

/// <summary>
/// An action that a <see cref="PresenceMachine"/> asks its driver to perform. A link is any object by which the driver identifies a connection.
/// </summary>
internal abstract record PresenceEffect
{
    private PresenceEffect() { }   // The private constructor limits the effects to the nested types.

    /// <summary>Call <see cref="PresenceMachine.TimerFired"/> after the given time. This replaces any earlier timer.</summary>
    public sealed record ArmTimer(TimeSpan After) : PresenceEffect;

    /// <summary>Give the peer penalty points for misbehaving.</summary>
    public sealed record Charge(object Link, Reject Why) : PresenceEffect;

    /// <summary>The machine has stopped tracking the object and its links.</summary>
    public sealed record Closed(ContentHash Object) : PresenceEffect;

    /// <summary>Call <see cref="PresenceMachine.Joined"/> for each current and future link that syncs the object and supports presence.</summary>
    public sealed record Opened(ContentHash Object) : PresenceEffect;

    /// <summary>Send these frames, and call <see cref="PresenceMachine.Drained"/> once they are sent.</summary>
    public sealed record Send(object Link, IReadOnlyList<PresenceFrame> Frames) : PresenceEffect;

    /// <summary>Pass the list of present sessions to a watcher.</summary>
    public sealed record Show(IPresenceWatcher Watcher, IReadOnlyList<PresentSession> People) : PresenceEffect;
}
