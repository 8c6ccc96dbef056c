using System.Threading.Channels;
using Akka.Actor;
using Hhs.Actors.Objects;
using Hhs.Actors.Telemetry;
using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Node;

/// <summary>Subscriber of an object for a reader: writes what it is told into the reader's channel.</summary>
internal sealed class ChangeSubscriber : HandlerActor, IWithTimers
{
    private readonly ChannelWriter<object> _changes;

    public ChangeSubscriber(NodeLink link, ContentHash id, IObjectQuery? first, ChannelWriter<object> changes)
    {
        ActorNote.Begin(Context, "tells a reader of an object's changes");
        _changes = changes;
        Receive<ObjectProtocol.Subscribed>(_ =>
        {
            Context.Watch(Sender);   // a node that dies tells nobody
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

        // When a node ends, its objects can be gone before this is.
        void End(Reject why) => changes.TryComplete(link.IsEnding ? NodeLink.Stopped("") : new HhsException(why));
    }

    // With its node; a reader that has gone has no use for it.
    protected override void PostStop() => _changes.TryComplete(NodeLink.Stopped(""));

    private sealed record Late
    {
        public static readonly Late Instance = new();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartSingleTimer(nameof(Late), Late.Instance, NodeLink.AnswerWithin);
}
