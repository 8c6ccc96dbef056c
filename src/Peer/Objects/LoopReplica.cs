using System.Diagnostics;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Types;
using Hhs.Protocols;
using Hhs.Protocols.Sync;

namespace Hhs.Peer.Objects;

/// <summary>Replica of one object on the event loop, all of it or a part: carries out the effects that both have.</summary>
/// <remarks>An asker is a call's <see cref="TaskCompletionSource{TResult}"/>, or a <see cref="ChangeReader"/>.</remarks>
internal abstract class LoopReplica
{
    private readonly Dictionary<PeerId, ISyncLink> _peers = [];
    private readonly LoopTimers<SyncTimer> _timers;
    private readonly ProgressWaiters _waiters;
    private bool _isOver;

    protected LoopReplica(ContentHash id, LoopObjects objects)
    {
        (Id, Topic, Objects) = (id, id.ToString(), objects);
        _timers = new(Loop, timer => Advance(new SyncInput.TimerFired(timer, Loop.Now)));
        _waiters = new(AskProgress, (asker, progress) => Answer(asker, progress), after => Loop.After(after, () => AnswerWaiters(isTimeUp: true)));
    }

    public ContentHash Id { get; }

    public string Topic { get; }

    /// <summary>Makes its decisions.</summary>
    public abstract ReplicaMachine Machine { get; }

    /// <summary>The object with its log; null before there is something to show of a part.</summary>
    public virtual LocalObject? Local => Machine.Local;

    /// <summary>The object under its type's rules; null until something of it is here.</summary>
    public ReplicatedObject? Object => Local?.Replica.Object;

    /// <summary>The objects that it is judged by.</summary>
    public IEnumerable<ContentHash> References => Local?.Replica.References ?? [];

    /// <summary>Those of <see cref="References"/> that are kept beside it.</summary>
    public HashSet<ContentHash> Observed { get; } = [];

    public bool IsHere => Local?.Durable.Count > 0;

    public bool HasPeers => _peers.Count > 0;

    /// <summary>Whether it was asked for since the last look for idle objects.</summary>
    public bool WasUsed { get; set; } = true;

    /// <summary>Whether peers are asked for it. Nobody has what was made here and is not stored yet.</summary>
    public virtual bool IsSought => !IsHere;

    /// <summary>Something of <see cref="ObjectProtocol"/> is said to the object.</summary>
    public virtual void Say(object message, object asker)
    {
        if (message is ObjectProtocol.GetProgress) Answer(asker, AskProgress(null));
        else if (message is ObjectProtocol.GetProgressWith(var keys)) Answer(asker, AskProgress(keys));
        else if (message is ObjectProtocol.AwaitProgress question) _waiters.Add(question, asker);
        else if (!Machine.Say(message, asker)) throw new UnreachableException(message.GetType().Name);   // a new message must be understood there
    }

    public void Joined(ISyncLink link)
    {
        _peers[link.Peer] = link;
        Advance(link.JoinedAt(Loop.Now));
    }

    public virtual void Left(PeerId peer)
    {
        _peers.Remove(peer);
        Advance(new SyncInput.PeerLeft(peer, Loop.Now));
    }

    public void Arrived(PeerId peer, ReadOnlyMemory<byte> message) => Advance(new SyncInput.MessageArrived(peer, message, Loop.Now));

    /// <summary>Nothing more comes of the object: it is read again from the journal, or the peer has stopped.</summary>
    public virtual void End(Reject why)
    {
        _isOver = true;
        _timers.CancelAll();
        Machine.End(why, forSubscribers: why);
    }

    protected LoopObjects Objects { get; }

    protected EventLoop Loop => Objects.Loop;

    /// <summary>The progress with the peers that have these key ids; null for all peers, which a part always counts.</summary>
    protected abstract SyncProgress AskProgress(ContentHash[]? keys);

    /// <summary>Gives an input to the sync, and carries out what comes of it.</summary>
    protected abstract void Step(SyncInput input);

    protected void Advance(SyncInput input)
    {
        if (!_isOver) Step(input);
        if (input is not (SyncInput.TimerFired or SyncInput.Drained)) Objects.Moved?.Invoke(Id);
        if (!_waiters.IsEmpty) Loop.Post(() => AnswerWaiters(isTimeUp: false));   // a call goes on at once when it is answered, so not within a step
    }

    protected virtual void CarryOut(ObjectEffect effect)
    {
        switch (effect)
        {
            case ObjectEffect.Answer(var to, var message): Answer(to, message); break;
            case ObjectEffect.AskAgain: AskAgain(); break;
            case ObjectEffect.GiveUp: break;   // the object stays open
            case ObjectEffect.RefuseSoon(var to, var refusal): Answer(to, refusal); break;   // on one thread nothing is on its way
            case ObjectEffect.Tell(ChangeReader to, var change): to.Changes.Writer.TryWrite(change); break;
            case ObjectEffect.Warn(var what): Objects.Note($"object {Id.Short}: {what}"); break;
            case ObjectEffect.Wrote(var entries, var by): Objects.Wrote(this, entries, by); break;
            default: throw new UnreachableException(effect.GetType().Name);   // a new effect must be carried out
        }
    }

    protected virtual void CarryOut(SyncEffect effect)
    {
        switch (effect)
        {
            case SyncEffect.ArmTimer(var timer, var after): _timers.Arm(timer, after); break;
            case SyncEffect.CancelTimer(var timer): _timers.Cancel(timer); break;
            case SyncEffect.Issue(var what): Objects.Note($"object {Id.Short}: {what}"); break;
            case SyncEffect.Misbehaved(var peer, var why, var charge): _peers.GetValueOrDefault(peer)?.Charge(why, charge); break;
            case SyncEffect.Send(var peer, var message): Send(peer, message); break;
            default: throw new UnreachableException(effect.GetType().Name);   // a new effect must be carried out
        }
    }

    protected void Answer(object to, object message)
    {
        switch (to, message)
        {
            case (TaskCompletionSource<object> call, _): call.TrySetResult(message); break;
            case (ChangeReader reader, ObjectProtocol.Subscribed): AskFirst(reader); break;
            case (ChangeReader reader, ObjectProtocol.Answered(var value)): reader.Changes.Writer.TryWrite(value); break;
            case (ChangeReader reader, ObjectProtocol.Refused refused): reader.Changes.Writer.TryComplete(Refusals.ExceptionOf(refused, Id)); break;
            default: throw new UnreachableException($"{message.GetType().Name} for {to.GetType().Name}");
        }
    }

    protected void AskAgain()
    {
        foreach (var (question, asker) in Machine.TakeWaiting())
        {
            if (asker is ChangeReader reader && question is ObjectProtocol.Ask) AskFirst(reader);
            else Say(question, asker);
        }
    }

    private void AnswerWaiters(bool isTimeUp)
    {
        if (!_isOver) _waiters.Answer(isTimeUp);
    }

    // Entries that are not stored yet stay out of the answer: they are told as a change later.
    private void AskFirst(ChangeReader reader)
    {
        if (reader.First is { } first) Say(new ObjectProtocol.Ask(first, Local!.HasUnstored ? Local.Durable.Frontier : null), reader);
    }

    private void Send(PeerId peer, ReadOnlyMemory<byte> message) =>
        _peers.GetValueOrDefault(peer)?.Send(Topic, message, () => Advance(new SyncInput.Drained(peer, message.Length, Loop.Now)));
}
