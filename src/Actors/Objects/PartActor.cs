using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Gossip;
using Hhs.Actors.Mesh;
using Hhs.Actors.Telemetry;
using Hhs.Actors.Parts;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Protocols.Parts;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Objects;

/// <summary>A part of one object: takes the place of the object's actor and of its gossip channel.</summary>
/// <remarks>
/// Phases: Finding (the create entry is asked for), Taking (a state that is believed is looked for), Standing, and Whole if it is to come to that. Who asks something before there is a base is
/// answered when there is one, or when the time for that is up.
/// </remarks>
internal sealed partial class PartActor : HandlerActor, IWithTimers
{
    private readonly ActorNote _note = ActorNote.Begin(Context, "judges, stores and shows a part of one object");
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly long _started = Stopwatch.GetTimestamp();
    private readonly ContentHash _id;
    private readonly ObjectServices _services;
    private readonly TopicPeers _peers;
    private readonly Subscribers<IActorRef> _subscribers;
    private readonly WaitingQuestions<IActorRef> _waiting = new((asker, answer) => asker.Tell(answer));
    private readonly ObservedObjects _observed;
    private readonly LocalPart _part;
    private readonly PartSync _machine;
    private readonly ObjectSync _sync;
    private readonly bool _thenWhole;
    private object? _received;

    public static Props Props(ContentHash id, PartTerms terms, ObjectServices services) => Akka.Actor.Props.Create(() => new PartActor(id, terms, services));

    public PartActor(ContentHash id, PartTerms terms, ObjectServices services)
    {
        (_id, _services, _thenWhole) = (id, services, terms.ThenWhole);
        (_peers, _sync) = (new(id.ToString()), new(id));
        _observed = new(services);
        _subscribers = new(_observed, (subscriber, what) => subscriber.Tell(what as ObjectProtocol.Refused ?? (object)new ObjectProtocol.Changed(id, what)));
        var trusting = terms with { Trusted = [.. terms.Trusted, .. services.NamedPeers] };
        _part = new(id, trusting, services.Journal, services.Types, _observed, services.Identity, services.Random)
        {
            CallFailed = ObjectActor.LogsCalls(_log, id),
        };
        _machine = new(_part, services.Random, services.Sync);
        _part.Open(Observe);
        if (_part.Object is null) Find();
        else
        {
            _part.Found(_part.Create!);
            Carry(_sync.Start(_machine.Advance, Now));
            Stand();
        }
        services.Mesh.Tell(new MeshProtocol.OpenTopic(id, Self));
    }

    private sealed record GiveUp
    {
        public static readonly GiveUp Instance = new();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PostStop()
    {
        _services.Mesh.Tell(new MeshProtocol.CloseTopic(_id, Self));
        _waiting.Refuse(Refusal("the part was stopped"));
        _subscribers.End(Refusal("the part was stopped: subscribe again"));
    }

    private TimeSpan Now => Stopwatch.GetElapsedTime(_started);

    private void Find()
    {
        Timers.StartPeriodicTimer(nameof(GiveUp), GiveUp.Instance, _services.Settings.FetchTimeout);
        Become(_note.Enter(Finding));
        Carry(_sync.Seek(within: null, Now));
    }

    private void Finding() => ReceiveCommon();

    private void Taking() => ReceiveCommon();

    private void Standing()
    {
        Receive<ObjectProtocol.Ask>(ask => { if (_waiting.Answer(_part.Object!, ask, _received!, Sender) is { } missing) _services.EndWaitOffline(Context, missing); });
        Receive<ObjectProtocol.Apply>(_ => Wait(), _ => _isHandingOver);
        Receive<ObjectProtocol.ApplyAll>(_ => Wait(), _ => _isHandingOver);
        Receive<ObjectProtocol.Apply>(apply => OnApply([apply.Command]));
        Receive<ObjectProtocol.ApplyAll>(all => OnApply(all.Commands));
        Receive<ObjectProtocol.Subscribe>(subscribe =>
        {
            _subscribers.Add(Sender, subscribe.Delta, _part.Object!);
            Context.Watch(Sender);
            Sender.Tell(new ObjectProtocol.Subscribed(_part.Frontier));
        });
        Receive<ObjectProtocol.GetLog>(_ => Sender.Tell(Refusal("only a part of the object is here, and not its log: take the whole object")));
        Receive<ObjectProtocol.ShareWith>(_ => Sender.Tell(Refusal("only a part of the object is here: take the whole object")));
        Receive<ObjectProtocol.GetStatus>(_ => Sender.Tell(Status));
        Receive<ObjectProtocol.Open>(open =>
        {
            if (!open.IsAsWanted || !_part.IsLacking) Sender.Tell(Status);
            else
            {
                Wait();
                Timers.StartSingleTimer(nameof(GiveUp), GiveUp.Instance, _services.Settings.FetchTimeout);
            }
        });
        Receive<Terminated>(gone => _subscribers.Remove(gone.ActorRef), gone => !gone.ActorRef.Equals(_whole));
        ReceiveCommon();
    }

    private void ReceiveCommon()
    {
        ReceiveWhole();
        Receive<MeshProtocol.PeerJoined>(joined =>
        {
            if (_whole is not null) return;   // it is about to have the topic
            Advance(_peers.Add(joined, Now));
        });
        Receive<MeshProtocol.PeerLeft>(left =>
        {
            if (_peers.Remove(left.Peer)) Advance(new SyncInput.PeerLeft(left.Peer, Now));
        });
        Receive<MeshProtocol.TopicMessage>(message =>
        {
            Advance(new SyncInput.MessageArrived(message.Peer, message.Message, Now));
            message.Release();
        });
        Receive<MeshProtocol.TopicDrained>(drained => Advance(new SyncInput.Drained(drained.Peer, drained.Bytes, Now)));
        Receive<SyncTimer>(timer => Advance(new SyncInput.TimerFired(timer, Now)));
        Receive<GiveUp>(_ => _waiting.Refuse(Late(WhyNot)));
        Receive<GetTrouble>(_ => Sender.Tell(WhyNot));
        Receive<ObjectProtocol.GetProgress>(progress => _whole.Forward(progress), _ => _whole is not null);
        Receive<ObjectProtocol.GetProgress>(_ =>
        {
            if (_part.OwnUncovered.Count > 0) Advance(new SyncInput.Awaited(Now));
            ProgressAsync(_part.ProgressOf(_machine.Progress), Context.Parent, [.. _observed.Ids]).PipeTo(Sender);
        });
        Receive<ObjectProtocol.Grew>(grew =>
        {
            Context.Watch(Sender);
            if (_observed.Grew(grew)) OnReferencesGrew();
        });
        Receive<ObjectProtocol.FollowLost>(_ => _observed.Follow(_id, Context.Parent));
        Receive<ObjectActor.Passivate>(_ => Context.Parent.Tell(new ObjectsProtocol.StaysAwake(_id)));   // who sleeps does not follow
        Receive<ObjectActor.EndUnknown>(_ => Context.Parent.Tell(new ObjectsProtocol.StaysAwake(_id)));
        Receive<ObjectProtocol.Take>(_ => Sender.Tell(Refusal("a part of the object is here: drop it before you bring in the whole")));
        Receive<ObjectProtocol.CreateWith>(_ => Sender.Tell(new ObjectProtocol.Applied(_id)));
        ReceiveAny(message =>
        {
            if (ObjectProtocol.IsQuestion(message)) Wait();
        });
    }

    // A question with a time is unpacked here, as an object does.
    protected override bool AroundReceive(Receive receive, object message)
    {
        _received = message;
        if (message is ObjectProtocol.Awaited awaited && (_part.Object is not null || awaited.Question is GetTrouble or ObjectProtocol.GetProgress))
        {
            if (awaited.IsLate) return true;
            message = awaited.Question;
        }
        return base.AroundReceive(receive, message);
    }

    private void OnApply(IReadOnlyList<IObjectCommand> commands)
    {
        var (admitted, last, refused) = _part.Write(commands);
        Sender.Tell((object?)refused ?? new ObjectProtocol.Applied(last));
        if (admitted.Count > 0) Hear(new(admitted, [], []));
    }

    private void Hear(ObjectProtocol.Judged judged)
    {
        foreach (var input in judged.Inputs(Now)) Advance(input);
        _subscribers.Tell(_part.Object!);
    }

    private void Wait() => _waiting.Add(_received!, Sender, ObjectProtocol.NotHere(_id));

    private void OnFound(Entry create)
    {
        if (_part.Found(create) is { } why)
        {
            _log.Warning("Part of object {0}: {1}", _id, why.Detail);
            _waiting.Refuse(new(why));
            Context.Parent.Tell(new ObjectsProtocol.DropPart(_id));   // it will never come
            return;
        }
        Become(_note.Enter(Taking));
        Carry(_sync.Start(_machine.Advance, Now));
    }

    private void OnBaseMoved(SyncEffect.BaseMoved claimed)
    {
        var moved = _part.Move(claimed, DateTimeOffset.UtcNow, Now);
        if (moved is SyncInput.EntryRefused refused) _log.Warning("Part of object {0}: {1} claims a state that is none of the object: {2}", _id, claimed.Claim.Author.KeyId, refused.Why.Detail);
        if (moved is not SyncInput.EntriesAdmitted)
        {
            Advance(moved);
            return;
        }
        PartMetrics.Taken();
        Stand();
        Advance(moved);
        AnswerWaiting();
    }

    private void Stand()
    {
        Timers.Cancel(nameof(GiveUp));
        Become(_note.Enter(Standing));
        Observe(_part.Object!.Replica.References);
        _subscribers.Tell(_part.Object);
        if (_thenWhole) FetchWhole();
    }

    private ObjectProtocol.Status Status => new(_id, _part.Object!.Replica.Object!.TypeId, _part.Entries, _part.Frontier) { Part = _part.Status };

    private void Observe(IEnumerable<ContentHash> references)
    {
        if (_observed.Observe(references)) _observed.Follow(_id, Context.Parent);
    }

    // How far the part has come, and the objects with it that it is judged by: they are always here whole.
    private static async Task<SyncProgress> ProgressAsync(SyncProgress part, IActorRef registry, ContentHash[] observed)
    {
        var asked = observed.Select(id => registry.Ask(new ObjectsProtocol.ToObject(id, ObjectProtocol.GetProgress.Instance), AnswerWithin)).ToArray();
        foreach (var its in (await Task.WhenAll(asked).ConfigureAwait(false)).OfType<SyncProgress>())
        {
            bool isUnderWay = part.IsUnderWay || its.IsUnderWay;
            part = part with { Unheard = part.Unheard + its.Unheard, Behind = part.Behind + its.Behind, Waiting = part.Waiting + its.Waiting, IsUnderWay = isUnderWay };
        }
        return part;
    }

    private void OnReferencesGrew()
    {
        if (_part.Object is { } here) _subscribers.Tell(here);
        AnswerWaiting();
    }

    private void AnswerWaiting()
    {
        foreach (var (question, asker) in _waiting.Take()) Self.Tell(question, asker);
    }

    private void Advance(SyncInput input) => Carry(_sync.Advance(input));

    private void Carry(IReadOnlyList<SyncEffect> effects)
    {
        foreach (var effect in effects) CarryOut(effect);
    }

    private void CarryOut(SyncEffect effect)
    {
        switch (effect)
        {
            case SyncEffect.ArmTimer(var timer, var after): Timers.StartSingleTimer(timer, timer, after); break;
            case SyncEffect.BaseMoved moved: OnBaseMoved(moved); break;
            case SyncEffect.CancelTimer(var timer): Timers.Cancel(timer); break;
            case SyncEffect.Found(var create): OnFound(create); break;
            case SyncEffect.GaveUp: break;   // it is looked for as long as the node runs
            case SyncEffect.Issue(var what): _log.Warning("Part of object {0}: {1}", _id, what); break;
            case SyncEffect.Misbehaved misbehaved: _peers.Charge(misbehaved); break;
            case SyncEffect.Offer(_, var entries): Hear(_part.Judge(entries)); break;
            case SyncEffect.Send(_, var message) when _whole is not null && PartMessage.IsOne(message.Span): break;   // peers talk to the whole object now; what was written here they still get
            case SyncEffect.Send(var peer, var message): _peers.Send(peer, message); break;
            default: throw new UnreachableException(effect.GetType().Name);   // a new effect must be carried out here
        }
    }

    private static ObjectProtocol.Refused Refusal(string detail) => new(new(RejectCode.Declined, detail));
}
