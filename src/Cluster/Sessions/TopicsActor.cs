using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Replicas;

namespace Hhs.Cluster;

/// <summary>Decides which actor on this cluster node receives the peers' sync messages for each object.</summary>
/// <remarks>
/// An object on this node registers its own actor. Messages for objects on other nodes go to <see cref="RemoteSessionsActor"/>.
/// When an object moves, its sync with all peers is closed and reopened. That cancels all pending requests, and the peers exchange their frontiers again.
/// A broadcast announces each new object to the other nodes. Each node also polls the store, because a broadcast can be lost.
/// </remarks>
internal sealed class TopicsActor : ReceiveActor, IWithTimers, IWithUnboundedStash
{
    private readonly ActorNote _note = ActorNote.Begin(Context, "has sessions take part in the objects of all nodes");
    private readonly IActorRef _mesh, _proxies;
    private readonly IJournal _journal;
    private readonly ClusterSettings _settings;
    private readonly Dictionary<ContentHash, IActorRef> _localChannels = [];
    private readonly HashSet<ContentHash> _remoteObjects = [];
    private readonly HashSet<ContentHash> _leaving = [];
    // The ids of the objects, on this or another node, that are attachments.
    // They are synced as "quiet" topics: only on request, without being announced to peers.
    private readonly HashSet<ContentHash> _quiet = [];
    private long _highestNumber, _polls;
    private bool _isPolling, _isPollPending;
    private IActorRef _remoteChannel = ActorRefs.Nobody;

    public static Props Props(IActorRef mesh, IJournal journal, IActorRef proxies, ClusterSettings settings) =>
        Akka.Actor.Props.Create(() => new TopicsActor(mesh, journal, proxies, settings));

    public TopicsActor(IActorRef mesh, IJournal journal, IActorRef proxies, ClusterSettings settings)
    {
        (_mesh, _journal, _proxies, _settings) = (mesh, journal, proxies, settings);
        Receive<Begin>(begin =>
        {
            _remoteChannel = begin.Remote;
            Become(_note.Enter(Running));
            Poll();
            Cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.MemberUp));
            Timers.StartPeriodicTimer(nameof(PollStore), PollStore.Instance, _settings.PollInterval);
            Stash.UnstashAll();
        });
        // The region starts before the actor for remote objects, so an object or a broadcast can arrive first.
        ReceiveAny(_ => Stash.Stash());
    }

    /// <summary>Provides the actor that forwards sync messages to objects on other nodes. All other messages wait for this one.</summary>
    internal sealed record Begin(IActorRef Remote);

    /// <summary>Announces that an object is about to stop on this node, so that another node can run it.</summary>
    internal sealed record Leaving(ContentHash Id);

    /// <summary>Announces that an object has left this node.</summary>
    internal sealed record Left(ContentHash Id);

    /// <summary>
    /// Makes peers subscribe again to these objects, which run on other nodes. It is sent when the objects have moved or messages were lost.
    /// </summary>
    internal sealed record RejoinTopics(IReadOnlyCollection<ContentHash> Ids);

    private sealed record PollStore
    {
        public static readonly PollStore Instance = new();
    }

    private sealed record StoreListing(IReadOnlyList<NumberedObject> Objects)
    {
        /// <summary>
        /// The ids of the store's attachments, or null if they have not been read.
        /// They are read only if <c>Objects</c> includes an object that is new to this node.
        /// </summary>
        public IReadOnlySet<ContentHash>? Quiet { get; init; }
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public IStash Stash { get; set; } = null!;

    protected override void PostStop() => Cluster.Unsubscribe(Self);

    private static Akka.Cluster.Cluster Cluster => Akka.Cluster.Cluster.Get(Context.System);

    private void Running()
    {
        Receive<MeshProtocol.OpenTopic>(open => OnOpen(open.Topic, open.Channel, open.IsQuiet));
        Receive<MeshProtocol.OpenTopics>(open => { foreach (var id in open.Topics) OnOpen(id, open.Channel, open.Quiet?.Contains(id) == true); });
        Receive<MeshProtocol.CloseTopic>(close => OnClose(close.Topic, close.Channel));
        Receive<Leaving>(leaving => _leaving.Add(leaving.Id));
        Receive<Left>(left => _leaving.Remove(left.Id));
        Receive<RejoinTopics>(rejoin =>
        {
            foreach (var id in rejoin.Ids.Where(_remoteObjects.Contains))
            {
                _mesh.Tell(new MeshProtocol.CloseTopic(id, _remoteChannel));
                Open(id, _remoteChannel);
            }
        });
        Receive<Carried>(OnCarried);
        Receive<PollStore>(_ => Poll());
        Receive<ClusterEvent.MemberUp>(_ =>
        {
            // A node has joined the cluster. The other nodes take a moment to include it in their broadcasts, so it can miss new objects.
            // Poll the store twice in the next seconds to find those objects.
            Timers.StartSingleTimer(nameof(FirstPollDelay), PollStore.Instance, FirstPollDelay);
            Timers.StartSingleTimer(nameof(SecondPollDelay), PollStore.Instance, SecondPollDelay);
        });
        Receive<StoreListing>(OnStoreListing);
        Receive<Status.Failure>(failure =>
        {
            // No retry is needed here, because the next periodic poll lists the objects again.
            Context.GetLogger().Warning(failure.Cause, "Could not list the objects in the store");
            OnPolled();
        });
    }

    private void OnStoreListing(StoreListing stored)
    {
        ContentHash[] unknown = [.. stored.Objects.Select(o => o.ObjectId).Where(id => !_localChannels.ContainsKey(id) && !_remoteObjects.Contains(id))];
        if (unknown.Length > 0 && stored.Quiet is null)
        {
            var journal = _journal;
            StoreThreads.RunAsync(Context.System, () => stored with { Quiet = AttachmentIndex.All(journal).Keys.ToHashSet() }).PipeTo(Self);
            return;
        }
        _remoteObjects.UnionWith(unknown);
        _quiet.UnionWith(unknown.Where(id => stored.Quiet!.Contains(id)));
        if (stored.Objects.Count > 0) _highestNumber = Math.Max(_highestNumber, stored.Objects[^1].Number);
        if (unknown.Length > 0) _mesh.Tell(new MeshProtocol.OpenTopics(unknown, _remoteChannel) { Quiet = stored.Quiet });
        OnPolled();
    }

    private void Open(ContentHash id, IActorRef channel) => _mesh.Tell(new MeshProtocol.OpenTopic(id, channel) { IsQuiet = _quiet.Contains(id) });

    // Records whether the object is an attachment. Returns true if that differs from what was recorded before.
    private bool SetQuiet(ContentHash id, bool isQuiet) => isQuiet ? _quiet.Add(id) : _quiet.Remove(id);

    private void OnOpen(ContentHash id, IActorRef channel, bool isQuiet)
    {
        if (_remoteObjects.Remove(id)) _mesh.Tell(new MeshProtocol.CloseTopic(id, _remoteChannel));
        bool hasChanged = SetQuiet(id, isQuiet) || !_localChannels.ContainsKey(id);
        _localChannels[id] = channel;
        Open(id, channel);
        _proxies.Tell(new SessionProxiesActor.ChannelChanged(id, channel));
        if (hasChanged) Broadcast(new(id, IsOpen: true, isQuiet));
    }

    private void OnClose(ContentHash id, IActorRef channel)
    {
        // Ignore the request unless it names the actor that currently handles the object. A newer actor may have replaced that actor.
        if (!_localChannels.TryGetValue(id, out var current) || !current.Equals(channel)) return;
        _localChannels.Remove(id);
        _mesh.Tell(new MeshProtocol.CloseTopic(id, channel));
        _proxies.Tell(new SessionProxiesActor.ChannelChanged(id, null));
        if (!_leaving.Contains(id))
        {
            _quiet.Remove(id);
            Broadcast(new(id, IsOpen: false));
            return;
        }
        _proxies.Tell(new SessionProxiesActor.ObjectRemoved(id));
        if (_remoteObjects.Add(id)) Open(id, _remoteChannel);
    }

    private void OnCarried(Carried carried)
    {
        // Ignore a broadcast about an object that runs on this node. It is outdated.
        if (_localChannels.ContainsKey(carried.Id)) return;
        bool hasChanged = SetQuiet(carried.Id, carried.IsQuiet);
        if (carried.IsOpen && (_remoteObjects.Add(carried.Id) || hasChanged)) Open(carried.Id, _remoteChannel);
        else if (!carried.IsOpen && _remoteObjects.Remove(carried.Id)) _mesh.Tell(new MeshProtocol.CloseTopic(carried.Id, _remoteChannel));
    }

    // Polls the store for new objects, with at most one query at a time. Objects are numbered in order, so most polls read only the highest numbers.
    // Some polls read the whole list, because an object can appear late with a low number.
    // That happens if a node took ownership of it long before its first entry was stored.
    private void Poll()
    {
        _isPollPending = _isPolling;
        if (_isPolling) return;
        _isPolling = true;
        var (journal, from) = (_journal, _polls++ % PollsPerFullScan == 0 ? 0 : Math.Max(0, _highestNumber - Overlap));
        StoreThreads.RunAsync(Context.System, () => new StoreListing(journal.ReplicatedObjectsFrom(from))).PipeTo(Self);
    }

    private void OnPolled()
    {
        _isPolling = false;
        if (_isPollPending) Poll();
    }

    private void Broadcast(Carried carried) => NodeDirectory.Of(Context.System).Broadcast(Self, carried);

    private static readonly TimeSpan FirstPollDelay = TimeSpan.FromSeconds(2), SecondPollDelay = TimeSpan.FromSeconds(6);
    private const int PollsPerFullScan = 120;
    private const long Overlap = 1000;
}
