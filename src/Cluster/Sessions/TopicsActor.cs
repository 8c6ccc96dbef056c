using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Event;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.Telemetry;
using Hhs.Cluster.Wire;
using Hhs.Model.Hashing;

namespace Hhs.Cluster.Sessions;

/// <summary>Router between this node's mesh and the objects of all nodes.</summary>
/// <remarks>
/// An object that is here has the channel that it opens; one that is elsewhere has <see cref="RemoteSessionsActor"/>. Whenever an object changes
/// its place, the topic is closed and opened again: what peers and the old place had asked of one another is void, and peers
/// that join anew say how they stand and are told. Other nodes learn by a message to all of an object that is new; since one can be
/// lost, each also looks into the store now and then.
/// </remarks>
internal sealed class TopicsActor : ReceiveActor, IWithTimers
{
    private readonly ActorNote _note = ActorNote.Begin(Context, "has sessions take part in the objects of all nodes");
    private readonly IActorRef _mesh, _proxies;
    private readonly IJournal _journal;
    private readonly ClusterSettings _settings;
    private readonly Dictionary<ContentHash, IActorRef> _here = [];
    private readonly HashSet<ContentHash> _elsewhere = [];
    private readonly HashSet<ContentHash> _leaving = [];
    private readonly HashSet<ContentHash> _quiet = [];   // here or elsewhere
    private long _highest, _looks;
    private bool _isLooking, _isToLookAgain;
    private IActorRef _remote = ActorRefs.Nobody, _mediator = ActorRefs.Nobody;

    public static Props Props(IActorRef mesh, IJournal journal, IActorRef proxies, ClusterSettings settings) =>
        Akka.Actor.Props.Create(() => new TopicsActor(mesh, journal, proxies, settings));

    public TopicsActor(IActorRef mesh, IJournal journal, IActorRef proxies, ClusterSettings settings)
    {
        (_mesh, _journal, _proxies, _settings) = (mesh, journal, proxies, settings);
        Receive<Begin>(begin =>
        {
            _remote = begin.Remote;
            Become(_note.Enter(Running));
            _mediator.Tell(new Subscribe(AllNodes, Self));
            Look();
            Cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.MemberUp));
            Timers.StartPeriodicTimer(nameof(LookAgain), LookAgain.Instance, _settings.LookAgain);
        });
    }

    /// <summary>This is the channel of what is elsewhere. Said first of all.</summary>
    internal sealed record Begin(IActorRef Remote);

    /// <summary>The object is about to be stopped here, for another node to have it.</summary>
    internal sealed record Leaving(ContentHash Id);

    /// <summary>The object is not here any more.</summary>
    internal sealed record Left(ContentHash Id);

    /// <summary>The place of these is lost, or another one: peers are to join them anew.</summary>
    internal sealed record JoinAnew(IReadOnlyCollection<ContentHash> Ids);

    private sealed record LookAgain
    {
        public static readonly LookAgain Instance = new();
    }

    private sealed record Stored(IReadOnlyList<NumberedObject> Objects)
    {
        /// <summary>The store's attachments; null where they were not read, since that is needed only if an object is new.</summary>
        public IReadOnlySet<ContentHash>? Quiet { get; init; }
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => _mediator = DistributedPubSub.Get(Context.System).Mediator;

    protected override void PostStop() => Cluster.Unsubscribe(Self);

    private static Akka.Cluster.Cluster Cluster => Akka.Cluster.Cluster.Get(Context.System);

    private void Running()
    {
        Receive<MeshProtocol.OpenTopic>(open => OnOpen(open.Topic, open.Channel, open.IsQuiet));
        Receive<MeshProtocol.OpenTopics>(open => { foreach (var id in open.Topics) OnOpen(id, open.Channel, open.Quiet?.Contains(id) == true); });
        Receive<MeshProtocol.CloseTopic>(close => OnClose(close.Topic, close.Channel));
        Receive<Leaving>(leaving => _leaving.Add(leaving.Id));
        Receive<Left>(left => _leaving.Remove(left.Id));
        Receive<JoinAnew>(anew =>
        {
            foreach (var id in anew.Ids.Where(_elsewhere.Contains))
            {
                _mesh.Tell(new MeshProtocol.CloseTopic(id, _remote));
                Open(id, _remote);
            }
        });
        Receive<Carried>(OnCarried);
        Receive<LookAgain>(_ => Look());
        Receive<ClusterEvent.MemberUp>(_ =>
        {
            // Until a message to all reaches all, what is made is not heard of everywhere.
            Timers.StartSingleTimer(nameof(Soon), LookAgain.Instance, Soon);
            Timers.StartSingleTimer(nameof(Later), LookAgain.Instance, Later);
        });
        Receive<Stored>(OnStored);
        Receive<Status.Failure>(failure =>
        {
            Context.GetLogger().Warning(failure.Cause, "The store did not say what it has");   // looked at again later
            OnLooked();
        });
        Receive<SubscribeAck>(_ => { });
    }

    private void OnStored(Stored stored)
    {
        ContentHash[] unknown = [.. stored.Objects.Select(o => o.ObjectId).Where(id => !_here.ContainsKey(id) && !_elsewhere.Contains(id))];
        if (unknown.Length > 0 && stored.Quiet is null)
        {
            var journal = _journal;
            StoreThreads.AskAsync(Context.System, () => stored with { Quiet = QuietObjects.In(journal).Keys.ToHashSet() }).PipeTo(Self);
            return;
        }
        _elsewhere.UnionWith(unknown);
        _quiet.UnionWith(unknown.Where(id => stored.Quiet!.Contains(id)));
        if (stored.Objects.Count > 0) _highest = Math.Max(_highest, stored.Objects[^1].Number);
        if (unknown.Length > 0) _mesh.Tell(new MeshProtocol.OpenTopics(unknown, _remote) { Quiet = stored.Quiet });
        OnLooked();
    }

    private void Open(ContentHash id, IActorRef channel) => _mesh.Tell(new MeshProtocol.OpenTopic(id, channel) { IsQuiet = _quiet.Contains(id) });

    // True if that is a change.
    private bool SetQuiet(ContentHash id, bool isQuiet) => isQuiet ? _quiet.Add(id) : _quiet.Remove(id);

    private void OnOpen(ContentHash id, IActorRef channel, bool isQuiet)
    {
        if (_elsewhere.Remove(id)) _mesh.Tell(new MeshProtocol.CloseTopic(id, _remote));
        bool isNews = SetQuiet(id, isQuiet) || !_here.ContainsKey(id);
        _here[id] = channel;
        Open(id, channel);
        _proxies.Tell(new SessionProxiesActor.ChannelIs(id, channel));
        if (isNews) Tell(new(id, IsOpen: true, isQuiet));
    }

    private void OnClose(ContentHash id, IActorRef channel)
    {
        if (!_here.TryGetValue(id, out var now) || !now.Equals(channel)) return;   // a successor has it
        _here.Remove(id);
        _mesh.Tell(new MeshProtocol.CloseTopic(id, channel));
        _proxies.Tell(new SessionProxiesActor.ChannelIs(id, null));
        if (!_leaving.Contains(id))
        {
            _quiet.Remove(id);
            Tell(new(id, IsOpen: false));
            return;
        }
        _proxies.Tell(new SessionProxiesActor.Part(id));
        if (_elsewhere.Add(id)) Open(id, _remote);
    }

    private void OnCarried(Carried carried)
    {
        if (_here.ContainsKey(carried.Id)) return;   // our own message, or late
        bool hasChanged = SetQuiet(carried.Id, carried.IsQuiet);
        if (carried.IsOpen && (_elsewhere.Add(carried.Id) || hasChanged)) Open(carried.Id, _remote);
        else if (!carried.IsOpen && _elsewhere.Remove(carried.Id)) _mesh.Tell(new MeshProtocol.CloseTopic(carried.Id, _remote));
    }

    // What is new has the highest numbers, but for objects that were acquired long before their first entry: now and then all are asked for.
    // One look at a time, however slow the store is.
    private void Look()
    {
        _isToLookAgain = _isLooking;
        if (_isLooking) return;
        _isLooking = true;
        var (journal, from) = (_journal, _looks++ % LooksUntilAll == 0 ? 0 : Math.Max(0, _highest - Overlap));
        StoreThreads.AskAsync(Context.System, () => new Stored(journal.ObjectsFrom(from))).PipeTo(Self);
    }

    private void OnLooked()
    {
        _isLooking = false;
        if (_isToLookAgain) Look();
    }

    private void Tell(Carried carried) => _mediator.Tell(new Publish(AllNodes, carried));

    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(2), Later = TimeSpan.FromSeconds(6);
    private const int LooksUntilAll = 120;
    private const long Overlap = 1000;
    private const string AllNodes = "hhs-objects";
}
