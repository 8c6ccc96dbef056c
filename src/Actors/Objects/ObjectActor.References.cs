using System.Diagnostics;
using Akka.Actor;
using Hhs.Actors.Gossip;
using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Objects;

/// <summary>References of an object: the others that it is judged by, and the followers that are judged by this one.</summary>
public sealed partial class ObjectActor
{
    private readonly HashSet<IActorRef> _followers = [];
    private readonly Dictionary<ContentHash, IActorRef> _following = [];   // by what is observed: the actors that have answered
    private long _soughtSince;   // when the latest of what is observed was first looked for

    private sealed record FollowAgain
    {
        public static readonly FollowAgain Instance = new();
    }

    private void ReceiveReferences()
    {
        Receive<ObjectProtocol.Follow>(_ => OnFollow());
        Receive<ObjectProtocol.Grew>(OnGrew);
        Receive<FollowAgain>(_ => OnFollowAgain());
        Receive<ObjectProtocol.FollowLost>(_ => OnObservedEnded(Sender));
    }

    // What the object judges by lives in other objects' logs: they are kept beside it, and fetched if they are not here.
    private void ObserveReferences()
    {
        if (_observed.Observe(Replica.References)) BeginToFollow();
    }

    private void BeginToFollow()
    {
        _soughtSince = Stopwatch.GetTimestamp();
        FollowObserved();
    }

    private void FollowObserved()
    {
        _observed.Follow(_id, Context.Parent);
        FollowLater();
    }

    // Until each has answered: what was asked can be lost with a node.
    private void FollowLater()
    {
        if (_observed.Ids.All(_following.ContainsKey)) Timers.Cancel(nameof(FollowAgain));
        else Timers.StartSingleTimer(nameof(FollowAgain), FollowAgain.Instance, FollowAgainAfter);
    }

    private void OnFollowAgain()
    {
        FollowObserved();
        var missing = _observed.Ids.FirstOrDefault(id => !_observed.TryGet(id, out _));
        if (missing == default) return;
        // Peers have as long to show it as any object that is opened. An asker that may be gone by the next look is told now.
        bool isGivenUp = Stopwatch.GetElapsedTime(_soughtSince) >= _services.Settings.FetchTimeout;
        _machine.RefuseWaiting(
            new(RejectCode.Declined, $"object {missing}, which this one depends on, is not here yet: connect to a peer that has it, and ask again"),
            question => isGivenUp || (question is ObjectProtocol.Awaited awaited && awaited.Left < FollowAgainAfter * 2));
    }

    private void OnGrew(ObjectProtocol.Grew grew)
    {
        if (_following.TryAdd(grew.Id, Sender) || !_following[grew.Id].Equals(Sender))
        {
            _following[grew.Id] = Context.Watch(Sender);   // at another node it can end without a word
            FollowLater();
        }
        if (_observed.Grew(grew)) _machine.ReferencesGrew();
    }

    private void OnObservedEnded(IActorRef ended)
    {
        foreach (var id in _following.Where(f => f.Value.Equals(ended)).Select(f => f.Key).ToArray()) _following.Remove(id);
        FollowLater();
    }

    private void OnFollow()
    {
        if (_followers.Add(Sender)) Context.Watch(Sender);
        if (Durable.Count > 0) Sender.Tell(new ObjectProtocol.Grew(_id, Durable.Count, []));
        else if (Replica.Log.Count == 0) _gossip.Tell(GossipActor.Fetch.Instance);
    }

    private static readonly TimeSpan FollowAgainAfter = TimeSpan.FromSeconds(5);
}
