using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Discovery;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Peer exchange. Introduces peers that sync the same objects to each other, and dials the peers that were introduced to this node.</summary>
/// <remarks>The <see cref="Introducer"/> makes the decisions. Source: docs/protocol/peer-exchange.md.</remarks>
internal sealed class PeerExchangeActor : HandlerActor, IWithTimers
{
    private readonly PeerExchangeSetup _setup;
    private readonly Introducer _introducer;
    private readonly Dictionary<PeerId, IActorRef> _sessions = [];
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly NetworkMonitor _networkMonitor;
    private readonly PendingIntroductions _pendingIntroductions = new();
    private IActorRef _localDiscovery = ActorRefs.Nobody;
    private Listening _listening = new([], []);
    private IReadOnlyList<AddressRange> _networks = [];
    private string _networkFingerprint = "";
    private TimeSpan _nextPollAt = TimeSpan.MaxValue;
    private bool _isSaving;

    public static Props Props(PeerExchangeSetup setup) => Akka.Actor.Props.Create(() => new PeerExchangeActor(setup)).OnStoreThreads(setup.Journal);

    public PeerExchangeActor(PeerExchangeSetup setup)
    {
        ActorNote.Begin(Context, "introduces members of the same objects to one another");
        (_setup, _introducer) = (setup, new(setup.Self, setup.PeersWanted));
        _networkMonitor = new(Self);
        foreach (var member in setup.Members.All()) _introducer.Restore(member, Today);
        ReceiveNews<DiscoveryProtocol.Carried>(carried => _introducer.SetObjects(carried.Topics, Now));
        ReceiveNews<MeshProtocol.TopicJoined>(OnJoined);
        ReceiveNews<MeshProtocol.TopicLeft>(OnLeft);
        ReceiveNews<MeshProtocol.Introduced>(introduced =>
        {
            _introducer.Receive(introduced.Peer, introduced.Whom, Now, Today);
            _pendingIntroductions.Done(introduced.Peer);
        });
        ReceiveNews<WaitForIntroductions>(_ => _pendingIntroductions.Await(Sender, Now));
        ReceiveNews<LocalDiscoveryStarted>(lan =>
        {
            (_localDiscovery, _introducer.UsesLocalDiscovery) = (lan.LocalDiscovery, true);
            NotifyLocalDiscovery(_introducer.Keys);
        });
        ReceiveNews<Listening>(listening =>
        {
            _listening = listening;
            RefreshNetworks();
        });
        ReceiveNews<NetworkMonitor.Changed>(_ => RefreshNetworks());
        ReceiveNews<Forget>(forget => _introducer.Forget(forget.Id));
        ReceiveNews<IntroductionAudience>(SendIntroductions);
        ReceiveNews<PeersSaved>(_ => _isSaving = false);
        Receive<Poll>(_ => OnPoll());
    }

    /// <summary>Reports the node's listening addresses and its addresses at blind relays.</summary>
    internal sealed record Listening(IReadOnlyList<Uri> Addresses, IReadOnlyList<PeerAddress> RelayedAddresses);

    /// <summary>Reports that local discovery has started, and names its actor.</summary>
    internal sealed record LocalDiscoveryStarted(IActorRef LocalDiscovery);

    /// <summary>
    /// Waits until each dialled peer has sent its first introduction (the key and addresses of a peer to connect to), or has timed out.
    /// The reply is <see cref="Status.Success"/>.
    /// </summary>
    internal sealed record WaitForIntroductions;

    /// <summary>Forgets the peers of an object that this node has dropped.</summary>
    internal sealed record Forget(ContentHash Id);

    private sealed record Poll
    {
        public static readonly Poll Instance = new();
    }

    /// <summary>
    /// Says which peers may be introduced to <paramref name="Peer"/>, for each object.
    /// A private object maps to the keys of its members, because only members may learn of each other.
    /// Any other object maps to null, which means no restriction.
    /// </summary>
    private sealed record IntroductionAudience(PeerId Peer, IReadOnlyDictionary<ContentHash, IReadOnlySet<KeyId>?> Members);

    private sealed record PeersSaved;

    public ITimerScheduler Timers { get; set; } = null!;

    private int Today => (int)(_setup.Clock.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalDays;

    protected override void PostStop()
    {
        _networkMonitor.Dispose();
        _introducer.SetDay(Today);
        try
        {
            SavePeers(TakeChanged());
        }
        catch (JournalException failure)
        {
            _log.Warning("The list of recent peers could not be saved: {0}", failure.Message);
        }
    }

    // Registers a handler that also schedules a poll, because the message may make it necessary to introduce, dial or save peers.
    // The poll is slightly delayed, so that it handles a whole burst of messages.
    private void ReceiveNews<T>(Action<T> handler) => Receive<T>(message =>
    {
        _introducer.SetDay(Today);
        handler(message);
        SchedulePoll(Now + BatchDelay);
    });

    private void SchedulePoll(TimeSpan at)
    {
        if (at >= _nextPollAt) return;
        _nextPollAt = at;
        Timers.StartSingleTimer(nameof(Poll), Poll.Instance, at - Now > BatchDelay ? at - Now : BatchDelay);
    }

    private void OnPoll()
    {
        _nextPollAt = TimeSpan.MaxValue;
        foreach (var (id, candidate, isForDirect) in _introducer.Dial(_networks, Now))
            _setup.Mesh.Tell(new MeshProtocol.Connect(id, candidate, Fresh: isForDirect) { IsQuiet = true });
        foreach (var peer in _introducer.PeersDueForSend(Now))
            if (_introducer.ChangesFor(peer, Now, Today) is { Count: > 0 } pending) FindAudienceAsync(peer, pending, Context.System).PipeTo(Self);
        if (!_isSaving && _introducer.Changed.Count > 0)
        {
            _isSaving = true;
            NotifyLocalDiscovery(_introducer.Changed);
            var changed = TakeChanged();
            // A failed save of the known peers is not retried. They can be learned again when they next connect.
            StoreThreads.RunAsync(Context.System, () => SavePeers(changed)).PipeTo(Self, failure: _ => new PeersSaved());
        }
        if (_introducer.NextAt is { } next) SchedulePoll(next);
        if (_pendingIntroductions.Poll(Now) is { } until) SchedulePoll(until);
    }

    private void NotifyLocalDiscovery(IEnumerable<KeyId> keys)
    {
        if (_localDiscovery.IsNobody()) return;
        foreach (var key in keys) _localDiscovery.Tell(new LocalDiscoveryActor.Introduced(key, [.. _introducer.Find(key)?.Objects ?? []]));
    }

    private void OnJoined(MeshProtocol.TopicJoined joined)
    {
        if (!ContentHash.TryParse(joined.Topic, out var id)) return;
        _introducer.Joined(joined.Peer, joined.KeyId, id, joined.Dialled, joined.IsThroughDoor, Now, Today, joined.TakesIntroductions);
        if (!_introducer.Has(joined.Peer)) return;
        // Decide whether to wait for this peer to introduce other peers.
        // A peer at a loopback address is not awaited, because peers that exist only on this machine have no addresses to share.
        bool mayIntroduce = joined is { TakesIntroductions: true, Dialled: { } at } && !new Uri(at).IsLoopback;
        if (mayIntroduce && !_sessions.ContainsKey(joined.Peer)) _pendingIntroductions.Expect(joined.Peer, Now);
        _sessions[joined.Peer] = Sender;
    }

    private void OnLeft(MeshProtocol.TopicLeft left)
    {
        if (ContentHash.TryParse(left.Topic, out var id)) _introducer.Left(left.Peer, id, Now);
        if (left.IsQuiet) _introducer.Forget(id);
        if (_introducer.Has(left.Peer)) return;
        _sessions.Remove(left.Peer);
        _pendingIntroductions.Done(left.Peer);
    }

    private void RefreshNetworks()
    {
        _networks = LocalAddresses.Networks();
        var addresses = ExchangeAddresses.Addresses(_setup.Announce, _listening.Addresses, _listening.RelayedAddresses, _networks);
        string fingerprint = string.Join(' ', _networks.Select(network => Convert.ToHexString(network.Address.Span)).Concat(addresses));
        if (fingerprint == _networkFingerprint) return;
        _networkFingerprint = fingerprint;
        _introducer.SetOwnAddresses(addresses, Now);
    }

    // Determines, for each object, which peers may be introduced to `peer`.
    // For a private object, only members are introduced, and only to other members.
    // Its member list comes from the object's actor, so this may reactivate a passivated object.
    private async Task<IntroductionAudience> FindAudienceAsync(PeerId peer, IReadOnlyList<(ContentHash Object, bool HasOthers)> pending, ActorSystem system)
    {
        var members = new Dictionary<ContentHash, IReadOnlySet<KeyId>?>();
        var isPrivate = await StoreThreads.RunAsync(system, () => pending.Where(one => _setup.Journal.Contains(one.Object, one.Object))
            .ToDictionary(one => one.Object, one => PrivateObjects.HasMembers(_setup.Journal, one.Object))).ConfigureAwait(false);
        foreach (var (id, _) in isPrivate.Where(one => !one.Value)) members.Add(id, null);
        int asked = 0;
        foreach (var (id, hasOthers) in pending.Where(one => isPrivate.GetValueOrDefault(one.Object)))
        {
            // Fetching a member list can reactivate the object, so fetch as few as possible.
            // Introducing other peers of the object always needs its list.
            // Introducing this node itself needs only one shared object, so the first object is enough for that.
            bool needsMembers = _setup.IsMember && (hasOthers || members.Count == 0);
            if (needsMembers && ++asked > PrivateObjectsMax) break;
            members.Add(id, needsMembers ? await MembersOfAsync(id).ConfigureAwait(false) : NoMembers);
        }
        return new(peer, members);
    }

    private async Task<IReadOnlySet<KeyId>> MembersOfAsync(ContentHash id)
    {
        try
        {
            var request = new ObjectsProtocol.ToObject(id, new ObjectProtocol.Ask(new MemberMessages.GetMembers()));
            var reply = await _setup.Objects.Ask<object>(request, ReplyTimeout).ConfigureAwait(false) as ObjectProtocol.Answered;
            return reply?.Value is MemberList list ? list.Keys() : NoMembers;
        }
        catch (AskTimeoutException)
        {
            return NoMembers;   // Treat a timeout as an empty member list. The list is requested again when there is next a peer to introduce.
        }
    }

    private void SendIntroductions(IntroductionAudience audience)
    {
        if (!_sessions.TryGetValue(audience.Peer, out var session)) return;
        var introductions = _introducer.BuildIntroductions(audience.Peer, audience.Members.Keys, (id, key) =>
            audience.Members[id]?.Contains(key) != false, Today);
        foreach (var introduction in introductions) session.Tell(new MeshProtocol.Introduce(introduction));
    }

    private List<(KeyId Key, byte[]? Known)> TakeChanged()
    {
        var changed = _introducer.Changed.Select(key => (key, Serialize(_introducer.Find(key)))).ToList();
        _introducer.Changed.Clear();
        return changed;

        byte[]? Serialize(KnownMember? member) => member?.CanBeFound(_setup.Self) == true ? member.Write() : null;
    }

    private PeersSaved SavePeers(List<(KeyId Key, byte[]? Known)> changed)
    {
        foreach (var (key, known) in changed) _setup.Members.Put(key, known);
        return new();
    }

    private static readonly IReadOnlySet<KeyId> NoMembers = new HashSet<KeyId>();
    private static readonly TimeSpan BatchDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(10);
    // The maximum number of private objects that are asked for their members each time introductions are prepared for a peer.
    // Each request may reactivate an object.
    private const int PrivateObjectsMax = 32;
}

/// <summary>Dependencies and settings of a <see cref="PeerExchangeActor"/>.</summary>
/// <param name="Self">This node's key id.</param>
/// <param name="Announce">The configured addresses at which peers can dial this node. May be empty.</param>
/// <param name="IsMember">
/// True if this node holds private objects as a member. False on a relay, which hosts them for others and introduces no peers for them.
/// </param>
/// <param name="PeersWanted">The number of connected peers at which no further peer is dialled for an object.</param>
/// <param name="Clock">The wall clock, by which known peers expire.</param>
/// <param name="Journal">The store, which shows whether an object is private.</param>
/// <param name="Mesh">The mesh, which dials the introduced peers.</param>
/// <param name="Objects">The object registry, which is asked for the members of a private object.</param>
internal sealed record PeerExchangeSetup(
    KeyId Self, IReadOnlyList<Uri> Announce, bool IsMember, int PeersWanted, TimeProvider Clock, IJournal Journal, IActorRef Mesh, IActorRef Objects)
{
    /// <summary>The stored list of known peers.</summary>
    public StoredPeers Members { get; } = new(Journal);
}
