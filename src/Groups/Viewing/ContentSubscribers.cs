using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>The subscribers of a group's view. Each gets the exact difference since the version that it has seen last.</summary>
/// <param name="view">The view.</param>
/// <param name="emit">Sends the answers and notifications.</param>
/// <param name="refusalFor">Returns the refusal for an exception that ends only one subscription, or null if the exception must propagate.</param>
internal sealed class ContentSubscribers(GroupView view, Action<ObjectEffect> emit, Func<Exception, ObjectProtocol.Refused?> refusalFor)
{
    private readonly Dictionary<object, Subscription> _subscriptions = [];
    private readonly VerdictWaiters _waiters = new(view, emit);

    public int Count => _subscriptions.Count + _waiters.All.Count;

    public bool HasWatchers => _subscriptions.Values.Any(subscription => subscription.Delta is ObjectMessages.Something);

    public void Add(ObjectProtocol.Subscribe request, object subscriber)
    {
        if (request.Delta is SpaceMessages.FateOf(var write))
        {
            NotifyWaiters();
            _waiters.Add(subscriber, write, isResumed: request.From is not null);
            NotifyWaiters();
            return;
        }
        if (request.From is not { } from)
        {
            var now = view.IsReady ? view.Show().Baseline : null;
            _subscriptions[subscriber] = new(request.Delta) { Seen = now, ChangeCount = view.ChangeCount };
            emit(new ObjectEffect.Answer(subscriber, new ObjectProtocol.Subscribed(VersionOf(now))));
            return;
        }
        var seen = view.FindBaseline(from);
        if (seen is null && from.Count > 0 && NeedsBaseline(request.Delta))
        {
            Refuse(subscriber, new(ContentRequests.UnknownVersion(view.Id)));
            return;
        }
        Notify(subscriber, _subscriptions[subscriber] = new(request.Delta) { Seen = seen });
    }

    /// <summary>Returns false for a delta that reports only the present, or that something may have changed.</summary>
    public static bool NeedsBaseline(IObjectDelta delta) => delta is not (ObjectMessages.Something or SpaceMessages.FateOf);

    /// <summary>Pauses or resumes a subscription. The notification after a pause covers all its changes.</summary>
    public void SetPaused(object subscriber, bool isPaused)
    {
        if (!_subscriptions.TryGetValue(subscriber, out var subscription)) return;
        subscription.IsPaused = isPaused;
        Notify(subscriber, subscription);
    }

    public void Notify()
    {
        NotifyWaiters();

        // The effects may add or remove subscribers.
        foreach (var (subscriber, subscription) in _subscriptions.ToArray())
        {
            if (_subscriptions.GetValueOrDefault(subscriber) == subscription) Notify(subscriber, subscription);
        }
    }

    /// <summary>Makes the next notification reach the subscribers of <see cref="ObjectMessages.Something"/>, even if no item has changed.</summary>
    public void Signal()
    {
        foreach (var subscription in _subscriptions.Values.Where(each => each.Delta is ObjectMessages.Something)) subscription.ChangeCount = null;
    }

    public void Remove(object subscriber)
    {
        _waiters.Remove(subscriber);
        if (!_subscriptions.Remove(subscriber, out var subscription) || !NeedsBaseline(subscription.Delta)) return;
        if (subscription.Seen is { } seen) view.States.Keep(seen.Version, seen.State);
    }

    public void End(ObjectProtocol.Refused why)
    {
        foreach (object subscriber in _subscriptions.Keys.Concat(_waiters.All).ToArray()) Refuse(subscriber, why);
    }

    private void NotifyWaiters()
    {
        try
        {
            _waiters.Notify();
        }
        catch (Exception failure) when (refusalFor(failure) is { } refused)
        {
            foreach (object waiter in _waiters.All.ToArray()) Refuse(waiter, refused);
        }
    }

    private void Notify(object subscriber, Subscription subscription)
    {
        if (subscription.IsPaused || subscription.ChangeCount == view.ChangeCount) return;
        object? change;
        try
        {
            change = TakeChange(subscription);
        }
        catch (Exception failure) when (refusalFor(failure) is { } refused)
        {
            Refuse(subscriber, refused);
            return;
        }
        subscription.ChangeCount = view.ChangeCount;
        if (change is not null) emit(new ObjectEffect.Notify(subscriber, change) { Reached = VersionOf(subscription.Seen) });
    }

    // Presence and the stream of access changes need no items, so no pending write is judged for them.
    private object? TakeChange(Subscription subscription)
    {
        if (subscription.Delta is ObjectMessages.Something)
        {
            subscription.Seen = null;
            return true;
        }
        if (!view.IsReady) return null;
        var now = view.Show();
        object? change = now.Log.ChangeBetween(subscription.Seen, now, subscription.Delta);
        subscription.Seen = now.Baseline;
        return change;
    }

    private Position VersionOf(Baseline? seen) => seen is null ? Position.Empty : view.States.Lend(seen);

    private void Refuse(object subscriber, ObjectProtocol.Refused why)
    {
        Remove(subscriber);
        emit(new ObjectEffect.Answer(subscriber, why));
    }

    private sealed class Subscription(IObjectDelta delta)
    {
        public IObjectDelta Delta => delta;

        /// <summary>The version of the last notification, or null for the empty version.</summary>
        public Baseline? Seen { get; set; }

        /// <summary>The view's count at the last notification, or null if one is due anyway.</summary>
        public long? ChangeCount { get; set; }

        public bool IsPaused { get; set; }
    }
}
