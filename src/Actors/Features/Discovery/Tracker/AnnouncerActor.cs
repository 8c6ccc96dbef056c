using Akka.Actor;
using Hhs.Actors.Discovery;
using Hhs.Actors.Tracker;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>
/// Cluster singleton that announces all nodes of the cluster as one peer. Each tracker receives one announcement with the addresses of all running nodes.
/// </summary>
/// <remarks>
/// The nodes share one key, and a tracker stores only the latest announcement of a key.
/// If each node announced itself, peers would find only the node that announced last.
/// All nodes sync the same objects, so the singleton announces the objects of its own node.
/// When the singleton moves to another node, the new instance announces again long before the old announcements expire.
/// So a stopping instance does not withdraw them if another node can take over.
/// </remarks>
internal sealed class AnnouncerActor : HandlerActor, IWithTimers
{
    private readonly Func<TrackerAddress, TrackerClientSetup> _setup;
    private readonly IActorRef _discovery;
    private readonly Dictionary<IActorRef, AnnouncerProtocol.Here> _nodes = [];
    private readonly Dictionary<string, IActorRef> _clients = new(StringComparer.Ordinal);
    private IReadOnlyList<string> _addresses = [];
    private DiscoveryProtocol.Carried _carried = new([]);

    /// <param name="discovery">The discovery actor, which supplies the topics.</param>
    /// <param name="setup">Returns the client setup for a tracker.</param>
    public static Props Props(IActorRef discovery, Func<TrackerAddress, TrackerClientSetup> setup) =>
        Akka.Actor.Props.Create(() => new AnnouncerActor(discovery, setup));

    public AnnouncerActor(IActorRef discovery, Func<TrackerAddress, TrackerClientSetup> setup)
    {
        ActorNote.Begin(Context, "announces all nodes to the trackers as one");
        (_discovery, _setup) = (discovery, setup);
        Receive<AnnouncerProtocol.Here>(OnHeartbeat);
        Receive<Terminated>(terminated =>
        {
            if (_nodes.Remove(terminated.ActorRef)) ScheduleUpdate();
        });
        Receive<UpdateTick>(_ => OnUpdateTick());
        Receive<DiscoveryProtocol.Carried>(carried =>
        {
            _carried = carried;
            foreach (var client in _clients.Values) client.Tell(carried);
        });
        Receive<DiscoveryProtocol.Find>(_ => { });   // Ignored: this actor only announces. Each cluster node searches the trackers for peers itself.
    }

    private sealed record UpdateTick
    {
        public static readonly UpdateTick Instance = new();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => _discovery.Tell(new DiscoveryProtocol.AddSource(Self, Priority));

    // Resume a failed tracker client instead of restarting it. A restart would make it forget what it has announced.
    protected override SupervisorStrategy SupervisorStrategy() =>
        new OneForOneStrategy(failure => failure is ActorInitializationException ? Directive.Stop : Directive.Resume);

    private void OnHeartbeat(AnnouncerProtocol.Here heartbeat)
    {
        if (_nodes.TryGetValue(Sender, out var before)
            && before.Addresses.SequenceEqual(heartbeat.Addresses)
            && before.Trackers.SequenceEqual(heartbeat.Trackers)) return;
        if (before is null) Context.Watch(Sender);
        _nodes[Sender] = heartbeat;
        ScheduleUpdate();
    }

    // Schedules a delayed update of the tracker announcement.
    // After this actor restarts, the cluster nodes report their addresses one by one, and the delay lets one announcement include them all.
    private void ScheduleUpdate()
    {
        if (!Timers.IsTimerActive(nameof(UpdateTick))) Timers.StartSingleTimer(nameof(UpdateTick), UpdateTick.Instance, UpdateDelay);
    }

    private void OnUpdateTick()
    {
        var addresses = MergeAddresses(_nodes.Values.Select(n => n.Addresses));
        if (!addresses.SequenceEqual(_addresses))
        {
            _addresses = addresses;
            foreach (var client in _clients.Values) client.Tell(new TrackerClientActor.SetAddresses(addresses));
        }
        foreach (string tracker in _nodes.Values.SelectMany(n => n.Trackers).Distinct(StringComparer.Ordinal))
        {
            if (_clients.ContainsKey(tracker) || !TrackerAddress.TryParse(tracker, out var address, out _)) continue;
            var client = Context.StartActor(TrackerClientActor.Props(_setup(address) with { Announce = _addresses }));
            _clients.Add(tracker, client);
            client.Tell(_carried);
        }
    }

    /// <summary>
    /// Merges the nodes' addresses up to the limit of an announcement: the first address of each node, then the second address of each, and so on.
    /// </summary>
    /// <remarks>The result does not depend on the order of the nodes.</remarks>
    internal static IReadOnlyList<string> MergeAddresses(IEnumerable<IReadOnlyList<string>> nodes) =>
    [
        .. nodes.SelectMany(addresses => addresses.Select((address, rank) => (address, rank)))
            .OrderBy(a => a.rank).ThenBy(a => a.address, StringComparer.Ordinal)
            .Select(a => a.address).Distinct(StringComparer.Ordinal).Take(TrackerLimits.AddressesMax),
    ];

    private const int Priority = 100;
    private static readonly TimeSpan UpdateDelay = TimeSpan.FromSeconds(2);
}
