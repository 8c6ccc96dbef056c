using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Sealed;

namespace Hhs.Protocols.Presence;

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

    /// <summary>The local time at which the state had age zero.</summary>
    public TimeSpan PublishedAt { get; set; }

    /// <summary>The link whose memory share holds this state. Null while a local speaker owns the session.</summary>
    public RoomMembership? Holder { get; set; }

    /// <summary>The local speaker that owns the session, or null for any other session.</summary>
    public Speaker? Speaker { get; set; }

    /// <summary>The link that delivered the last change. The change is not sent back to that link.</summary>
    public RoomMembership? LastSender { get; set; }

    /// <summary>The sequence number of the state's last change, counted per room.</summary>
    public long ChangeNumber { get; set; }

    /// <summary>The state's node in the room's change list. The node is not in the list while the state must not be sent.</summary>
    public LinkedListNode<KnownState> ChangeNode { get; }

    /// <summary>The state's node in the list of states received from one link.</summary>
    public LinkedListNode<KnownState> ShareNode { get; }

    public int Cost => Value.Length + PresenceLimits.StateCost;

    public bool HasExpired(TimeSpan now) => now - PublishedAt >= PresenceLimits.ExpiryAge;

    public bool IsPresent(TimeSpan now) => Value.Length > 0 && !HasExpired(now);

    public void Set(long when, byte[] value, TimeSpan publishedAt) => (When, Value, PublishedAt, _isDecoded) = (when, value, publishedAt, false);

    public PresenceState ToSend(TimeSpan now) => new(Session, When, (byte)(now - PublishedAt).TotalSeconds, Value);

    /// <summary>
    /// Returns the session as watchers see it, or null if it is absent or unreadable. The value is decoded lazily, so only watching nodes decode it.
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
