using Hhs.Model.Dag;

namespace Hhs.Protocols.Session;

/// <summary>State of a visit: one peer is asked for one quiet topic, until its caller has what it came for.</summary>
internal sealed record Visit
{
    /// <summary>The peer's answer.</summary>
    public VisitAnswer Answer { get; init; }

    /// <summary>The frontier that the peer has told last; null before the first.</summary>
    public Position? Told { get; init; }

    /// <summary>Bytes of the messages to the peer.</summary>
    public long SentBytes { get; init; }
}

/// <summary>Answer of a peer that was asked for a quiet topic.</summary>
internal enum VisitAnswer
{
    None,
    Accepted,
    Rejected,
    NoRoom,
}

/// <summary>Purpose of a visit.</summary>
internal enum VisitKind
{
    /// <summary>Both sides take part, and sync.</summary>
    Transfer,

    /// <summary>Only the peer takes part, so that a relay counts a use. The topic need not be open here.</summary>
    Reminder,
}
