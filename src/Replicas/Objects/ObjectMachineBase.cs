using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>The base of the state machines for full and partial copies: it answers or queues requests, and notifies subscribers.</summary>
/// <remarks>
/// <para>
/// Inputs: a driver passes <see cref="ObjectProtocol"/> requests to <see cref="Submit"/>, each with an opaque value that identifies the caller.
/// It calls <see cref="DependenciesChanged"/> when an object that this one depends on has new entries, and <see cref="RemoveCaller"/> when a caller is gone.
/// </para>
/// <para>
/// Outputs: <see cref="ObjectEffect"/>s. They are passed to a callback instead of being returned as a list,
/// so that an acknowledgement does not wait until the deltas of all subscribers are computed.
/// </para>
/// <para>Threading: not thread-safe. The driver calls it from one actor or event loop. The callback may call the machine again.</para>
/// <para>
/// Invariants: a query that needs a missing object waits in a bounded list, and is retried when more data has arrived.
/// The machine sets no timeout for it, because the caller has one. Subscribers get changes before waiting queries are retried.
/// <see cref="End"/> refuses all waiting requests and ends all subscriptions.
/// </para>
/// <para>
/// Neighbours: <see cref="ObjectMachine"/> derives from this class for a full copy, and <c>PartMachine</c> for a partial copy.
/// Each supplies a <see cref="LocalObject"/> and its own way to write. <see cref="WaitingRequests"/> holds the waiting requests,
/// and <see cref="Subscribers{T}"/> the subscriptions.
/// </para>
/// </remarks>
internal abstract class ObjectMachineBase
{
    private readonly Subscribers<object> _subscribers;
    private readonly WaitingRequests _waiting;

    protected ObjectMachineBase(ObjectMachineSetup setup, Action<ObjectEffect> carryOut)
    {
        (Setup, Do) = (setup, carryOut);
        _subscribers = new(setup.Foreign, SendToSubscriber);
        _waiting = new(Answer, setup.HasStoppedWaiting);
    }

    /// <summary>The local copy of the object. Null for a partial copy that has not arrived yet.</summary>
    public abstract LocalObject? Local { get; }

    /// <summary>The object's status, or a refusal if the object has not arrived. See <see cref="LocalObject.Status"/>.</summary>
    public abstract object Status { get; }

    /// <summary>True if any request is waiting.</summary>
    public bool HasWaiting => _waiting.Count > 0;

    /// <summary>True if the object has subscribers.</summary>
    public bool HasSubscribers => _subscribers.Count > 0;

    /// <inheritdoc cref="Subscribers{T}.All"/>
    public IReadOnlyList<(object Subscriber, IObjectDelta Delta, Position Told)> Subscriptions => _subscribers.All;

    /// <summary>Translates the requests that name removed entries. Null if no entry was removed from the log.</summary>
    public IRequestTranslator? Translator { get; set; }

    /// <summary>
    /// Handles an <see cref="ObjectProtocol"/> request, and responds now or later. Returns false if the driver must handle the request itself.
    /// </summary>
    /// <param name="message">The request, which may be wrapped in an <see cref="ObjectProtocol.Awaited"/>.</param>
    /// <param name="caller">Identifies the caller. It is passed back in the effects.</param>
    public virtual bool Submit(object message, object caller)
    {
        if (message is ChangeBacklog.Pause or ChangeBacklog.Resume)
        {
            bool wasPaused = _subscribers.SetPaused(caller, message is ChangeBacklog.Pause);
            if (wasPaused && message is ChangeBacklog.Resume) TellSubscribers();
            return true;
        }
        object? translated = Translator?.Translate(message);
        if (translated is not ObjectProtocol.Refused) return Handle(new(translated ?? message, caller));
        Answer(caller, translated);
        return true;
    }

    /// <inheritdoc cref="Subscribers{T}.Resume"/>
    public void Resume(object subscriber, IObjectDelta delta, Func<IReadOnlyList<object>> changes) =>
        _subscribers.Resume(subscriber, delta, Local!, changes);

    /// <inheritdoc cref="Subscribers{T}.CatchUp"/>
    public void CatchUpSubscribers() => _subscribers.CatchUp(Local!);

    /// <summary>Handles new entries in an object that this object depends on, such as its permissions object.</summary>
    public virtual void DependenciesChanged()
    {
        // Notify subscribers before retrying queries, so that a subscriber gets these changes before the response to its own waiting query.
        TellSubscribers();
        RetryWaiting();
    }

    /// <summary>Removes the subscription and the waiting requests of a caller that is gone.</summary>
    public virtual void RemoveCaller(object caller)
    {
        _subscribers.Remove(caller);
        _waiting.Remove(caller);
    }

    /// <summary>Removes and returns the waiting requests, so that the driver can submit them again.</summary>
    public IReadOnlyList<(object Question, object Asker)> TakeWaiting() => _waiting.TakeAll();

    /// <summary>Refuses the waiting requests that match the predicate, or all of them if it is null.</summary>
    public void RefuseWaiting(Reject why, Predicate<object>? filter = null) => _waiting.Refuse(new(why), filter);

    /// <summary>
    /// Removes and returns the subscribers, so that another state machine can take them over.
    /// Each comes with the message that resumes its subscription where it left off.
    /// </summary>
    public IReadOnlyList<(object Subscriber, ObjectProtocol.Subscribe Subscribe)> TakeSubscribers() =>
        [.. _subscribers.TakeAll().Select(subscription =>
            (subscription.Subscriber, new ObjectProtocol.Subscribe(subscription.Delta) { From = subscription.Told }))];

    /// <summary>Shuts the machine down: refuses all waiting requests, and ends all subscriptions.</summary>
    public virtual void End(Reject why, Reject forSubscribers)
    {
        RefuseWaiting(why);
        _subscribers.End(new(forSubscribers));
    }

    /// <summary>A request as it was received, possibly wrapped with a deadline, and its caller.</summary>
    internal readonly record struct Request(object Message, object Caller)
    {
        public object Unwrapped => Message is ObjectProtocol.Awaited awaited ? awaited.Question : Message;
    }

    protected ObjectMachineSetup Setup { get; }

    protected Action<ObjectEffect> Do { get; }

    /// <summary>Handles the requests that full and partial copies share. All except <c>GetStatus</c> need <see cref="Local"/> to be set.</summary>
    protected virtual bool Handle(Request request)
    {
        switch (request.Unwrapped)
        {
            case ObjectProtocol.GetStatus: Answer(request.Caller, Status); break;
            case ObjectProtocol.Apply apply: Write([apply.Command], apply.By, request); break;
            case ObjectProtocol.ApplyAll { Commands: [PatchMessages.Patching] } undo when Setup.BeforeUndo?.Invoke(Local!, undo) is { } why:
                Answer(request.Caller, new ObjectProtocol.Refused(why));
                break;
            case ObjectProtocol.ApplyAll all: Write(all.Commands, all.By, request); break;
            case ObjectProtocol.Ask ask: OnAsk(ask, request); break;
            case ObjectProtocol.Subscribe subscribe: OnSubscribe(subscribe, request.Caller); break;
            default: return false;
        }
        return true;
    }

    /// <summary>Writes the commands, has their entries stored, and responds to the caller.</summary>
    protected abstract void Write(IReadOnlyList<IObjectCommand> commands, Byline? by, Request request);

    /// <summary>
    /// Returns the stamp to record in a caller's write: the time, the author name, and an optional marker for finding the entry again.
    /// Values in <paramref name="by"/> override the defaults.
    /// </summary>
    protected Stamp StampOf(Byline? by, object caller)
    {
        var defaults = Setup.StampFor?.Invoke(caller) ?? default;
        if (by is null) return defaults;
        string? mark = Stamp.IsMark(by.Mark) || Stamp.IsTail(by.Mark) ? by.Mark : null;
        string? name = by.Name is null ? defaults.Name : Stamp.NormalizeName(by.Name);
        return new(defaults.Time, mark, name) { Prefix = by.Prefix };
    }

    protected void Answer(object to, object message) => Do(new ObjectEffect.Answer(to, message));

    protected void Refuse(object to, Reject why) => Answer(to, new ObjectProtocol.Refused(why));

    /// <summary>Queues a request until <see cref="RetryWaiting"/>, or refuses it if too many requests are waiting.</summary>
    protected void Wait(Request request, ObjectProtocol.Refused ifTooMany) =>
        _waiting.Add(request.Message, request.Caller, ifTooMany);

    protected void RetryWaiting()
    {
        if (HasWaiting) Do(ObjectEffect.RetryWaiting.Instance);
    }

    protected void TellSubscribers()
    {
        if (Local is { } local) _subscribers.Notify(local);
    }

    private void OnAsk(ObjectProtocol.Ask ask, Request request)
    {
        object answer;
        try
        {
            answer = Local!.Answer(ask);
        }
        catch (MissingDependencyException missing)
        {
            WaitFor(missing, request);
            return;
        }
        Answer(request.Caller, answer);
    }

    // Queues a request until the missing object arrives. The wait has no timeout of its own, because the caller has one.
    private void WaitFor(MissingDependencyException missing, Request request)
    {
        Wait(request, new(new(RejectCode.Declined, missing.Message)));
        if (!Setup.IsOffline) return;
        var unavailable = new Reject(RejectCode.Declined, $"{missing.Message}: join this object again, with a peer that has both");
        Do(new ObjectEffect.RefuseSoon(request.Caller, new(unavailable)));
    }

    // Subscribing to an object that has not arrived is allowed. The subscriber is notified when it arrives.
    private void OnSubscribe(ObjectProtocol.Subscribe subscribe, object subscriber)
    {
        var local = Local!;
        if (local.Replica.Object is not null && local.WhyNotUsable() is { } unusable)
        {
            Answer(subscriber, unusable);
            return;
        }
        _subscribers.Add(subscriber, subscribe.Delta, local, subscribe.From);
        if (subscribe.From is null) Answer(subscriber, new ObjectProtocol.Subscribed(local.Durable.Frontier));
        else TellSubscribers();
    }

    private void SendToSubscriber(object subscriber, object message)
    {
        if (message is ObjectProtocol.Refused) Answer(subscriber, message);
        else Do(new ObjectEffect.Notify(subscriber, message));
    }
}
