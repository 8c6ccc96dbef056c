using Akka.Actor;
using Hhs.Protocols;

namespace Hhs.Actors.PeerExchange;

/// <summary>Waits for the first introductions from dialled peers. Without this wait, a short command would exit before the introductions arrive.</summary>
internal sealed class PendingIntroductions
{
    private readonly Dictionary<PeerId, TimeSpan> _deadlines = [];   // The deadline of each peer that has not sent an introduction yet.
    private readonly List<IActorRef> _waiting = [];

    /// <summary>Starts to wait for a newly connected peer, which may send introductions.</summary>
    public void Expect(PeerId peer, TimeSpan now) => _deadlines[peer] = now + WaitTimeout;

    /// <summary>Stops waiting for a peer, because it has sent an introduction or has disconnected.</summary>
    public void Done(PeerId peer) => _deadlines.Remove(peer);

    /// <summary>
    /// Replies to the actor with <see cref="Status.Success"/>: immediately if no peer is pending, or else during a later <see cref="Poll"/>.
    /// </summary>
    public void Await(IActorRef requester, TimeSpan now)
    {
        _waiting.Add(requester);
        Poll(now);
    }

    /// <summary>Replies to the waiting actors if no peer is pending any more. Returns the time of the next check, or null if no actor is waiting.</summary>
    public TimeSpan? Poll(TimeSpan now)
    {
        if (_waiting.Count == 0) return null;
        var until = _deadlines.Values.DefaultIfEmpty(now).Max();
        if (until > now) return until;
        foreach (var requester in _waiting) requester.Tell(new Status.Success(null));
        _waiting.Clear();
        return null;
    }

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(3);
}
