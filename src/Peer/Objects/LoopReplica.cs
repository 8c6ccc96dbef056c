using System.Diagnostics;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Types;
using Hhs.Protocols;
using Hhs.Protocols.Sync;

namespace Hhs.Peer.Objects;

/// <summary>The base class that drives one object on the event loop. It executes the effects that full and partial copies have in common.</summary>
/// <remarks>The sender of a request is either the <see cref="TaskCompletionSource{TResult}"/> of a call, or a <see cref="ChangeReader"/>.</remarks>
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

    /// <summary>The state machine that makes the decisions for this object.</summary>
    public abstract ReplicaMachine Machine { get; }

    /// <summary>The object with its log; null while a partial copy has no data yet.</summary>
    public virtual LocalObject? Local => Machine.Local;

    /// <summary>The instance of the object's data type; null until the create entry has arrived.</summary>
    public ReplicatedObject? Object => Local?.Replica.Object;

    /// <summary>The objects that this object depends on for validation, such as its permissions.</summary>
    public IEnumerable<ContentHash> References => Local?.Replica.References ?? [];

    /// <summary>The <see cref="References"/> that are held open for this object.</summary>
    public HashSet<ContentHash> Observed { get; } = [];

    public bool IsHere => Local?.Durable.Count > 0;

    public bool HasPeers => _peers.Count > 0;

    /// <summary>Whether the object was used since the last scan for idle objects.</summary>
    public bool WasUsed { get; set; } = true;

    /// <summary>
    /// Whether the object is being requested from peers. A new local object is not requested, even before it is stored, because no peer has it.
    /// </summary>
    public virtual bool IsSought => !IsHere;

    /// <summary>Handles a request of <see cref="ObjectProtocol"/>, and sends the response to <paramref name="asker"/>.</summary>
    public virtual void Say(object message, object asker)
    {
        if (message is ObjectProtocol.GetProgress) Answer(asker, AskProgress(null));
        else if (message is ObjectProtocol.GetProgressWith(var keys)) Answer(asker, AskProgress(keys));
        else if (message is ObjectProtocol.AwaitProgress question) _waiters.Add(question, asker);
        else if (!Machine.Say(message, asker)) throw new UnreachableException(message.GetType().Name);   // The machine must handle every new message.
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

    /// <summary>Closes the object, for example because it is reloaded or deleted, or because the peer has stopped.</summary>
    public virtual void End(Reject why)
    {
        _isOver = true;
        _timers.CancelAll();
        Machine.End(why, forSubscribers: why);
    }

    protected LoopObjects Objects { get; }

    protected EventLoop Loop => Objects.Loop;

    /// <summary>
    /// Returns the sync progress with the peers that have the given key ids, or with all peers for null. A partial copy always counts all peers.
    /// </summary>
    protected abstract SyncProgress AskProgress(ContentHash[]? keys);

    /// <summary>Passes an input to the sync state machine, and executes the resulting effects.</summary>
    protected abstract void Step(SyncInput input);

    protected void Advance(SyncInput input)
    {
        if (!_isOver) Step(input);
        if (input is not (SyncInput.TimerFired or SyncInput.Drained)) Objects.Moved?.Invoke(Id);
        // Answer later, because an answered call continues inline, which must not happen within a step.
        if (!_waiters.IsEmpty) Loop.Post(() => AnswerWaiters(isTimeUp: false));
    }

    protected virtual void CarryOut(ObjectEffect effect)
    {
        switch (effect)
        {
            case ObjectEffect.Answer(var to, var message): Answer(to, message); break;
            case ObjectEffect.AskAgain: AskAgain(); break;
            case ObjectEffect.GiveUp: break;   // The object stays open.
            // No local write can be in transit on one thread.
            case ObjectEffect.RefuseSoon(var to, var refusal): Answer(to, refusal); break;
            case ObjectEffect.Tell(ChangeReader to, var change): to.Changes.Writer.TryWrite(change); break;
            case ObjectEffect.Warn(var what): Objects.Note($"object {Id.Short}: {what}"); break;
            case ObjectEffect.Wrote(var entries, var by): Objects.Wrote(this, entries, by); break;
            default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case above.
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
            default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case above.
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

    // The query excludes entries that are not stored yet, because they are reported as a change later.
    private void AskFirst(ChangeReader reader)
    {
        if (reader.First is { } first) Say(new ObjectProtocol.Ask(first, Local!.HasUnstored ? Local.Durable.Frontier : null), reader);
    }

    private void Send(PeerId peer, ReadOnlyMemory<byte> message) =>
        _peers.GetValueOrDefault(peer)?.Send(Topic, message, () => Advance(new SyncInput.Drained(peer, message.Length, Loop.Now)));
}
