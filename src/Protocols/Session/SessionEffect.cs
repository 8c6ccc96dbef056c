using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Protocols.PeerExchange;
using Hhs.Protocols.Pool;
using Hhs.Protocols.Presence;
using Hhs.Protocols.Relay;

namespace Hhs.Protocols.Session;

/// <summary>Instruction of a session to whoever runs it.</summary>
internal abstract record SessionEffect
{
    private SessionEffect() { }   // closed: an effect is one of those below

    /// <summary>Find out whether the connection is to be kept, and come back with <see cref="PeerSession.Admitted"/>. Frames have to wait until then.</summary>
    /// <param name="Instance">Which node it is; null for an original, which does not say.</param>
    public sealed record Admit(NodeInstance? Instance) : SessionEffect;

    /// <summary>Come back with the timer after that time; what the same timer was armed for before is void.</summary>
    public sealed record ArmTimer(SessionTimer Timer, TimeSpan After) : SessionEffect;

    /// <summary>Ask the relay for a topic that is not here, and come back with <see cref="PeerSession.RelayDone"/>.</summary>
    public sealed record AskRelay(string Topic) : SessionEffect;

    /// <summary>Close the connection when what was sent before has left.</summary>
    /// <param name="Why">Why.</param>
    /// <param name="IsFault">Whether the peer did something wrong.</param>
    public sealed record Close(Reject Why, bool IsFault) : SessionEffect;

    /// <summary>The peer does not share a topic that it was asked for.</summary>
    /// <param name="Topic">The topic.</param>
    /// <param name="IsAll">Whether it is the first time that it has declined everything.</param>
    public sealed record Declined(string Topic, bool IsAll) : SessionEffect;

    /// <summary>A frame of the peer was of no use: to be counted.</summary>
    public sealed record Dropped(string Reason) : SessionEffect;

    /// <summary>The session has got that far.</summary>
    public sealed record Entered(SessionPhase Phase) : SessionEffect;

    /// <summary>The peer has introduced somebody.</summary>
    public sealed record Introduced(Introduction Whom) : SessionEffect;

    /// <summary>Something that an operator may want to know of the peer.</summary>
    public sealed record Issue(string What) : SessionEffect;

    /// <summary>The peer takes part in the topic from now on.</summary>
    public sealed record Joined(string Topic) : SessionEffect;

    /// <summary>The peer takes part in the topic no more.</summary>
    public sealed record Left(string Topic) : SessionEffect;

    /// <summary>A ping was answered.</summary>
    public sealed record Measured(TimeSpan RoundTrip) : SessionEffect;

    /// <summary>A message of a topic in which the peer takes part.</summary>
    /// <param name="Topic">The topic.</param>
    /// <param name="Payload">The message, in the frame's memory.</param>
    /// <param name="FrameBytes">Length of the frame that brought it.</param>
    public sealed record Message(string Topic, ReadOnlyMemory<byte> Payload, int FrameBytes) : SessionEffect;

    /// <summary>The peer, a relay, has no room for the topic's object. Without a limit that is over: it has taken the object, or that is gone here.</summary>
    public sealed record NoRoom(string Topic, RelayLimit? Limit) : SessionEffect;

    /// <summary>Presence of an object in which the peer takes part.</summary>
    /// <param name="Frame">What it says, in the frame's memory.</param>
    /// <param name="FrameBytes">Length of the frame that brought it.</param>
    public sealed record Presence(PresenceFrame Frame, int FrameBytes) : SessionEffect;

    /// <summary>Send a frame.</summary>
    /// <param name="Frame">The frame, as it is.</param>
    /// <param name="MessageBytes">Length of the topic's message in it; 0 for what is no message of a topic.</param>
    /// <param name="From">What was given with the message.</param>
    public sealed record Send(ReadOnlyMemory<byte> Frame, int MessageBytes = 0, object? From = null) : SessionEffect;

    /// <summary>The peer has asked for an attachment, or for a topic that is not here and may be one.</summary>
    public sealed record Sought(ContentHash Id) : SessionEffect;
}

/// <summary>Phase of a session, by what it waits for.</summary>
internal enum SessionPhase
{
    Handshaking,
    Greeting,
    Admitting,
    Negotiating,
    Open,
    Closed,
}

/// <summary>Timer of a session.</summary>
internal enum SessionTimer
{
    /// <summary>The present phase has lasted too long.</summary>
    Deadline,
    /// <summary>Frames need not be kept back any more.</summary>
    Hold,
    /// <summary>Time for pings, and to ask for topics again.</summary>
    Check,
    /// <summary>A connection that looked open should have shown it by now.</summary>
    Probe,
}
