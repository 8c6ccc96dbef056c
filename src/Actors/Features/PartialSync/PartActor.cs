using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Gossip;
using Hhs.Actors.Mesh;
using Hhs.Actors.Parts;
using Hhs.Actors.Telemetry;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Protocols.Parts;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Objects;

/// <summary>A part of one object in a node: carries out what its <see cref="PartMachine"/> decides. It is its own gossip channel.</summary>
/// <remarks>
/// Phases: Finding (the create entry is asked for), Taking (a state that is believed is looked for), Standing, and perhaps Whole.
/// Questions wait for a state, and are refused when the time for that is up.
/// </remarks>
internal sealed partial class PartActor : HandlerActor, IWithTimers
{
    private readonly ActorNote _note = ActorNote.Begin(Context, "judges, stores and shows a part of one object");
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ContentHash _id;
    private readonly ObjectServices _services;
    private readonly TopicPeers _peers;
    private readonly ObservedObjects _observed;
    private readonly ReplicaSetup _setup;
    private readonly LocalPart _part;
    private readonly PartMachine _machine;
    private readonly bool _thenWhole;
    private object? _received;

    public static Props Props(ContentHash id, PartTerms terms, ObjectServices services) => Akka.Actor.Props.Create(() => new PartActor(id, terms, services));

    public PartActor(ContentHash id, PartTerms terms, ObjectServices services)
    {
        (_id, _services, _thenWhole) = (id, services, terms.ThenWhole);
        (_peers, _observed) = (new(id.ToString()), new(services));
        _setup = services.SetupWith(_observed);
        var trusting = terms with { Trusted = [.. terms.Trusted, .. services.NamedPeers] };
        _part = new(id, trusting, services.Journal, services.Types, _observed, services.Identity, services.Random)
        {
            CallFailed = ObjectActor.LogsCalls(_log, id),
        };
        _part.Open(Observe);
        _machine = new PartMachine(_part, services.Sync, _setup, CarryOut, CarryOut);
        ReceiveWhole();
        ReceivePeers();
        ReceiveQuestions();
        _machine.Start();
        if (_part.Object is null) Timers.StartPeriodicTimer(nameof(GiveUp), GiveUp.Instance, services.Settings.FetchTimeout);
        else Stand();
        NotePhase();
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
        _machine.End(new(RejectCode.Declined, "the part was stopped"), forSubscribers: new(RejectCode.Declined, "the part was stopped: subscribe again"));
    }

    // A question with a time is unpacked here, as an object does.
    protected override bool AroundReceive(Receive receive, object message)
    {
        _received = message;
        if (message is not ObjectProtocol.Awaited awaited) return base.AroundReceive(receive, message);
        return awaited.IsLate || base.AroundReceive(receive, awaited.Question);
    }

    private protected override TimeSpan Now => _setup.Now();

    private void ReceivePeers()
    {
        Receive<MeshProtocol.PeerJoined>(joined =>
        {
            if (_whole is null) Advance(_peers.Add(joined, Now));   // else that is about to have the topic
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
    }

    private void ReceiveQuestions()
    {
        Receive<GiveUp>(_ => _machine.RefuseWaiting(new(RejectCode.TimedOut, WhyNot.Why)));
        Receive<GetTrouble>(_ => Sender.Tell(WhyNot));
        Receive<ObjectProtocol.GetProgress>(progress => _whole.Forward(progress), _ => _whole is not null);
        Receive<ObjectProtocol.GetProgress>(_ => { ProgressAsync(_machine.AskProgress(), Context.Parent, [.. _observed.Ids]).PipeTo(Sender); });
        Receive<ObjectProtocol.AwaitProgress>(_ => Sender.Tell(new ObjectProtocol.Refused(new(RejectCode.Unsupported, "a part has no long polls"))));
        Receive<ObjectProtocol.Grew>(grew =>
        {
            Context.Watch(Sender);
            if (_observed.Grew(grew)) _machine.ReferencesGrew();
        });
        Receive<ObjectProtocol.FollowLost>(_ => _observed.Follow(_id, Context.Parent));
        Receive<ObjectActor.Passivate>(_ => Context.Parent.Tell(new ObjectsProtocol.StaysAwake(_id)));   // a sleeping part would not be kept up
        Receive<ObjectActor.EndUnknown>(_ => Context.Parent.Tell(new ObjectsProtocol.StaysAwake(_id)));
        Receive<Terminated>(gone => _machine.Forget(gone.ActorRef));
        ReceiveAny(message =>
        {
            if (message is ObjectProtocol.Subscribe) Context.Watch(Sender);
            _machine.Say(_received!, Sender);
        });
    }

    private void Advance(SyncInput input)
    {
        _machine.Advance(input);
        NotePhase();
    }

    private void NotePhase() => _note.Phase = _part switch
    {
        { Create: null } => "Finding",
        { Object: null } => "Taking",
        _ => "Standing",
    };

    private void CarryOut(ObjectEffect effect)
    {
        switch (effect)
        {
            case ObjectEffect.Answer(IActorRef to, var message): to.Tell(message); break;
            case ObjectEffect.AskAgain: AskAgain(); break;
            case ObjectEffect.GiveUp: Context.Parent.Tell(new ObjectsProtocol.DropPart(_id)); break;   // it will never come
            case ObjectEffect.RefuseSoon(IActorRef to, var refusal): ObjectServices.RefuseSoon(Context, to, refusal); break;
            case ObjectEffect.Seek: Timers.StartSingleTimer(nameof(GiveUp), GiveUp.Instance, _services.Settings.FetchTimeout); break;
            case ObjectEffect.Stands:
                PartMetrics.Taken();
                Stand();
                break;
            case ObjectEffect.Tell(IActorRef to, var change): to.Tell(new ObjectProtocol.Changed(_id, change)); break;
            case ObjectEffect.Warn(var what): _log.Warning("Part of object {0}: {1}", _id, what); break;
            case ObjectEffect.Wrote: break;
            default: throw new UnreachableException(effect.GetType().Name);   // a new effect must be carried out here
        }
    }

    private void CarryOut(SyncEffect effect)
    {
        switch (effect)
        {
            case SyncEffect.ArmTimer(var timer, var after): Timers.StartSingleTimer(timer, timer, after); break;
            case SyncEffect.CancelTimer(var timer): Timers.Cancel(timer); break;
            case SyncEffect.Issue(var what): _log.Warning("Part of object {0}: {1}", _id, what); break;
            case SyncEffect.Misbehaved misbehaved: _peers.Charge(misbehaved); break;
            // Peers talk to the whole object now. They still get what was written here.
            case SyncEffect.Send(_, var message) when _whole is not null && PartMessage.IsOne(message.Span): break;
            case SyncEffect.Send(var peer, var message): _peers.Send(peer, message); break;
            default: throw new UnreachableException(effect.GetType().Name);   // a new effect must be carried out here
        }
    }

    private void Stand()
    {
        Timers.Cancel(nameof(GiveUp));
        Observe(_part.Object!.Replica.References);
        if (_thenWhole) FetchWhole();
    }

    private void Observe(IEnumerable<ContentHash> references)
    {
        if (_observed.Observe(references)) _observed.Follow(_id, Context.Parent);
    }

    private void AskAgain()
    {
        foreach (var (question, asker) in _machine.TakeWaiting()) Self.Tell(question, (IActorRef)asker);
    }

    // How far the part has come, and the objects with it that it is judged by: they are always here whole.
    private static async Task<SyncProgress> ProgressAsync(SyncProgress part, IActorRef registry, ContentHash[] observed)
    {
        var asked = observed.Select(id => registry.Ask(new ObjectsProtocol.ToObject(id, ObjectProtocol.GetProgress.Instance), AnswerWithin)).ToArray();
        foreach (var its in (await Task.WhenAll(asked).ConfigureAwait(false)).OfType<SyncProgress>())
        {
            part = part with
            {
                Unheard = part.Unheard + its.Unheard,
                Behind = part.Behind + its.Behind,
                Waiting = part.Waiting + its.Waiting,
                IsUnderWay = part.IsUnderWay || its.IsUnderWay,
            };
        }
        return part;
    }
}
