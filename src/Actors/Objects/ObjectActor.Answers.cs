using Akka.Actor;
using Hhs.Actors.Gossip;
using Hhs.Model;

namespace Hhs.Actors.Objects;

/// <summary>Answers to questions about an object's durable state, its log and how it stands; and its subscribers.</summary>
public sealed partial class ObjectActor
{
    private readonly Subscribers<IActorRef> _subscribers;
    private readonly WaitingQuestions<IActorRef> _waiting = new((asker, answer) => asker.Tell(answer));

    private void ReceiveAnswers()
    {
        Receive<ObjectProtocol.Ask>(ask => { if (_waiting.Answer(_local, ask, _received!, Sender) is { } missing) _services.EndWaitOffline(Context, missing); });
        Receive<ObjectProtocol.GetLog>(get => Sender.Tell(_local.Log(get)));
        Receive<ObjectProtocol.GetStatus>(_ => Sender.Tell(_local.Status));
        Receive<ObjectProtocol.GetProgress>(_ => _gossip.Forward(GossipActor.GetProgress.Instance));
        Receive<ObjectProtocol.GetProgressWith>(get => _gossip.Forward(new GossipActor.GetProgress(get.Keys)));
        Receive<ObjectProtocol.Subscribe>(OnSubscribe);
        Receive<ObjectProtocol.Open>(_ => OnOpen());
        Receive<GossipActor.FetchFailed>(OnFetchFailed);
    }

    private void OnSubscribe(ObjectProtocol.Subscribe subscribe)
    {
        if (Replica.Object is not null && _local.WhyNotUsable() is { } unusable)
        {
            Sender.Tell(unusable);
            return;
        }
        Context.Watch(Sender);
        _subscribers.Add(Sender, subscribe.Delta, _local, subscribe.From);
        if (subscribe.From is null) Sender.Tell(new ObjectProtocol.Subscribed(Durable.Frontier));
        else _subscribers.Tell(_local);
    }

    private void OnOpen()
    {
        if (Durable.Count > 0)
        {
            Sender.Tell(_local.Status);
            return;
        }
        _waiting.Add(_received!, Sender, ObjectProtocol.NotHere(_id));
        if (Replica.Log.Count == 0) _gossip.Tell(GossipActor.Fetch.Instance);
    }

    private void OnFetchFailed(GossipActor.FetchFailed failed)
    {
        _waiting.Refuse(Refusal(RejectCode.TimedOut, failed.Why));
        _stopped = new(RejectCode.Declined, failed.Why);
        if (Replica.Log.Count == 0) Context.Parent.Tell(new ObjectsProtocol.GaveUp(_id));
    }

    private void AskAgain()
    {
        foreach (var (question, asker) in _waiting.Take()) Self.Tell(question, asker);
    }
}
