using System.Diagnostics;
using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>The base class that drives one object on the event loop. It executes the effects that full and partial copies have in common.</summary>
/// <remarks>The sender of a request is either the <see cref="TaskCompletionSource{TResult}"/> of a call, or a <see cref="ChangeSubscription"/>.</remarks>
internal abstract class ObjectDriver : ISyncTarget
{
    private readonly Dictionary<PeerId, ISyncConnection> _peers = [];
    private readonly LoopTimers<SyncTimer> _timers;
    private readonly ProgressWaiters _waiters;
    private bool _isClosed;

    protected ObjectDriver(ContentHash id, OpenObjects objects)
    {
        (Id, Topic, Objects) = (id, id.ToString(), objects);
        _timers = new(Loop, timer => Advance(new SyncInput.TimerFired(timer, Loop.Now)));
        // A closed object reports no progress. Its callers then ask again, and reach the reopened object.
        _waiters = new(
            keys => _isClosed ? default : GetProgress(keys),
            (sender, progress) => Respond(sender, progress),
            after => Loop.Schedule(after, () => _waiters!.Answer(isTimeUp: true)));
    }

    public ContentHash Id { get; }

    public string Topic { get; }

    /// <summary>The state machine that makes the decisions for this object.</summary>
    public abstract ObjectMachineBase Machine { get; }

    /// <summary>The object with its log; null while a partial copy has no data yet.</summary>
    public virtual LocalObject? Local => Machine.Local;

    /// <summary>The instance of the object's data type; null until the create entry has arrived.</summary>
    public ReplicatedObject? Object => Local?.Replica.Object;

    /// <summary>The objects that this object depends on for validation, such as its permissions.</summary>
    public IEnumerable<ContentHash> References => Local?.Replica.References ?? [];

    /// <summary>The ids of the <see cref="References"/> that are held open for this object.</summary>
    public HashSet<ContentHash> OpenedDependencies { get; } = [];

    public bool IsStored => Local?.Durable.Count > 0;

    public bool HasPeers => _peers.Count > 0;

    public IEnumerable<ISyncConnection> Peers => _peers.Values;

    /// <summary>Whether the object was used since the last scan for idle objects.</summary>
    public bool WasUsed { get; set; } = true;

    /// <summary>
    /// Whether this peer is asking other peers for the object, because it is not stored locally.
    /// It is false for an object that was just created here and is not stored yet, because no other peer can have it.
    /// </summary>
    public virtual bool IsRequested => !IsStored;

    /// <summary>Returns the connection to a peer that syncs the object, or null.</summary>
    public ISyncConnection? FindPeer(PeerId peer) => _peers.GetValueOrDefault(peer);

    /// <summary>Handles a request of <see cref="ObjectProtocol"/>, and sends the response to <paramref name="sender"/>.</summary>
    public virtual void Handle(object message, object sender)
    {
        if (message is ObjectProtocol.GetProgress) Respond(sender, GetProgress(null));
        else if (message is ObjectProtocol.GetProgressWith(var keys)) Respond(sender, GetProgress(keys));
        else if (message is ObjectProtocol.AwaitProgress request) _waiters.Add(request, sender);
        // The state machine did not recognize the message, which means that a new message type has no handler yet.
        else if (!Machine.Submit(message, sender)) throw new UnreachableException(message.GetType().Name);
    }

    /// <summary>Returns the result of a query, or null if the query is refused or would have to wait.</summary>
    public object? TryAnswerNow(IObjectQuery query)
    {
        var response = new TaskCompletionSource<object>();
        Handle(new ObjectProtocol.Ask(query), response);
        if (!response.TrySetCanceled()) return (response.Task.Result as ObjectProtocol.Answered)?.Value;
        RemoveCaller(response);
        return null;
    }

    /// <summary>Returns the number of this device's writes that no peer has stored.</summary>
    public virtual int CountUndelivered() => GetProgress(null).Untaken;

    /// <inheritdoc cref="ObjectMachineBase.RemoveCaller"/>
    public virtual void RemoveCaller(object caller) => Machine.RemoveCaller(caller);

    public virtual void OnPeerJoined(ISyncConnection connection)
    {
        _peers[connection.Peer] = connection;
        Advance(connection.CreateJoinedInput(Loop.Now));
    }

    public virtual void OnPeerLeft(PeerId peer)
    {
        _peers.Remove(peer);
        Advance(new SyncInput.PeerLeft(peer, Loop.Now));
    }

    public virtual void OnMessage(PeerId peer, ReadOnlyMemory<byte> message) => Advance(new SyncInput.MessageArrived(peer, message, Loop.Now));

    /// <summary>Closes the object, for example because it is reloaded or deleted, or because the peer has stopped.</summary>
    public virtual void End(Reject why)
    {
        _isClosed = true;
        _timers.CancelAll();
        Machine.End(why, forSubscribers: why);
    }

    protected OpenObjects Objects { get; }

    protected EventLoop Loop => Objects.Loop;

    protected bool HasProgressWaiters => !_waiters.IsEmpty;

    /// <summary>
    /// Returns the sync progress with the peers that have the given key ids, or with all peers for null. A partial copy always counts all peers.
    /// </summary>
    protected abstract SyncProgress GetProgress(ContentHash[]? keys);

    /// <summary>Passes an input to the sync state machine, and executes the resulting effects.</summary>
    protected abstract void Step(SyncInput input);

    protected void Advance(SyncInput input)
    {
        if (!_isClosed) Step(input);
        Objects.OnSyncChanged(Id);
        if (input is not (SyncInput.TimerFired or SyncInput.Drained))
        {
            Objects.Loading.OnActivity(Id);
            Objects.Hooks?.OnSyncActivity(Id);
        }
        // This timer also processes the postponed announcement of a throttled peer, which can confirm writes.
        else if (input is SyncInput.TimerFired { Timer.Kind: SyncTimerKind.Fetch }) Objects.Hooks?.OnSyncActivity(Id);
        // Answer the callers that wait for sync progress in a later work item.
        // An answer resumes its caller synchronously, and the caller's code must not run while the sync state machine is handling an input.
        if (!_waiters.IsEmpty) Loop.Post(() => _waiters.Answer(isTimeUp: false));
    }

    protected virtual void Execute(ObjectEffect effect)
    {
        switch (effect)
        {
            case ObjectEffect.Answer(var to, var message): Respond(to, message); break;
            case ObjectEffect.RetryWaiting: RetryWaiting(); break;
            // An attempt to fetch the object has failed. Nothing needs to be done, because this peer keeps the object open anyway.
            case ObjectEffect.GiveUp: break;
            // RefuseSoon permits a short wait, because a local write in transit might still make the request answerable.
            // The event loop is single-threaded, so no write is ever in transit. Refuse at once.
            case ObjectEffect.RefuseSoon(var to, var refusal): Respond(to, refusal); break;
            case ObjectEffect.Notify(ChangeSubscription to, var change) { Reached: { } reached }: to.AddChange(change, reached); break;
            case ObjectEffect.Notify(ChangeSubscription to, var change): to.AddChange(change, Local!); break;
            case ObjectEffect.Warn(var text): Objects.Log($"object {Id.Short}: {text}"); break;
            case ObjectEffect.Wrote(var entries, var by): Objects.OnWritten(this, entries, by); break;
            default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case above.
        }
    }

    protected virtual void Execute(SyncEffect effect)
    {
        switch (effect)
        {
            case SyncEffect.ArmTimer(var timer, var after): _timers.Arm(timer, after); break;
            case SyncEffect.CancelTimer(var timer): _timers.Cancel(timer); break;
            case SyncEffect.Issue(var text): Objects.Log($"object {Id.Short}: {text}"); break;
            case SyncEffect.Misbehaved(var peer, var why, var charge): _peers.GetValueOrDefault(peer)?.Penalize(why, charge); break;
            case SyncEffect.Send(var peer, var message): Send(peer, message); break;
            default: throw new UnreachableException(effect.GetType().Name);   // Every new effect needs a case above.
        }
    }

    protected void Respond(object to, object message)
    {
        switch (to, message)
        {
            case (TaskCompletionSource<object> call, _): call.TrySetResult(message); break;
            case (ChangeSubscription reader, ObjectProtocol.Subscribed(var version)):
                reader.OnSubscribed(version);
                RunInitialQuery(reader);
                break;
            case (ChangeSubscription reader, ObjectProtocol.Answered(var value)): reader.AddFirst(value); break;
            case (ChangeSubscription reader, ObjectProtocol.Refused refused): reader.Changes.Writer.TryComplete(Refusals.ExceptionOf(refused, Id)); break;
            default: throw new UnreachableException($"{message.GetType().Name} for {to.GetType().Name}");
        }
    }

    protected void RetryWaiting()
    {
        foreach (var (request, sender) in Machine.TakeWaiting())
        {
            if (sender is ChangeSubscription reader && request is ObjectProtocol.Ask) RunInitialQuery(reader);
            else Handle(request, sender);
        }
    }

    // Runs the query that gives a new subscription its starting value. The query must see only stored entries.
    // The other entries reach the subscriber later as a change, so including them here would deliver them twice.
    private void RunInitialQuery(ChangeSubscription reader)
    {
        if (reader.InitialQuery is { } first) Handle(new ObjectProtocol.Ask(first, Local!.HasUnstored ? Local.Durable.Frontier : null), reader);
    }

    private void Send(PeerId peer, ReadOnlyMemory<byte> message) =>
        _peers.GetValueOrDefault(peer)?.Send(Topic, message, () => Advance(new SyncInput.Drained(peer, message.Length, Loop.Now)));
}
