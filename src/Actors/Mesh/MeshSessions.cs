using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>The mesh's sessions, with indexes, so that work for one topic or one peer never visits all logged-in devices.</summary>
internal sealed class MeshSessions(LoginTopics logins, MeshSettings settings)
{
    private readonly Dictionary<PeerId, MeshSession> _all = [];
    private readonly HashSet<MeshSession> _peers = [];
    private readonly Dictionary<KeyId, List<MeshSession>> _withAttachments = [];
    private int _inboundCount;
    private long _lastNumber;

    /// <summary>The devices that may use the node's members-only relay. Null on any other node.</summary>
    public IReadOnlySet<KeyId>? Members { get; set; }

    public IEnumerable<MeshSession> All => _all.Values;

    /// <summary>The sessions without a login.</summary>
    public IEnumerable<MeshSession> Peers => _peers;

    public MeshSession this[PeerId id] => _all[id];

    public bool TryFind(PeerId id, [NotNullWhen(true)] out MeshSession? session) => _all.TryGetValue(id, out session);

    /// <summary>Returns the sessions that may sync a topic: those without a login, and the logged-in devices that have subscribed to it.</summary>
    public IEnumerable<MeshSession> Of(string topic) =>
        _peers.Concat(logins.SubscribersOf(topic).Select(actor => _all.GetValueOrDefault(new(actor.Path.Name))).OfType<MeshSession>());

    /// <summary>Returns a peer's open sessions that support attachments, oldest first.</summary>
    public IEnumerable<MeshSession> WithAttachments(KeyId key) => (_withAttachments.GetValueOrDefault(key) ?? []).Where(session => session.Info is not null);

    /// <summary>Returns the limit that keeps a further inbound connection out, or null if there is room.</summary>
    public int? ReachedLimit(bool isLogin)
    {
        // The default limit is meant for strangers. A limit that the app has chosen applies to its devices too.
        var (count, limit) = settings.SessionsMax != DefaultSessionsMax ? (_inboundCount, settings.SessionsMax)
            : isLogin ? (logins.SessionCount, DefaultLoginsMax)
            : (_inboundCount - logins.SessionCount, DefaultSessionsMax);
        return count >= limit ? limit : null;
    }

    /// <summary>If a members-only relay's places are taken, returns the oldest inbound session that is no member's, and marks it as evicted.</summary>
    public MeshSession? TakeOldestStranger(int places)
    {
        if (Members is not { } members || _inboundCount < places) return null;
        var inbound = _peers.Where(session => session is { IsInbound: true, IsEvicted: false });
        var oldest = inbound.Where(session => session.Info is not { } peer || !members.Contains(peer.KeyId)).MinBy(session => session.Number);
        oldest?.IsEvicted = true;
        return oldest;
    }

    public void Add(PeerId id, MeshSession session)
    {
        session.Number = ++_lastNumber;
        _all.Add(id, session);
        if (session.IsInbound) _inboundCount++;
        if (session.IsLogin) logins.SessionCount++;
        else _peers.Add(session);
    }

    /// <summary>Records that a session's peer has this key, and supports attachments.</summary>
    public void AddWithAttachments(MeshSession session, KeyId key)
    {
        session.AttachmentKey = key;
        if (!_withAttachments.TryGetValue(key, out var sessions)) _withAttachments.Add(key, sessions = []);
        sessions.Add(session);
    }

    public bool Remove(PeerId id)
    {
        if (!_all.Remove(id, out var session)) return false;
        if (session.IsInbound) _inboundCount--;
        if (session.IsLogin) logins.SessionCount--;
        else _peers.Remove(session);
        if (session.AttachmentKey is not { } key) return true;
        _withAttachments[key].Remove(session);
        if (_withAttachments[key].Count == 0) _withAttachments.Remove(key);
        return true;
    }

    private const int DefaultLoginsMax = 20_000;
    private static readonly int DefaultSessionsMax = new MeshSettings().SessionsMax;
}

/// <summary>The mesh's record of one session.</summary>
internal sealed class MeshSession(IActorRef actor, bool isInbound, bool isLogin)
{
    public IActorRef Actor => actor;

    public bool IsInbound => isInbound;

    public bool IsLogin => isLogin;

    /// <summary>The session's position in the order of their starts.</summary>
    public long Number { get; set; }

    public bool IsEvicted { get; set; }

    /// <summary>The peer's details. Null before the handshake, and after the mesh has closed the session.</summary>
    public MeshProtocol.PeerInfo? Info { get; set; }

    /// <summary>The peer's key, if the peer supports attachments.</summary>
    public KeyId? AttachmentKey { get; set; }

    public Dictionary<ContentHash, MeshProtocol.RefusedObject> RefusedObjects { get; } = [];
}
