using Akka.Actor;

namespace Hhs.Actors;

/// <summary>Tells feeds, also those on other nodes of a cluster, which of this node's objects have stored new entries.</summary>
/// <remarks>A node starts this actor when the first feed subscribes, so a cluster without feeds sends no messages for them.</remarks>
internal sealed class GrowthActor : HandlerActor, IWithTimers
{
    private readonly HashSet<IActorRef> _subscribers = [];
    private readonly HashSet<ContentHash> _grown = [];

    public GrowthActor()
    {
        ActorNote.Begin(Context, "tells feeds which objects have new entries");
        Receive<WatchGrowth>(_ => OnSubscribe());
        Receive<Terminated>(ended => OnEnded(ended.ActorRef));
        Receive<Grew>(OnGrew);
        Receive<Flush>(_ => OnFlush());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Returns the node's instance, and starts it if necessary.</summary>
    public static IActorRef ChildOf(IActorContext node) =>
        node.Child(Name) is var child && child.IsNobody() ? node.StartActor(Props.Create<GrowthActor>(), Name) : child;

    /// <summary>Reports that an object of this node has stored new entries.</summary>
    public static void Announce(ActorSystem system, ContentHash id) => system.EventStream.Publish(new Grew(id));

    private void OnSubscribe()
    {
        if (!_subscribers.Add(Sender)) return;
        Context.Watch(Sender);
        Context.System.EventStream.Subscribe(Self, typeof(Grew));
        Sender.Tell(new ObjectsGrew([]));
    }

    private void OnEnded(IActorRef subscriber)
    {
        _subscribers.Remove(subscriber);
        if (_subscribers.Count == 0) Context.System.EventStream.Unsubscribe(Self);
    }

    private void OnGrew(Grew grew)
    {
        if (_grown.Count == 0) Timers.StartSingleTimer(nameof(Flush), new Flush(), FlushDelay);
        _grown.Add(grew.Id);
    }

    private void OnFlush()
    {
        var grew = new ObjectsGrew([.. _grown]);
        _grown.Clear();
        foreach (var subscriber in _subscribers) subscriber.Tell(grew);
    }

    private sealed record Grew(ContentHash Id);

    private sealed record Flush;

    private const string Name = "growth";
    // Collecting announcements for a moment bounds the rate of messages, however many writes there are.
    private static readonly TimeSpan FlushDelay = TimeSpan.FromMilliseconds(20);
}

/// <summary>Asks a node to send <see cref="ObjectsGrew"/> to the sender until the sender stops. Repeating the request has no effect.</summary>
internal sealed record WatchGrowth : ISingletonMessage
{
    public static readonly WatchGrowth Instance = new();
}

/// <summary>The objects that have stored entries since the previous message. The first message is empty, and confirms the subscription.</summary>
internal sealed record ObjectsGrew(IReadOnlyList<ContentHash> Ids) : ISingletonMessage;
