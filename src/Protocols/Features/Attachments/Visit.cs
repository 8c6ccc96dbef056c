using Hhs.Model.Dag;

namespace Hhs.Protocols.Session;

/// <summary>The state of a visit, during which this node requests one attachment's topic from one peer. The caller ends the visit when it is done.</summary>
internal sealed record Visit
{
    /// <summary>The peer's response to the request.</summary>
    public VisitAnswer Answer { get; init; }

    /// <summary>The last frontier that the peer has announced, or null if it has announced none.</summary>
    public Position? Told { get; init; }

    /// <summary>The total size in bytes of the messages to the peer on this topic.</summary>
    public long SentBytes { get; init; }
}

/// <summary>A peer's response to the request for an attachment's topic.</summary>
internal enum VisitAnswer
{
    None,
    Accepted,
    Rejected,
    NoRoom,
}

/// <summary>The purpose of a visit.</summary>
internal enum VisitKind
{
    /// <summary>Both sides join the topic, and sync the attachment.</summary>
    Transfer,

    /// <summary>Only the peer joins the topic, so that a relay records the attachment as still in use. The topic need not be open on this node.</summary>
    Reminder,
}
