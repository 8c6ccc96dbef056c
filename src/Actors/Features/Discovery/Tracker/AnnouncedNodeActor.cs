using Akka.Actor;
using Hhs.Actors.Tracker;

namespace Hhs.Actors;

/// <summary>
/// Periodically reports this node's addresses and trackers to the <see cref="AnnouncerActor"/>, which may run on another node of the cluster.
/// </summary>
internal sealed class AnnouncedNodeActor : HandlerActor, IWithTimers
{
    private readonly IReadOnlyList<string> _addresses;
    private readonly Func<IActorContext, IActorRef> _start;
    private readonly SortedSet<string> _trackers = new(StringComparer.Ordinal);
    private IActorRef _announcer = ActorRefs.Nobody;

    /// <param name="addresses">The addresses at which peers can dial this node.</param>
    /// <param name="start">Starts the announcer, and returns a reference through which it can be reached.</param>
    public static Props Props(IReadOnlyList<string> addresses, Func<IActorContext, IActorRef> start) =>
        Akka.Actor.Props.Create(() => new AnnouncedNodeActor(addresses, start));

    public AnnouncedNodeActor(IReadOnlyList<string> addresses, Func<IActorContext, IActorRef> start)
    {
        ActorNote.Begin(Context, "tells the announcer where this node is dialled");
        (_addresses, _start) = (addresses, start);
        Receive<AnnounceTo>(to =>
        {
            if (_trackers.Add(to.Tracker.ToString())) SendHeartbeat();
        });
        Receive<Tick>(_ => SendHeartbeat());
    }

    /// <summary>Adds a tracker to which the node is announced.</summary>
    internal sealed record AnnounceTo(TrackerAddress Tracker);

    private sealed record Tick
    {
        public static readonly Tick Instance = new();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        _announcer = _start(Context);
        Timers.StartPeriodicTimer(nameof(Tick), Tick.Instance, HeartbeatInterval);
    }

    private void SendHeartbeat() => _announcer.Tell(new AnnouncerProtocol.Here(_addresses, [.. _trackers]));

    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(1);
}
