using Akka.Actor;

namespace Hhs.Actors;

/// <summary>Counts an object's notifications to each subscriber on another cluster node, so that the subscriber can notice a lost one.</summary>
internal sealed class SentChanges
{
    private readonly Dictionary<IActorRef, long> _counts = [];

    public void Add(IActorRef subscriber)
    {
        if (subscriber.Path.Address.HasGlobalScope) _counts.TryAdd(subscriber, 0);
    }

    public void Remove(IActorRef subscriber) => _counts.Remove(subscriber);

    public void OnSent(IActorRef subscriber)
    {
        if (_counts.TryGetValue(subscriber, out long count)) _counts[subscriber] = count + 1;
    }

    /// <summary>Returns the answer to <see cref="Question"/>. It is -1 if the subscription has ended.</summary>
    public long CountOf(IActorRef subscriber) => _counts.GetValueOrDefault(subscriber, -1);

    /// <summary>Asks an object's actor for the sender's count.</summary>
    public const string Question = "hhs-sent-changes-1";

    /// <summary>How often an actor that gets the changes of an object on another node checks that it has missed none.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(10);
}
