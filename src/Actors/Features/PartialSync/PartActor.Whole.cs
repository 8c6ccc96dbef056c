using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Parts;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Protocols.Parts;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Objects;

/// <summary>Hand-over from a part to the whole object, where an object was joined by its state: that is read and written meanwhile.</summary>
/// <remarks>
/// An ordinary object is under this one, and has the topic: it fetches and judges the log. When that has the version of the claim, it says what that really
/// comes to. Then it takes over what was written here, and whoever was told of changes; from then on all that is said to this actor is passed on to it.
/// </remarks>
internal sealed partial class PartActor
{
    private IActorRef? _whole;
    private bool _isProven, _isCaught;

    private sealed record LookAtWhole
    {
        public static readonly LookAtWhole Instance = new();
    }

    private sealed record Looked(ObjectProtocol.Status? Status, SyncProgress Progress, ContentHash? Root);

    /// <summary>The whole object has stored all that was written here, but for these.</summary>
    private sealed record TakenOver(IReadOnlyList<Entry> Refused, Reject Why);

    private sealed record NotTakenOver(string Why);

    private void FetchWhole()
    {
        if (_whole is not null) return;
        // They would ask nothing of who holds a part.
        var message = new JsonBuffer();
        new PartMessage.Stands(Position.Empty).Write(message);
        foreach (var peer in _peers.All) _peers.Send(peer, message.Written.ToArray());
        _whole = Context.Watch(Context.ActorOf(ObjectActor.Props(_id, _services), "whole"));
        _whole.Tell(new ObjectProtocol.CreateWith(_part.Create!));
        LookLater();
    }

    private void ReceiveWhole()
    {
        Receive<LookAtWhole>(_ => LookAsync(_whole!, _part.Base!.Tips).PipeTo(Self, failure: _ => new Looked(null, default, null)));
        Receive<Looked>(OnLooked);
        Receive<TakenOver>(OnTakenOver);
        Receive<NotTakenOver>(OnNotTakenOver);
        // What an object says to the registry is for the registry; that it stays awake it need not know.
        Receive<ObjectsProtocol.StaysAwake>(_ => { });
        Receive<ObjectsProtocol.GaveUp>(_ => { });
        Receive<ObjectsProtocol.Follow>(Context.Parent.Forward);
        Receive<ObjectsProtocol.Contradicted>(Context.Parent.Forward);
        Receive<Terminated>(_ => Context.Stop(Self), gone => gone.ActorRef.Equals(_whole));   // it is read again from what is stored
    }

    private void LookLater() => Timers.StartSingleTimer(nameof(LookAtWhole), LookAtWhole.Instance, LookEvery);

    private static async Task<Looked> LookAsync(IActorRef whole, Position tips)
    {
        var status = await whole.Ask(ObjectProtocol.GetStatus.Instance, AnswerWithin).ConfigureAwait(false) as ObjectProtocol.Status;
        object said = await whole.Ask(ObjectProtocol.GetProgress.Instance, AnswerWithin).ConfigureAwait(false);
        if (said is not SyncProgress { IsSynced: true } progress) return new(status, default, null);
        object root = await whole.Ask(new ObjectProtocol.Ask(new StateMessages.GetRoot(), tips), AnswerWithin).ConfigureAwait(false);
        return new(status, progress, root is ObjectProtocol.Answered(ContentHash found) ? found : null);
    }

    private void OnLooked(Looked looked)
    {
        if (looked.Root is not { } root)
        {
            LookLater();
            return;
        }
        _isProven = root == _part.Base!.Root;
        if (!_isProven && !_isCaught) TellOfLie(root);
        // All that it lacks is what was written here since. What is still to be written waits for the whole object.
        _machine.AreWritesHeld = true;
        TakeOverAsync(_whole!, [.. _part.OwnUncovered], _isProven).PipeTo(Self, failure: cause => new NotTakenOver(cause.Message));
    }

    // An object answers Applied also when it has taken only some entries: the store says which.
    private async Task<object> TakeOverAsync(IActorRef whole, Entry[] own, bool isProven)
    {
        if (own.Length > 0) await whole.Ask(new ObjectProtocol.Take(own), AnswerWithin).ConfigureAwait(false);
        var refused = new List<Entry>();
        Reject? first = null;
        foreach (var entry in own.Where(entry => !_services.Journal.Contains(_id, entry.Hash)))
        {
            if (await whole.Ask(new ObjectProtocol.Take([entry]), AnswerWithin).ConfigureAwait(false) is not ObjectProtocol.Refused(var why)) continue;
            bool isNoVerdict = why.Code is RejectCode.Declined or RejectCode.NotStored or RejectCode.TimedOut;
            if (isProven || isNoVerdict) return new NotTakenOver(why.Detail);
            refused.Add(entry);
            first ??= why;
        }
        return new TakenOver(refused, first ?? default);
    }

    private void OnNotTakenOver(NotTakenOver failed)
    {
        _machine.AreWritesHeld = false;
        _log.Warning("Object {0}: changes made before its history arrived are not applied yet: {1}", _id, failed.Why);
        LookLater();
        AskAgain();
    }

    private void OnTakenOver(TakenOver taken)
    {
        _machine.AreWritesHeld = false;
        // On a state that was a lie somebody may have written what cannot stand on the truth: it is kept beside the object, and said.
        if (taken.Refused.Count > 0)
        {
            new SetAsideChanges(_services.Journal, _id).Keep(taken.Refused.Select(entry => entry.Payload));
            _log.Warning("Object {0}: {1} changes based on the false snapshot are not valid in the true state: {2}. "
                + "'hhs log OBJECT --set-aside' lists them", _id, taken.Refused.Count, taken.Why.Detail);
        }
        var known = _isProven ? _part.Frontier : Position.Empty;
        foreach (var (subscriber, subscribe) in _machine.TakeSubscribers()) _whole!.Tell(subscribe with { From = known }, (IActorRef)subscriber);
        Context.Parent.Tell(new ObjectsProtocol.IsWhole(_id));
        Become(_note.Enter(Whole));
        AskAgain();
    }

    private void TellOfLie(ContentHash root)
    {
        var claim = _part.Claim!;
        FalseClaims.Add(_services.Journal, claim);
        _isCaught = true;
        _log.Error(
            "Object {0}: {1} has signed a false state ({2}; by the log it is {3}). What was shown before is wrong. "
                + "Its snapshots are no longer trusted; 'hhs claim --check' shows the proof",
            _id, claim.Author.KeyId, claim.Head.Root, root);
    }

    private void Whole()
    {
        Receive<Terminated>(_ => Context.Stop(Self), gone => gone.ActorRef.Equals(_whole));
        ReceiveAny(message =>
        {
            if (Sender.Equals(_whole)) Context.Parent.Tell(message, _whole);
            else _whole.Forward(message);
        });
    }

    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(30);
}
