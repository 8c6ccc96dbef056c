using Akka.Actor;
using Hhs.Protocols;

namespace Hhs.Actors.PeerExchange;

/// <summary>Wait for the first introductions of peers that were dialled. A short command would end before they come.</summary>
internal sealed class FirstWords
{
    private readonly Dictionary<PeerId, TimeSpan> _silent = [];   // until when each is waited for
    private readonly List<IActorRef> _waiting = [];

    /// <summary>A peer is connected that may have somebody to introduce.</summary>
    public void Expect(PeerId peer, TimeSpan now) => _silent[peer] = now + Patience;

    /// <summary>A peer has introduced somebody, or is gone.</summary>
    public void Done(PeerId peer) => _silent.Remove(peer);

    /// <summary>Answers the asker with <see cref="Status.Success"/>: at once if no peer is waited for, else at a later <see cref="Look"/>.</summary>
    public void Await(IActorRef asker, TimeSpan now)
    {
        _waiting.Add(asker);
        Look(now);
    }

    /// <summary>Answers those who need wait no longer. Returns when to look again; null if nobody waits.</summary>
    public TimeSpan? Look(TimeSpan now)
    {
        if (_waiting.Count == 0) return null;
        var until = _silent.Values.DefaultIfEmpty(now).Max();
        if (until > now) return until;
        foreach (var asker in _waiting) asker.Tell(new Status.Success(null));
        _waiting.Clear();
        return null;
    }

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);
}
