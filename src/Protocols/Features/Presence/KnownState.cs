using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Sealed;

namespace Hhs.Protocols.Presence;

/// <summary>The state that counts of one session of an object.</summary>
internal sealed class KnownState
{
    private Present? _read;
    private bool _isRead;

    public KnownState(PresenceSession session) => (Session, InRoom, InShare) = (session, new(this), new(this));

    public PresenceSession Session { get; }

    public long When { get; private set; }

    /// <summary>Empty for "gone".</summary>
    public byte[] Value { get; private set; } = [];

    /// <summary>When its age was 0, by the clock here.</summary>
    public TimeSpan SaidAt { get; set; }

    /// <summary>The link that brought it; null while a speaker of this node has the session.</summary>
    public Seat? From { get; set; }

    /// <summary>The speaker of this node that has the session.</summary>
    public Speaker? Speaker { get; set; }

    /// <summary>The link that told of its last change, and is not sent that.</summary>
    public Seat? Teller { get; set; }

    /// <summary>Number of its last change, among those of the room.</summary>
    public long Change { get; set; }

    /// <summary>Its place among the room's changes. It has none while it is not to be sent.</summary>
    public LinkedListNode<KnownState> InRoom { get; }

    /// <summary>Its place among all that one link has brought.</summary>
    public LinkedListNode<KnownState> InShare { get; }

    public int Cost => Value.Length + PresenceLimits.StateCost;

    public bool HasEnded(TimeSpan now) => now - SaidAt >= PresenceLimits.EndAge;

    public bool IsThere(TimeSpan now) => Value.Length > 0 && !HasEnded(now);

    public void Set(long when, byte[] value, TimeSpan saidAt) => (When, Value, SaidAt, _isRead) = (when, value, saidAt, false);

    public PresenceState ToSend(TimeSpan now) => new(Session, When, (byte)(now - SaidAt).TotalSeconds, Value);

    /// <summary>The session as it is shown; null if it is not. Only a node that watches reads values.</summary>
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

    /// <summary>The keys have changed.</summary>
    public void ReadAgain() => _isRead = false;
}
