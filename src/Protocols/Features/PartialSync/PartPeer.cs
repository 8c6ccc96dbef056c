namespace Hhs.Protocols;

/// <summary>The state that a partial copy tracks for one peer that supports partial sync.</summary>
internal sealed class PartPeer(PeerId id, KeyId? keyId)
{
    public PeerId Id { get; } = id;

    /// <summary>The key id that the peer proved in the handshake.</summary>
    public KeyId? KeyId { get; } = keyId;

    /// <summary>The time at which this node started to sync with the peer. Only a limited number of peers sync at once.</summary>
    public TimeSpan JoinedAt { get; init; }

    /// <summary>The time at which this node last sent the peer its heads and subscribed to the peer's snapshots.</summary>
    public TimeSpan SubscribedAt { get; set; }

    /// <summary>Whether the peer has only a partial copy too. Such a peer may send new entries, but serves no requests.</summary>
    public bool IsPart { get; set; }

    /// <summary>The peer's latest signed snapshot, or null if it has sent none.</summary>
    public SignedSnapshot? Claim { get; private set; }

    /// <summary>The Merkle root of the peer's latest snapshot.</summary>
    public ContentHash ClaimRoot { get; private set; }

    /// <summary>The Merkle roots of the peer's recent snapshots that can still be requested from the peer.</summary>
    public List<ContentHash> States { get; } = [];

    /// <summary>The latest frontier that the peer announced.</summary>
    public Position Announced { get; set; } = Position.Empty;

    /// <summary>Whether an announcement was dropped unread, and the peer has sent neither a frontier nor a snapshot since.</summary>
    public bool HasUnreadAnnouncement { get; set; }

    public int PenaltyPoints { get; set; }

    public int Failures { get; set; }

    /// <summary>Limits the useless work that this peer can cause, such as parsing entries that this node already has.</summary>
    public WastedWorkBudget WastedWork { get; init; } = new();

    /// <summary>The end of the back-off. The peer receives no request before this time.</summary>
    public TimeSpan NotBefore { get; set; }

    /// <summary>The number of bytes that were queued since the peer became active, and that the connection has not sent yet.</summary>
    public int InFlight { get; set; }

    /// <summary>The frontier that was last sent to the peer, or null if none was sent.</summary>
    public Position? SentFrontier { get; set; }

    /// <summary>The entries that have already been sent to the peer.</summary>
    public HashSet<ContentHash> SentEntries { get; } = [];

    /// <summary>
    /// The time of the next retry. A retry resends the local entries that no snapshot includes yet.
    /// It also subscribes again if the peer has sent no usable snapshot, or if its last announcement was dropped unread.
    /// </summary>
    public TimeSpan RetryAt { get; set; }

    public TimeSpan RetryDelay { get; set; }

    public void SetClaim(SignedSnapshot claim)
    {
        (Claim, ClaimRoot, HasUnreadAnnouncement) = (claim, claim.Head.Root, false);
        States.Remove(ClaimRoot);
        States.Add(ClaimRoot);
        if (States.Count > StatesMax) States.RemoveAt(0);
    }

    private const int StatesMax = 16;
}
