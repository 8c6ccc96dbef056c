using System.Diagnostics;
using System.Threading.Channels;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Types;
using Hhs.Protocols;
using Hhs.Protocols.Sync;

namespace Hhs.Peer.Objects;

/// <summary>Replica of one object in a tab, all of it or a part: answers the page, tells it of changes, and runs the sync machine on the event loop.</summary>
internal abstract class LoopReplica(ContentHash id, LoopObjects objects)
{
    private readonly Dictionary<SyncTimer, IDisposable> _timers = [];
    private readonly WaitingQuestions<TaskCompletionSource<object>> _waiting = new((asker, answer) => asker.TrySetResult(answer), asker => asker.Task.IsCompleted);
    private readonly ObjectSync _sync = new(id);

    public ContentHash Id => id;

    public string Topic { get; } = id.ToString();

    /// <summary>The object with its log; null before there is something to show of a part.</summary>
    public abstract LocalObject? Local { get; }

    /// <summary>The object under its type's rules; null until something of it is here.</summary>
    public ReplicatedObject? Object => Local?.Replica.Object;

    /// <summary>The objects that it is judged by.</summary>
    public IEnumerable<ContentHash> References => Local?.Replica.References ?? [];

    /// <summary>Those of <see cref="References"/> that are kept beside it.</summary>
    public HashSet<ContentHash> Observed { get; } = [];

    /// <summary>See <see cref="LocalObject.Status"/>.</summary>
    public abstract object Status { get; }

    public bool IsHere => Local?.Durable.Count > 0;

    /// <summary>Whether peers are asked for it. Nobody has what was made here and is not stored yet.</summary>
    public virtual bool IsSought => !IsHere;

    /// <summary>Something of <see cref="ObjectProtocol"/> is said to the object.</summary>
    public virtual void Say(object message, TaskCompletionSource<object> answer)
    {
        switch (message)
        {
            case ObjectProtocol.GetProgress: answer.TrySetResult(Progress); break;
            case ObjectProtocol.GetStatus: answer.TrySetResult(Status); break;
            case ObjectProtocol.Open when IsHere: answer.TrySetResult(Status); break;
            case ObjectProtocol.Open:
            case not null when Local is null: _waiting.Add(message, answer, ObjectProtocol.NotHere(id)); break;
            case ObjectProtocol.ShareWith(var original):
                answer.TrySetResult((object?)Objects.ShareWith(this, original) ?? new ObjectProtocol.Applied(id));
                break;
            case ObjectProtocol.Apply apply: OnApply([apply.Command], answer); break;
            case ObjectProtocol.ApplyAll all: OnApply(all.Commands, answer); break;
            case ObjectProtocol.Ask ask:
                if (_waiting.Answer(Local!, ask, ask, answer) is { } missing && Objects.AreAlone) answer.TrySetResult(WaitingQuestions<TaskCompletionSource<object>>.Never(missing));
                break;
            case ObjectProtocol.GetLog get: answer.TrySetResult(Local!.Log(get)); break;
            default: throw new UnreachableException(message?.GetType().Name);   // a new message must be understood here
        }
    }

    /// <summary>Tells a reader of each change from now on; with a question, its answer comes first.</summary>
    public virtual void Subscribe(IObjectDelta delta, IObjectQuery? first, ChannelWriter<object> changes)
    {
        Subscribers.Add(changes, delta, Local!);
        if (first is null) return;
        try
        {
            object answer = Local!.Answer(new(first));
            Tell(changes, (answer as ObjectProtocol.Answered)?.Value ?? answer);
        }
        catch (MissingDependencyException missing)
        {
            Tell(changes, new ObjectProtocol.Refused(new(RejectCode.Declined, missing.Message)));
        }
    }

    public virtual void Unsubscribe(ChannelWriter<object> changes) => Subscribers.Remove(changes);

    /// <summary>Another object has grown, by which this one may be judged.</summary>
    public virtual void Retry()
    {
        AskAgain();
        if (Local is { } local) Subscribers.Tell(local);
    }

    public void Joined(ISyncLink link)
    {
        Peers[link.Peer] = link;
        Advance(link.JoinedAt(Loop.Now));
    }

    public virtual void Left(PeerId peer)
    {
        Peers.Remove(peer);
        Advance(new SyncInput.PeerLeft(peer, Loop.Now));
    }

    public void Arrived(PeerId peer, ReadOnlyMemory<byte> message) => Advance(new SyncInput.MessageArrived(peer, message, Loop.Now));

    /// <summary>Nothing more comes of the object: it is read again from the journal, or the peer has stopped.</summary>
    public virtual void End(Reject why)
    {
        IsOver = true;
        foreach (var timer in _timers.Values) timer.Dispose();
        _timers.Clear();
        _waiting.Refuse(new(why));
        Subscribers.End(new(why));
    }

    protected LoopObjects Objects => objects;

    protected EventLoop Loop => objects.Loop;

    protected Dictionary<PeerId, ISyncLink> Peers { get; } = [];

    protected Subscribers<ChannelWriter<object>> Subscribers { get; } = new(objects, Tell);

    protected bool IsOver { get; private set; }

    protected abstract SyncProgress Progress { get; }

    /// <summary>Writes, and has it stored.</summary>
    protected abstract LocalObject.Written Write(IReadOnlyList<IObjectCommand> commands);

    protected void AskAgain()
    {
        foreach (var (message, answer) in _waiting.Take()) Say(message, answer);
    }

    /// <summary>Looks for the object among peers, as long as the tab is open.</summary>
    protected void Seek()
    {
        if (!Objects.AreAlone) Carry(_sync.Seek(within: null, Loop.Now));
    }

    /// <summary>It is found: a sync machine takes over.</summary>
    protected void Sync(Func<SyncInput, IReadOnlyList<SyncEffect>> machine) => Carry(_sync.Start(machine, Loop.Now));

    /// <summary>A peer has shown it, and it is nothing that can be read here.</summary>
    // Later: who has waited goes on at once, and would do so in the middle of a commit.
    protected void CannotCome(Reject why) => Loop.Post(() => _waiting.Refuse(new(why)));

    protected void Advance(SyncInput input)
    {
        if (!IsOver) Carry(_sync.Advance(input));
    }

    protected virtual void CarryOut(SyncEffect effect)
    {
        switch (effect)
        {
            case SyncEffect.ArmTimer(var timer, var after):
                if (_timers.Remove(timer, out var before)) before.Dispose();
                _timers[timer] = Loop.After(after, () => { if (_timers.Remove(timer)) Advance(new SyncInput.TimerFired(timer, Loop.Now)); });
                break;
            case SyncEffect.CancelTimer(var timer): if (_timers.Remove(timer, out var armed)) armed.Dispose(); break;
            case SyncEffect.GaveUp(var why): CannotCome(why); break;
            case SyncEffect.Issue(var what): objects.Note($"object {id.Short}: {what}"); break;
            case SyncEffect.Misbehaved(var peer, var why, var charge): if (Peers.TryGetValue(peer, out var bad)) bad.Charge(why, charge); break;
            case SyncEffect.Send(var peer, var message):
                if (Peers.TryGetValue(peer, out var to)) to.Send(Topic, message, () => Advance(new SyncInput.Drained(peer, message.Length, Loop.Now)));
                break;
            default: throw new UnreachableException(effect.GetType().Name);   // a new effect must be carried out
        }
    }

    private void OnApply(IReadOnlyList<IObjectCommand> commands, TaskCompletionSource<object> answer)
    {
        var (admitted, last, refused) = Write(commands);
        Objects.Wrote(this, admitted, answer);
        answer.TrySetResult((object?)refused ?? new ObjectProtocol.Applied(last));
    }

    private void Carry(IReadOnlyList<SyncEffect> effects)
    {
        foreach (var effect in effects) CarryOut(effect);
    }

    private static void Tell(ChannelWriter<object> changes, object what)
    {
        if (what is ObjectProtocol.Refused(var why)) changes.TryComplete(new HhsException(why));
        else changes.TryWrite(what);
    }
}
