using System.Threading.Channels;
using Akka.Actor;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Actor that subscribes to an object's changes, and writes them to the channel that the app reads.</summary>
internal sealed class ChangeSubscriber : HandlerActor, IWithTimers
{
    private readonly ChannelWriter<object> _changes;
    private long _receivedCount;
    private IActorRef _object = ActorRefs.Nobody;
    private bool _hasFirst;

    public ChangeSubscriber(NodeClient link, ContentHash id, IObjectQuery? initialQuery, ChannelWriter<object> changes, ChangeBacklog backlog)
    {
        ActorNote.Begin(Context, "streams an object's changes to a reader");
        _changes = changes;
        Receive<ObjectProtocol.Subscribed>(_ =>
        {
            // Watch the object's actor, so that the subscription ends when that actor dies. If its cluster node crashes, no error message would arrive.
            _object = Context.Watch(Sender);
            if (Sender.Path.Address.HasGlobalScope) Timers.StartPeriodicTimer(nameof(CheckDue), new CheckDue(Sender), SentChanges.CheckInterval);
            if (initialQuery is null) Timers.Cancel(nameof(ReplyTimeout));
            else link.Node.Tell(new ObjectsProtocol.ToObject(id, new ObjectProtocol.Ask(initialQuery)), Self);
        });
        Receive<ObjectProtocol.Answered>(answered =>
        {
            Timers.Cancel(nameof(ReplyTimeout));
            _hasFirst = true;
            backlog.OnAdded(mayPause: true);
            changes.TryWrite(answered.Value);
        });
        Receive<ObjectProtocol.Changed>(changed =>
        {
            _receivedCount++;
            _object = Sender;   // A full copy takes over the subscribers of a partial copy.
            backlog.OnAdded(mayPause: _hasFirst || initialQuery is null);
            changes.TryWrite(changed.Delta);
        });
        Receive<BacklogChanged>(_ => _object.Tell(backlog.Request));
        Receive<CheckDue>(due =>
        {
            // A request to resume can get lost between nodes, and the stream would then stay silent.
            _object.Tell(backlog.Request);
            due.Object.Tell(SentChanges.Question);
        });
        Receive<long>(sentCount =>
        {
            if (sentCount != _receivedCount) Complete(new(RejectCode.Declined, "a message from the object's node was lost: subscribe again"));
        });
        Receive<ObjectProtocol.Refused>(refused => Complete(refused.Why));
        Receive<Terminated>(_ => Complete(new(RejectCode.Declined, "the object's actor or its node is gone: subscribe again")));
        Receive<ReplyTimeout>(_ => Complete(new(RejectCode.TimedOut, "the object did not answer in time: subscribe again")));

        // When the node shuts down, its objects can stop before this actor does. Report the shutdown in that case.
        void Complete(Reject why) => changes.TryComplete(link.IsStopping ? NodeClient.StoppedException("") : new HhsException(why));
    }

    // This actor stops while the app is still reading only if the whole node stops. So end the app's stream of changes with a "node stopped" error.
    protected override void PostStop() => _changes.TryComplete(NodeClient.StoppedException(""));

    public sealed record BacklogChanged;

    private sealed record CheckDue(IActorRef Object);

    private sealed record ReplyTimeout
    {
        public static readonly ReplyTimeout Instance = new();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartSingleTimer(nameof(ReplyTimeout), ReplyTimeout.Instance, NodeClient.ReplyTimeout);
}
