using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Protocols.Presence;

/// <summary>Instruction of a <see cref="PresenceMachine"/> to whoever runs it. A link is whatever the driver has named it by.</summary>
internal abstract record PresenceEffect
{
    private PresenceEffect() { }   // closed: an effect is one of those below

    /// <summary>Come back with <see cref="PresenceMachine.TimerFired"/> after that time; what was armed before is void.</summary>
    public sealed record ArmTimer(TimeSpan After) : PresenceEffect;

    /// <summary>The peer did something wrong.</summary>
    public sealed record Charge(object Link, Reject Why) : PresenceEffect;

    /// <summary>The machine has forgotten the object and its links.</summary>
    public sealed record Closed(ContentHash Object) : PresenceEffect;

    /// <summary>Come back with <see cref="PresenceMachine.Joined"/> for each link of the object that takes presence, also for later ones.</summary>
    public sealed record Opened(ContentHash Object) : PresenceEffect;

    /// <summary>Send these, and come back with <see cref="PresenceMachine.Drained"/> when they have left.</summary>
    public sealed record Send(object Link, IReadOnlyList<PresenceFrame> Frames) : PresenceEffect;

    /// <summary>Tell a watcher who is there.</summary>
    public sealed record Show(IPresenceWatcher Watcher, IReadOnlyList<Present> People) : PresenceEffect;
}
