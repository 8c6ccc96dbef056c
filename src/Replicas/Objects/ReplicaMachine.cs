using Hhs.Model;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

/// <summary>Decisions that whole objects and parts share: which questions are answered, which wait, and who is told of changes.</summary>
/// <remarks>
/// A driver gives it messages, and carries out its <see cref="ObjectEffect"/>s. They go to a callback and not into a list: an acknowledgement must not
/// wait until every subscriber's delta is computed. The callback may call the machine again.
/// </remarks>
internal abstract class ReplicaMachine
{
    private readonly Subscribers<object> _subscribers;
    private readonly WaitingQuestions _waiting;

    protected ReplicaMachine(ReplicaSetup setup, Action<ObjectEffect> carryOut)
    {
        (Setup, Do) = (setup, carryOut);
        _subscribers = new(setup.Foreign, Tell);
        _waiting = new(Answer, setup.HasLeft);
    }

    /// <summary>The object with its log; null before there is something to show of a part.</summary>
    public abstract LocalObject? Local { get; }

    /// <summary>See <see cref="LocalObject.Status"/>.</summary>
    public abstract object Status { get; }

    /// <summary>Whether any question waits.</summary>
    public bool HasWaiting => _waiting.Count > 0;

    /// <summary>Whether anybody listens for changes.</summary>
    public bool HasSubscribers => _subscribers.Count > 0;

    /// <summary>Takes a question of <see cref="ObjectProtocol"/>, and answers it now or later; false if it is for the driver.</summary>
    /// <param name="message">The question, which may be in an <see cref="ObjectProtocol.Awaited"/>.</param>
    /// <param name="asker">Comes back in the effects.</param>
    public bool Say(object message, object asker) => Handle(new(message, asker));

    /// <summary>Another object has grown, by which this one is judged.</summary>
    public virtual void ReferencesGrew()
    {
        TellSubscribers();   // first: a subscriber's waiting question is answered with these changes in it
        AskAgain();
    }

    /// <summary>An asker or subscriber is gone.</summary>
    public void Forget(object asker)
    {
        _subscribers.Remove(asker);
        _waiting.Remove(asker);
    }

    /// <summary>Takes the waiting questions away, to be said again.</summary>
    public IReadOnlyList<(object Question, object Asker)> TakeWaiting() => _waiting.Take();

    /// <summary>Refuses the waiting questions, or some of them.</summary>
    public void RefuseWaiting(Reject why, Predicate<object>? which = null) => _waiting.Refuse(new(why), which);

    /// <summary>Takes the subscribers away, each with the message by which another machine goes on where this one stopped.</summary>
    public IReadOnlyList<(object Subscriber, ObjectProtocol.Subscribe Subscribe)> TakeSubscribers() =>
        [.. _subscribers.Take().Select(one => (one.Subscriber, new ObjectProtocol.Subscribe(one.Delta) { From = one.Told }))];

    /// <summary>Nothing more comes of this machine: everybody who waits or listens is told.</summary>
    public virtual void End(Reject why, Reject forSubscribers)
    {
        RefuseWaiting(why);
        _subscribers.End(new(forSubscribers));
    }

    /// <summary>A question as it was said, and its asker.</summary>
    protected readonly record struct Request(object Said, object Asker)
    {
        public object Question => Said is ObjectProtocol.Awaited awaited ? awaited.Question : Said;
    }

    protected ReplicaSetup Setup { get; }

    protected Action<ObjectEffect> Do { get; }

    /// <summary>Handles the questions that are the same for whole objects and parts; all but the first need <see cref="Local"/>.</summary>
    protected virtual bool Handle(Request request)
    {
        switch (request.Question)
        {
            case ObjectProtocol.GetStatus: Answer(request.Asker, Status); break;
            case ObjectProtocol.Apply apply: Write([apply.Command], apply.By, request); break;
            case ObjectProtocol.ApplyAll all: Write(all.Commands, all.By, request); break;
            case ObjectProtocol.Ask ask: OnAsk(ask, request); break;
            case ObjectProtocol.Subscribe subscribe: OnSubscribe(subscribe, request.Asker); break;
            default: return false;
        }
        return true;
    }

    /// <summary>Writes, has it stored, and answers.</summary>
    protected abstract void Write(IReadOnlyList<IObjectCommand> commands, Byline? by, Request request);

    /// <summary>The stamp of what an asker writes now.</summary>
    protected Stamp StampOf(Byline? by, object asker)
    {
        var own = Setup.StampFor?.Invoke(asker) ?? default;
        if (by is null) return own;
        string? mark = Stamp.IsMark(by.Mark) ? by.Mark : null;
        string? name = by.Name is null ? own.Name : Stamp.Clean(by.Name);
        return new(own.Time, mark, name) { Prefix = by.Prefix };
    }

    protected void Answer(object to, object message) => Do(new ObjectEffect.Answer(to, message));

    protected void Refuse(object to, Reject why) => Answer(to, new ObjectProtocol.Refused(why));

    /// <summary>Keeps a question until <see cref="AskAgain"/>, or refuses it where too many wait.</summary>
    protected void Wait(Request request, ObjectProtocol.Refused ifTooMany) =>
        _waiting.Add(request.Said, request.Asker, ifTooMany);

    protected void AskAgain()
    {
        if (HasWaiting) Do(ObjectEffect.AskAgain.Instance);
    }

    protected void TellSubscribers()
    {
        if (Local is { } local) _subscribers.Tell(local);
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
        Answer(request.Asker, answer);
    }

    // The asker bounds the wait.
    private void WaitFor(MissingDependencyException missing, Request request)
    {
        Wait(request, new(new(RejectCode.Declined, missing.Message)));
        if (!Setup.IsAlone) return;
        var never = new Reject(RejectCode.Declined, $"{missing.Message}: join this object again, with a peer that has both");
        Do(new ObjectEffect.RefuseSoon(request.Asker, new(never)));
    }

    // An object that is not here yet tells its subscribers when it comes.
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

    private void Tell(object subscriber, object what)
    {
        if (what is ObjectProtocol.Refused) Answer(subscriber, what);
        else Do(new ObjectEffect.Tell(subscriber, what));
    }
}
