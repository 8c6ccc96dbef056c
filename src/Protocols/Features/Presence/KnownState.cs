using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Sealed;

namespace Hhs.Protocols.Presence;

/// <summary>The latest known presence state of one session in an object.</summary>
internal sealed class KnownState
{
    private Present? _read;
    private bool _isRead;

    public KnownState(PresenceSession session) => (Session, InRoom, InShare) = (session, new(this), new(this));

    public PresenceSession Session { get; }

    public long When { get; private set; }

    /// <summary>The encoded value. Empty means that the session has left.</summary>
    public byte[] Value { get; private set; } = [];

    /// <summary>The local time at which the state had age zero.</summary>
    public TimeSpan SaidAt { get; set; }

    /// <summary>The link whose memory share holds this state. Null while a local speaker owns the session.</summary>
    public Seat? From { get; set; }

    /// <summary>The local speaker that owns the session, or null for any other session.</summary>
    public Speaker? Speaker { get; set; }

    /// <summary>The link that delivered the last change. The change is not sent back to that link.</summary>
    public Seat? Teller { get; set; }

    /// <summary>The sequence number of the state's last change, counted per room.</summary>
    public long Change { get; set; }

    /// <summary>The state's node in the room's change list. The node is not in the list while the state must not be sent.</summary>
    public LinkedListNode<KnownState> InRoom { get; }

    /// <summary>The state's node in the list of states received from one link.</summary>
    public LinkedListNode<KnownState> InShare { get; }

    public int Cost => Value.Length + PresenceLimits.StateCost;

    public bool HasEnded(TimeSpan now) => now - SaidAt >= PresenceLimits.EndAge;

    public bool IsThere(TimeSpan now) => Value.Length > 0 && !HasEnded(now);

    public void Set(long when, byte[] value, TimeSpan saidAt) => (When, Value, SaidAt, _isRead) = (when, value, saidAt, false);

    public PresenceState ToSend(TimeSpan now) => new(Session, When, (byte)(now - SaidAt).TotalSeconds, Value);

    /// <summary>
    /// Returns the session as watchers see it, or null if it is absent or unreadable. The value is decoded lazily, so only watching nodes decode it.
    /// </summary>
    public Present? Shown(ContentHash id, PresenceKeys? keys, TimeSpan now)
    {
        if (Speaker is not null) return Speaker.Shown;
        if (!IsThere(now)) return null;
        if (_isRead) return _read;
        _isRead = true;
        byte[]? json = keys is null ? Value : keys.Open(id, PresenceFrame.NameOf(Session, When), Value);
        if (json is null || !LiteralReader.TryRead(json, PresenceLimits.JsonBytesMax, out var said, out _) || said is not Literal.Map map) return _read = null;
        return map.Equals(_read?.Value) ? _read : _read = new(Session, null, map);
    }

    /// <summary>Invalidates the cached decoded value, because the encryption keys have changed.</summary>
    public void ReadAgain() => _isRead = false;
}
