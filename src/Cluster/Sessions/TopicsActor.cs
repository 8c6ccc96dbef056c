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

/// <summary>Router between this node's mesh and the objects on all nodes. It decides which channel receives each object's sync messages.</summary>
/// <remarks>
/// A local object uses the channel that it opens itself. All remote objects use <see cref="RemoteSessionsActor"/>.
/// When an object moves, its topic is closed and reopened. That cancels all pending requests, and the peers exchange their versions again when they rejoin.
/// A broadcast announces each new object to the other nodes. Each node also polls the store, because a broadcast can be lost.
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
    // The local and remote objects that are attachments, whose topics are opened as quiet topics.
    private readonly HashSet<ContentHash> _quiet = [];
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

    /// <summary>Provides the channel for remote objects. This must be the first message.</summary>
    internal sealed record Begin(IActorRef Remote);

    /// <summary>Announces that an object is about to stop on this node, so that another node can run it.</summary>
    internal sealed record Leaving(ContentHash Id);

    /// <summary>Announces that an object has left this node.</summary>
    internal sealed record Left(ContentHash Id);

    /// <summary>Makes peers join these remote objects again, because the objects have moved or messages were lost.</summary>
    internal sealed record JoinAnew(IReadOnlyCollection<ContentHash> Ids);

    private sealed record LookAgain
    {
        public static readonly LookAgain Instance = new();
    }

    private sealed record Stored(IReadOnlyList<NumberedObject> Objects)
    {
        /// <summary>The ids of the store's attachments. Null if they have not been read, which is necessary only when an object is new.</summary>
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
            // Poll twice more, because broadcasts do not reach a new member until the subscriptions have spread.
            Timers.StartSingleTimer(nameof(Soon), LookAgain.Instance, Soon);
            Timers.StartSingleTimer(nameof(Later), LookAgain.Instance, Later);
        });
        Receive<Stored>(OnStored);
        Receive<Status.Failure>(failure =>
        {
            Context.GetLogger().Warning(failure.Cause, "Could not list the objects in the store");   // The next poll tries again.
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

    // Returns true if the flag has changed.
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
        if (!_here.TryGetValue(id, out var now) || !now.Equals(channel)) return;   // A newer channel has replaced this channel.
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
        if (_here.ContainsKey(carried.Id)) return;   // The message is this node's own broadcast, or is outdated.
        bool hasChanged = SetQuiet(carried.Id, carried.IsQuiet);
        if (carried.IsOpen && (_elsewhere.Add(carried.Id) || hasChanged)) Open(carried.Id, _remote);
        else if (!carried.IsOpen && _elsewhere.Remove(carried.Id)) _mesh.Tell(new MeshProtocol.CloseTopic(carried.Id, _remote));
    }

    // Polls the store for new objects, with at most one query at a time. New objects usually have the highest numbers.
    // An object that was acquired long before its first entry is the exception, so some polls read the whole list.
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
