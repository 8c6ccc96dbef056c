namespace Hhs.Protocols;

/// <summary>
/// An action that a <see cref="PresenceMachine"/> asks its caller to perform.
/// A <c>Link</c> parameter identifies a connection, and can be any value that the caller chooses.
/// </summary>
internal closed record PresenceEffect
{
    /// <summary>Call <see cref="PresenceMachine.TimerFired"/> after the given time. This replaces any earlier timer.</summary>
    public sealed record ArmTimer(TimeSpan After) : PresenceEffect;

    /// <summary>Give the peer penalty points for misbehaving.</summary>
    public sealed record Charge(object Link, Reject Why) : PresenceEffect;

    /// <summary>Reports that the machine has stopped tracking presence in this object, and has forgotten which connections sync the object.</summary>
    public sealed record Closed(ContentHash Object) : PresenceEffect;

    /// <summary>
    /// The machine has started to track presence in this object.
    /// Call <see cref="PresenceMachine.Joined"/> for each current and future connection that syncs the object and supports presence.
    /// </summary>
    public sealed record Opened(ContentHash Object) : PresenceEffect;

    /// <summary>Send these frames, and call <see cref="PresenceMachine.Drained"/> once they are sent.</summary>
    public sealed record Send(object Link, IReadOnlyList<PresenceFrame> Frames) : PresenceEffect;

    /// <summary>Pass the list of present sessions to a watcher.</summary>
    public sealed record Show(IPresenceWatcher Watcher, IReadOnlyList<PresentSession> People) : PresenceEffect;
}
