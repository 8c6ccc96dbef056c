using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Gossip;
using Hhs.Actors.Journal;
using Hhs.Actors.Telemetry;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Space;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Objects;

/// <summary>Inputs and effects of the object's <see cref="ObjectMachine"/>, as messages between actors.</summary>
public sealed partial class ObjectActor
{
    private IReadOnlyList<ContentHash> _contradicting = [];   // the seals that do, as far as the registry knows
    private int _partFollowers;   // as the metric has them

    private sealed record LookForOwed
    {
        public static readonly LookForOwed Instance = new();
    }

    private void ReceiveInputs()
    {
        Receive<ObjectProtocol.GetProgress>(_ => _gossip.Forward(new ObjectProtocol.AwaitProgress(SyncGoal.None, null)));
        Receive<ObjectProtocol.GetProgressWith>(get => _gossip.Forward(new ObjectProtocol.AwaitProgress(SyncGoal.None, get.Keys)));
        Receive<ObjectProtocol.AwaitProgress>(question => _gossip.Forward(question));
        Receive<GossipActor.FetchFailed>(failed => _machine.CannotCome(failed.Why));
        Receive<SyncEffect.PartAsked>(asked =>
        {
            _machine.PartAsked(asked.From, asked.Message);
            CountPartFollowers(_machine.PartFollowers);
        });
        Receive<GossipActor.PartLeft>(left =>
        {
            _machine.PeerLeft(left.Peer);
            CountPartFollowers(_machine.PartFollowers);
        });
        Receive<ObjectTimer>(timer => _machine.TimerFired(timer));
        Receive<LookForOwed>(_ => _machine.LookForOwed());
        Receive<object>(message =>
        {
            if (message is ObjectProtocol.Subscribe) Context.Watch(Sender);
            return _machine.Say(_received!, Sender);
        });
    }

    private void CarryOut(ObjectEffect effect)
    {
        switch (effect)
        {
            case ObjectEffect.Answer(IActorRef to, var message): to.Tell(message); break;
            case ObjectEffect.ArmTimer(var timer, var after): Timers.StartSingleTimer(timer, timer, after); break;
            case ObjectEffect.AskAgain:
                foreach (var (question, asker) in _machine.TakeWaiting()) Self.Tell(question, (IActorRef)asker);
                break;
            case ObjectEffect.GiveUp(var why):
                _stopped = new(RejectCode.Declined, why.Detail);
                Context.Parent.Tell(new ObjectsProtocol.GaveUp(_id));
                break;
            case ObjectEffect.Gossip(var verdicts, IActorRef offeredBy): offeredBy.Tell(verdicts); break;
            case ObjectEffect.Gossip(var stored, null): _gossip.Tell(_traced.Stored(stored)); break;
            case ObjectEffect.Grew(var entries): OnGrown(entries); break;
            case ObjectEffect.RefuseSoon(IActorRef to, var refusal): ObjectServices.RefuseSoon(Context, to, refusal); break;
            case ObjectEffect.RetryDeferred: _gossip.Tell(GossipActor.Retry.Instance); break;
            case ObjectEffect.Seek seek: _gossip.Tell(new GossipActor.Fetch(seek.PiecesMax)); break;
            case ObjectEffect.Store(var mayBeAtOnce):
                if (Durable.Count == 0) QuietObjects.Note(_services.Journal, Replica.Object);
                StoreNext(mayBeAtOnce);
                break;
            case ObjectEffect.Tell(IActorRef to, var change): to.Tell(new ObjectProtocol.Changed(_id, change)); break;
            case ObjectEffect.TellPart: _gossip.Tell(effect); break;
            case ObjectEffect.Warn(var what): Context.GetLogger().Warning("Object {0}: {1}", _id, what); break;
            case ObjectEffect.Wrote: break;
            default: throw new UnreachableException(effect.GetType().Name);   // a new effect must be carried out here
        }
    }

    private void OnGrown(IReadOnlyList<JournalEntry> entries)
    {
        TellGrown();
        TellContradiction();
        foreach (var follower in _followers) follower.Tell(new ObjectProtocol.Grew(_id, Durable.Count, entries));
    }

    private IReadOnlyList<ContentHash> ContradictingSeals => (Replica.Object as ReplicatedSpace)?.ContradictingSeals(Durable.Version) ?? [];

    private void TellContradiction()
    {
        var seals = ContradictingSeals;
        bool isNews = seals.Count > 0 && !seals.SequenceEqual(_contradicting);
        if (isNews) Context.Parent.Tell(new ObjectsProtocol.Contradicted(_id, ((ReplicatedSpace)Replica.Object!).Create.SealAuthority!, seals));
        _contradicting = seals;
    }

    private void CountPartFollowers(int now)
    {
        if (now != _partFollowers) PartMetrics.Followed(now - _partFollowers);
        _partFollowers = now;
    }
}
