using Hhs.Model;
using Hhs.Model.Identity;

namespace Hhs.Protocols.Pool;

/// <summary>Effects of a <see cref="Dialler"/>.</summary>
internal abstract record DialEffect
{
    private DialEffect() { }   // closed: a driver must know them all

    /// <summary>The session is kept, and may go on.</summary>
    public sealed record Admit(PeerId Session) : DialEffect;

    /// <summary>Answer with <see cref="Dialler.TimerFired"/> after the time given; replaces the timer armed before.</summary>
    public sealed record ArmTimer(TimeSpan After) : DialEffect;

    /// <summary>Close the session, and answer with <see cref="Dialler.Ended"/>.</summary>
    public sealed record Close(PeerId Session, Reject Why) : DialEffect;

    /// <summary>Connect, and answer with <see cref="Dialler.Connected"/> or <see cref="Dialler.Failed"/>.</summary>
    public sealed record Dial(Destination Where) : DialEffect;

    /// <summary>Ask the peer for these topics; null for all, now and later.</summary>
    public sealed record Offer(PeerId Session, IReadOnlyCollection<string>? Topics) : DialEffect;

    /// <summary>The session may be dead: have the peer show that it is there.</summary>
    public sealed record Probe(PeerId Session) : DialEffect;

    /// <summary>Discovery may try the key again at once: it was blocked, or this machine was somewhere else.</summary>
    public sealed record Reachable(KeyId KeyId) : DialEffect;

    /// <summary>Tell people that a peer whom they have named is not connected.</summary>
    public sealed record Trouble(Destination Where, Reject? Why, string Detail, bool IsRefusedHere) : DialEffect;

    /// <summary>Tell discovery that nothing came of a topic that it wanted there.</summary>
    public sealed record Unreached(Destination Where, string Topic) : DialEffect;
}
