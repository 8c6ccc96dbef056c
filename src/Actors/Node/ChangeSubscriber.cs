using System.Threading.Channels;
using Akka.Actor;
using Hhs.Actors.Objects;
using Hhs.Actors.Telemetry;
using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Node;

/// <summary>Actor that subscribes to an object's changes, and writes them to the channel that the app reads.</summary>
internal sealed class ChangeSubscriber : HandlerActor, IWithTimers
{
    private readonly ChannelWriter<object> _changes;

    public ChangeSubscriber(NodeLink link, ContentHash id, IObjectQuery? first, ChannelWriter<object> changes)
    {
        ActorNote.Begin(Context, "streams an object's changes to a reader");
        _changes = changes;
        Receive<ObjectProtocol.Subscribed>(_ =>
        {
            Context.Watch(Sender);   // A cluster node that crashes sends no refusal, so watch the object's actor.
            if (first is null) Timers.Cancel(nameof(Late));
            else link.Node.Tell(new ObjectsProtocol.ToObject(id, new ObjectProtocol.Ask(first)), Self);
        });
        Receive<ObjectProtocol.Answered>(answered =>
        {
            Timers.Cancel(nameof(Late));
            changes.TryWrite(answered.Value);
        });
        Receive<ObjectProtocol.Changed>(changed => changes.TryWrite(changed.Delta));
        Receive<ObjectProtocol.Refused>(refused => End(refused.Why));
        Receive<Terminated>(_ => End(new(RejectCode.Declined, "the object's actor or its node is gone: subscribe again")));
        Receive<Late>(_ => End(new(RejectCode.TimedOut, "the object did not answer in time: subscribe again")));

        // When the node shuts down, its objects can stop before this actor does. Report the shutdown in that case.
        void End(Reject why) => changes.TryComplete(link.IsEnding ? NodeLink.Stopped("") : new HhsException(why));
    }

    // If the channel still has a reader, this actor stops only because the node does.
    protected override void PostStop() => _changes.TryComplete(NodeLink.Stopped(""));

    private sealed record Late
    {
        public static readonly Late Instance = new();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartSingleTimer(nameof(Late), Late.Instance, NodeLink.AnswerWithin);
}
