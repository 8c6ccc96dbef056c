using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Discovery;
using Hhs.Actors.Journal;
using Hhs.Actors.LocalDiscovery;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Actors.Telemetry;
using Hhs.Actors.Transport;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols;
using Hhs.Protocols.PeerExchange;

namespace Hhs.Actors.PeerExchange;

/// <summary>Peer exchange. Introduces peers that sync the same objects to each other, and dials the peers that were introduced to this node.</summary>
/// <remarks>The <see cref="Introducer"/> makes the decisions. Source: docs/protocol/peer-exchange.md.</remarks>
internal sealed class PeerExchangeActor : HandlerActor, IWithTimers
{
    private readonly PeerExchangeSetup _setup;
    private readonly Introducer _introducer;
    private readonly Dictionary<PeerId, IActorRef> _sessions = [];
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly NetworkWatch _watch;
    private readonly FirstWords _firstWords = new();
    private IActorRef _neighbours = ActorRefs.Nobody;
    private Listening _listening = new([], []);
    private IReadOnlyList<AddressRange> _networks = [];
    private string _place = "";
    private TimeSpan _lookAt = TimeSpan.MaxValue;
    private bool _isKeeping;

    public static Props Props(PeerExchangeSetup setup) => Akka.Actor.Props.Create(() => new PeerExchangeActor(setup));

    public PeerExchangeActor(PeerExchangeSetup setup)
    {
        ActorNote.Begin(Context, "introduces members of the same objects to one another");
        (_setup, _introducer) = (setup, new(setup.Self, setup.PeersWanted));
        _watch = new(Self);
        foreach (var member in setup.Members.All()) _introducer.Restore(member, Today);
        ReceiveNews<DiscoveryProtocol.Carried>(carried => _introducer.Carry(carried.Topics, Now));
        ReceiveNews<MeshProtocol.TopicJoined>(OnJoined);
        ReceiveNews<MeshProtocol.TopicLeft>(OnLeft);
        ReceiveNews<MeshProtocol.Introduced>(introduced =>
        {
            _introducer.Heard(introduced.Peer, introduced.Whom, Now, Today);
            _firstWords.Done(introduced.Peer);
        });
        ReceiveNews<AwaitFirstWords>(_ => _firstWords.Await(Sender, Now));
        ReceiveNews<OnLan>(lan =>
        {
            (_neighbours, _introducer.IsNear) = (lan.Neighbours, true);
            TellNeighbours(_introducer.Keys);
        });
        ReceiveNews<Listening>(listening =>
        {
            _listening = listening;
            LookAtNetworks();
        });
        ReceiveNews<NetworkWatch.Changed>(_ => LookAtNetworks());
        ReceiveNews<Forget>(forget => _introducer.Forget(forget.Id));
        ReceiveNews<Judged>(Tell);
        ReceiveNews<Kept>(_ => _isKeeping = false);
        Receive<Look>(_ => OnLook());
    }

    /// <summary>Reports the node's listening addresses and its addresses at blind relays.</summary>
    internal sealed record Listening(IReadOnlyList<Uri> Addresses, IReadOnlyList<PeerAddress> Doors);

    /// <summary>Reports that local discovery has started, and names its actor.</summary>
    internal sealed record OnLan(IActorRef Neighbours);

    /// <summary>Waits until the dialled peers have sent their first introductions or have timed out. The reply is <see cref="Status.Success"/>.</summary>
    internal sealed record AwaitFirstWords;

    /// <summary>Forgets the peers of an object that this node has dropped.</summary>
    internal sealed record Forget(ContentHash Id);

    private sealed record Look
    {
        public static readonly Look Instance = new();
    }

    /// <summary>
    /// Result of the privacy check before introductions are sent to a peer.
    /// Maps each object to the keys that may learn of each other, or to null if any key may.
    /// </summary>
    private sealed record Judged(PeerId Peer, IReadOnlyDictionary<ContentHash, IReadOnlySet<KeyId>?> Members);

    private sealed record Kept;

    public ITimerScheduler Timers { get; set; } = null!;

    private int Today => (int)(_setup.Clock.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalDays;

    protected override void PostStop()
    {
        _watch.Dispose();
        _introducer.DayIs(Today);
        try
        {
            Keep(TakeChanged());
        }
        catch (JournalException failure)
        {
            _log.Warning("The list of recent peers could not be saved: {0}", failure.Message);
        }
    }

    // Any such message may require sending introductions, dialling or saving. A short delay lets one poll handle a burst of messages.
    private void ReceiveNews<T>(Action<T> handler) => Receive<T>(message =>
    {
        _introducer.DayIs(Today);
        handler(message);
        LookAt(Now + GatherFor);
    });

    private void LookAt(TimeSpan at)
    {
        if (at >= _lookAt) return;
        _lookAt = at;
        Timers.StartSingleTimer(nameof(Look), Look.Instance, at - Now > GatherFor ? at - Now : GatherFor);
    }

    private void OnLook()
    {
        _lookAt = TimeSpan.MaxValue;
        foreach (var (id, candidate, isForDirect) in _introducer.Dial(_networks, Now))
            _setup.Mesh.Tell(new MeshProtocol.Connect(id, candidate, Fresh: isForDirect) { IsQuiet = true });
        foreach (var peer in _introducer.ToTell(Now))
            if (_introducer.NewsFor(peer, Now, Today) is { Count: > 0 } news) JudgeAsync(peer, news, Context.System).PipeTo(Self);
        if (!_isKeeping && _introducer.Changed.Count > 0)
        {
            _isKeeping = true;
            TellNeighbours(_introducer.Changed);
            var changed = TakeChanged();
            // A failed write is not retried, because the peers will be met again.
            StoreThreads.AskAsync(Context.System, () => Keep(changed)).PipeTo(Self, failure: _ => new Kept());
        }
        if (_introducer.NextAt is { } next) LookAt(next);
        if (_firstWords.Look(Now) is { } until) LookAt(until);
    }

    private void TellNeighbours(IEnumerable<KeyId> keys)
    {
        if (_neighbours.IsNobody()) return;
        foreach (var key in keys) _neighbours.Tell(new LocalDiscoveryActor.Introduced(key, [.. _introducer.Find(key)?.Objects ?? []]));
    }

    private void OnJoined(MeshProtocol.TopicJoined joined)
    {
        if (!ContentHash.TryParse(joined.Topic, out var id)) return;
        _introducer.Joined(joined.Peer, joined.KeyId, id, joined.Dialled, joined.IsThroughDoor, Now, Today, joined.TakesIntroductions);
        if (!_introducer.Has(joined.Peer)) return;
        // Do not wait for a loopback peer, because peers that exist only on this machine have no addresses to share.
        bool mayIntroduce = joined is { TakesIntroductions: true, Dialled: { } at } && !new Uri(at).IsLoopback;
        if (mayIntroduce && !_sessions.ContainsKey(joined.Peer)) _firstWords.Expect(joined.Peer, Now);
        _sessions[joined.Peer] = Sender;
    }

    private void OnLeft(MeshProtocol.TopicLeft left)
    {
        if (ContentHash.TryParse(left.Topic, out var id)) _introducer.Left(left.Peer, id, Now);
        if (left.IsQuiet) _introducer.Forget(id);
        if (_introducer.Has(left.Peer)) return;
        _sessions.Remove(left.Peer);
        _firstWords.Done(left.Peer);
    }

    private void LookAtNetworks()
    {
        _networks = OwnAddress.Networks();
        var addresses = OwnPlaces.Addresses(_setup.Announce, _listening.Addresses, _listening.Doors, _networks);
        string place = string.Join(' ', _networks.Select(network => Convert.ToHexString(network.One.Span)).Concat(addresses));
        if (place == _place) return;
        _place = place;
        _introducer.Move(addresses, Now);
    }

    // For a private object, only members are introduced, and only to members.
    // The member list must be requested from the object, which may reactivate a passivated object.
    private async Task<Judged> JudgeAsync(PeerId peer, IReadOnlyList<(ContentHash Object, bool HasOthers)> news, ActorSystem system)
    {
        var members = new Dictionary<ContentHash, IReadOnlySet<KeyId>?>();
        var isPrivate = await StoreThreads.AskAsync(system, () => news.Where(one => _setup.Journal.Contains(one.Object, one.Object))
            .ToDictionary(one => one.Object, one => PrivateObjects.Is(_setup.Journal, one.Object))).ConfigureAwait(false);
        foreach (var (id, _) in isPrivate.Where(one => !one.Value)) members.Add(id, null);
        int asked = 0;
        foreach (var (id, hasOthers) in news.Where(one => isPrivate.GetValueOrDefault(one.Object)))
        {
            // If the peer is to learn only about this node, one object is enough.
            bool isOfUse = _setup.IsMember && (hasOthers || members.Count == 0);
            if (isOfUse && ++asked > PrivateMax) break;
            members.Add(id, isOfUse ? await MembersOfAsync(id).ConfigureAwait(false) : Nobody);
        }
        return new(peer, members);
    }

    private async Task<IReadOnlySet<KeyId>> MembersOfAsync(ContentHash id)
    {
        try
        {
            var question = new ObjectsProtocol.ToObject(id, new ObjectProtocol.Ask(new MemberMessages.GetMembers()));
            var answer = await _setup.Objects.Ask<object>(question, AnswerWithin).ConfigureAwait(false) as ObjectProtocol.Answered;
            return answer?.Value is MemberList list ? list.Keys() : Nobody;
        }
        catch (AskTimeoutException)
        {
            return Nobody;   // The object is asked again when there is a new introduction to send.
        }
    }

    private void Tell(Judged judged)
    {
        if (!_sessions.TryGetValue(judged.Peer, out var session)) return;
        var told = _introducer.Tell(judged.Peer, judged.Members.Keys, (id, key) => judged.Members[id]?.Contains(key) != false, Today);
        foreach (var whom in told) session.Tell(new MeshProtocol.Introduce(whom));
    }

    private List<(KeyId Key, byte[]? Known)> TakeChanged()
    {
        var changed = _introducer.Changed.Select(key => (key, ToKeep(_introducer.Find(key)))).ToList();
        _introducer.Changed.Clear();
        return changed;

        byte[]? ToKeep(Acquaintance? member) => member?.CanBeFound(_setup.Self) == true ? member.Write() : null;
    }

    private Kept Keep(List<(KeyId Key, byte[]? Known)> changed)
    {
        foreach (var (key, known) in changed) _setup.Members.Put(key, known);
        return new();
    }

    private static readonly IReadOnlySet<KeyId> Nobody = new HashSet<KeyId>();
    private static readonly TimeSpan GatherFor = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(10);
    private const int PrivateMax = 32;   // The number of private objects that may be reactivated for one peer in each round of introductions.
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
    public StoredAcquaintances Members { get; } = new(Journal);
}
