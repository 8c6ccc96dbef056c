namespace Hhs.Protocols;

/// <summary>The latest known presence state of one session in an object.</summary>
internal sealed class KnownState
{
    private PresentSession? _decoded;
    private bool _isDecoded;

    public KnownState(PresenceSession session) => (Session, ChangeNode, ShareNode) = (session, new(this), new(this));

    public PresenceSession Session { get; }

    public long When { get; private set; }

    /// <summary>The encoded value. Empty means that the session has left.</summary>
    public byte[] Value { get; private set; } = [];

    /// <summary>The local time at which the state counts as published. The state's age is measured from this time.</summary>
    public TimeSpan PublishedAt { get; set; }

    /// <summary>The connection whose memory quota this presence state counts against. Null while the state's session belongs to a local publisher.</summary>
    public RoomMembership? Holder { get; set; }

    /// <summary>The local publisher that owns this presence session, or null if the session has none.</summary>
    public Speaker? Speaker { get; set; }

    /// <summary>The connection that delivered the last change of this state. The change is not sent back over that connection.</summary>
    public RoomMembership? LastSender { get; set; }

    /// <summary>The sequence number of this state's last change. The presence states of one object share one sequence.</summary>
    public long ChangeNumber { get; set; }

    /// <summary>
    /// This state's node in the object's linked list of states to send, which is ordered by last change.
    /// The node is unlinked while the state must not be sent.
    /// </summary>
    public LinkedListNode<KnownState> ChangeNode { get; }

    /// <summary>This state's node in the linked list of the states that one connection delivered.</summary>
    public LinkedListNode<KnownState> ShareNode { get; }

    public int Cost => Value.Length + PresenceLimits.StateCost;

    public bool HasExpired(TimeSpan now) => now - PublishedAt >= PresenceLimits.ExpiryAge;

    public bool IsPresent(TimeSpan now) => Value.Length > 0 && !HasExpired(now);

    public void Set(long when, byte[] value, TimeSpan publishedAt) => (When, Value, PublishedAt, _isDecoded) = (when, value, publishedAt, false);

    public PresenceState ToSend(TimeSpan now) => new(Session, When, (byte)(now - PublishedAt).TotalSeconds, Value);

    /// <summary>
    /// Returns the session and its decoded value for presence subscribers.
    /// Returns null if the session has left or expired, or its value is unreadable.
    /// The value is decoded only here, so a node without subscribers never decodes it.
    /// </summary>
    public PresentSession? ToPresent(ContentHash id, PresenceKeys? keys, TimeSpan now)
    {
        if (Speaker is not null) return Speaker.LocalView;
        if (!IsPresent(now)) return null;
        if (_isDecoded) return _decoded;
        _isDecoded = true;
        byte[]? json = keys is null ? Value : keys.Open(id, PresenceFrame.NameOf(Session, When), Value);
        if (json is null || !LiteralReader.TryRead(json, PresenceLimits.JsonBytesMax, out var literal, out _) || literal is not Literal.Map map)
            return _decoded = null;
        return map.Equals(_decoded?.Value) ? _decoded : _decoded = new(Session, null, map);
    }

    /// <summary>Invalidates the cached decoded value, because the encryption keys have changed.</summary>
    public void InvalidateDecoded() => _isDecoded = false;
}
