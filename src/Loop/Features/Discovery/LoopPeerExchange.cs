using Hhs.Peer.Sessions;
using Hhs.Protocols;
using Hhs.Protocols.Swarm;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Runs peer exchange on the event loop: introduces peers of the same object to each other, and dials the peers that others introduce.</summary>
/// <remarks>The <see cref="Introducer"/> makes the decisions. Source: docs/protocol/peer-exchange.md.</remarks>
internal sealed class LoopPeerExchange : ConnectionFeature
{
    private readonly Connections _connections;
    private readonly OpenObjects _objects;
    private readonly TimeProvider _clock;
    private readonly StoredPeers _stored;
    private readonly Introducer _introducer;
    private readonly Dictionary<PeerId, SessionDriver> _sessions = [];
    private IReadOnlyList<string> _ownAddresses = [];
    private IDisposable? _updateTimer;
    private TimeSpan _nextUpdateAt = TimeSpan.MaxValue;

    /// <summary>Restores the known peers from the store, and schedules the first update.</summary>
    /// <param name="connections">The connections, which dial the introduced peers.</param>
    /// <param name="clock">The wall clock, by which known peers expire.</param>
    public LoopPeerExchange(Connections connections, TimeProvider clock)
    {
        (_connections, _objects, _clock) = (connections, connections.Objects, clock);
        _stored = new(_objects.Journal);
        _introducer = new(_objects.Identity.KeyId, SwarmSettings.Default.TargetPeers);
        foreach (var member in _stored.All()) _introducer.Restore(member, Today);
        ScheduleUpdate();
    }

    public override bool TakesIntroductions => true;

    private TimeSpan Now => _objects.Loop.Now;

    private int Today => (int)(_clock.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalDays;

    /// <summary>Sets the addresses at which other peers can reach this peer.</summary>
    public void SetOwnAddresses(IEnumerable<string> addresses)
    {
        string[] own = [.. addresses.Where(ReportedAddress.MayBeShared)];
        if (own.SequenceEqual(_ownAddresses)) return;
        _ownAddresses = own;
        _introducer.SetOwnAddresses(own, Now);
        ScheduleUpdate();
    }

    /// <summary>Tries the known peers again. Call it when the network may be available again.</summary>
    public override void DialNow()
    {
        _introducer.SetOwnAddresses(_ownAddresses, Now);
        ScheduleUpdate();
    }

    public override void OnObjectChanged(ContentHash id)
    {
        if (!_objects.Has(id)) _introducer.Forget(id);
        ScheduleUpdate();
    }

    public override void OnJoined(SessionDriver session, ContentHash id)
    {
        if (!TakesPart(session)) return;
        _introducer.Joined(session.Peer, session.Remote!.KeyId, id, session.Origin.Address, session.Origin.IsRelayed, Now, Today);
        if (_introducer.Has(session.Peer)) _sessions[session.Peer] = session;
        ScheduleUpdate();
    }

    public override void OnLeft(SessionDriver session, ContentHash id)
    {
        if (!TakesPart(session)) return;
        _introducer.Left(session.Peer, id, Now);
        if (!_introducer.Has(session.Peer)) _sessions.Remove(session.Peer);
        ScheduleUpdate();
    }

    public override void OnEffect(SessionDriver session, SessionEffect effect)
    {
        if (effect is not SessionEffect.Introduced(var introduction)) return;
        _introducer.Receive(session.Peer, introduction, Now, Today);
        ScheduleUpdate();
    }

    // A login server takes no part in peer exchange.
    private static bool TakesPart(SessionDriver session) => session.RemoteRole == PeerRole.Mesh;

    private void Dial(MemberDial dial) => _connections.DialFor(dial.Object, new(dial.Candidate.KeyId, new(dial.Candidate.Address)), isFresh: dial.IsForDirect);

    // Schedules an update after a short delay, so that a burst of events causes only one update.
    private void ScheduleUpdate() => ScheduleUpdateAt(Now + BatchDelay);

    private void ScheduleUpdateAt(TimeSpan at)
    {
        if (at >= _nextUpdateAt) return;
        _updateTimer?.Dispose();
        _nextUpdateAt = at;
        _updateTimer = _objects.Loop.Schedule(at - Now > BatchDelay ? at - Now : BatchDelay, Update);
    }

    private void Update()
    {
        _nextUpdateAt = TimeSpan.MaxValue;
        var localIds = _objects.Journal.ReplicatedObjects().Select(stored => stored.ObjectId).Concat(_objects.Open.Select(open => open.Id));
        _introducer.SetObjects(localIds.Where(id => !_objects.IsQuiet(id)), Now);
        // Pass an empty list of local networks, because a web page cannot find out which networks it is in.
        // As a result, private IP addresses are never dialled.
        foreach (var dial in _introducer.Dial([], Now)) Dial(dial);
        foreach (var peer in _introducer.PeersDueForSend(Now))
        {
            var updates = _introducer.ChangesFor(peer, Now, Today);
            if (updates.Count > 0) _ = SendIntroductionsAsync(peer, updates);
        }
        if (_introducer.NextAt is { } next) ScheduleUpdateAt(next);
        foreach (var key in _introducer.Changed) _stored.Put(key, _introducer.Find(key) is { HasAddress: true } member ? member.Write() : null);
        _introducer.Changed.Clear();
    }

    // Tells a connected peer about other peers that sync the same objects.
    // For an encrypted object, both the receiver and the introduced peers must be members of that object.
    private async Task SendIntroductionsAsync(PeerId peer, IReadOnlyList<(ContentHash Object, bool HasOthers)> updates)
    {
        var members = new Dictionary<ContentHash, IReadOnlySet<KeyId>?>();
        foreach (var (id, _) in updates.Where(update => _objects.Journal.Contains(update.Object, update.Object)))
            members.Add(id, PrivateObjects.HasMembers(_objects.Journal, id) ? await MembersOfAsync(id).ConfigureAwait(false) : null);
        _objects.Loop.Post(() =>
        {
            if (!_sessions.TryGetValue(peer, out var session)) return;
            foreach (var introduction in _introducer.BuildIntroductions(peer, members.Keys, (id, key) => members[id]?.Contains(key) != false, Today))
                session.Introduce(introduction);
        });
    }

    // Each object has a work item of its own, because it may have to be loaded.
    private async Task<IReadOnlySet<KeyId>> MembersOfAsync(ContentHash id)
    {
        await _objects.Loop.YieldAsync().ConfigureAwait(false);
        return await _objects.Loop.GetAsync(() => MembersOf(id)).ConfigureAwait(false);
    }

    private HashSet<KeyId> MembersOf(ContentHash id)
    {
        if (_objects.Results.Find(id, MembersKind) is { } stored) return [.. stored.Select(key => KeyId.Parse(key))];
        return _objects.Find(id) is { } driver ? _objects.Recovery.Read(driver, ReadAndStoreMembers) : [];
    }

    private HashSet<KeyId> ReadAndStoreMembers(ObjectDriver driver)
    {
        if (driver.TryAnswerNow(new MemberMessages.GetMembers()) is not MemberList members) return [];
        if (!_objects.Loading.IsPinned(driver.Id)) _objects.Results.TryPut(driver, MembersKind, members.Keys().Select(key => $"{key}"));
        return [.. members.Keys()];
    }

    private const string MembersKind = "members";
    private static readonly TimeSpan BatchDelay = TimeSpan.FromMilliseconds(200);
}
