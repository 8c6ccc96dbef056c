using Akka.Actor;
using Hhs.Protocols;

namespace Hhs.Actors;

/// <summary>
/// Lets callers wait until newly dialled peers have sent their first introductions (the keys and addresses of peers to connect to).
/// Without this wait, a short command-line run would exit before they arrive.
/// </summary>
internal sealed class PendingIntroductions
{
    private readonly Dictionary<PeerId, TimeSpan> _deadlines = [];   // The deadline of each peer that has not sent an introduction yet.
    private readonly List<IActorRef> _waiting = [];

    /// <summary>Starts to wait for a newly connected peer, which may send introductions.</summary>
    public void Expect(PeerId peer, TimeSpan now) => _deadlines[peer] = now + WaitTimeout;

    /// <summary>Stops waiting for a peer, because it has sent an introduction or has disconnected.</summary>
    public void Done(PeerId peer) => _deadlines.Remove(peer);

    /// <summary>
    /// Sends <see cref="Status.Success"/> to <paramref name="requester"/> once no peer's introduction is awaited any more.
    /// That happens either immediately or during a later <see cref="Poll"/>.
    /// </summary>
    public void Await(IActorRef requester, TimeSpan now)
    {
        _waiting.Add(requester);
        Poll(now);
    }

    /// <summary>
    /// Replies to the waiting actors once every awaited peer has sent its introduction or timed out.
    /// Returns the time at which to call this again, or null if no actor is waiting.
    /// </summary>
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
