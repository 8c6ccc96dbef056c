namespace Hhs.Protocols;

/// <summary>
/// The state of a visit: a temporary request from this node to one peer to sync one attachment. The code that starts a visit must also end it.
/// </summary>
internal sealed record Visit
{
    /// <summary>The peer's response to this node's request to sync the attachment.</summary>
    public VisitAnswer Answer { get; init; }

    /// <summary>The last frontier that the peer has announced, or null if it has announced none.</summary>
    public Position? Told { get; init; }

    /// <summary>The total size in bytes of the messages sent to the peer for this attachment.</summary>
    public long SentBytes { get; init; }
}

/// <summary>A peer's response to a request to sync an attachment.</summary>
internal enum VisitAnswer
{
    None,
    Accepted,
    Rejected,
    NoRoom,
    NotAdmitted,
}

/// <summary>The reason why this node contacts a peer about an attachment.</summary>
internal enum VisitKind
{
    /// <summary>Transfer the attachment: both sides open it and sync it.</summary>
    Transfer,

    /// <summary>
    /// Only tell a relay that the attachment is still in use. The relay opens the attachment and records the use, but this node need not open it.
    /// </summary>
    Reminder,
}
