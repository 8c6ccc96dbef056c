using Hhs.Actors.Objects;
using Hhs.Actors.PeerExchange;
using Hhs.Actors.Private;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Peer.Objects;
using Hhs.Protocols;
using Hhs.Protocols.PeerExchange;
using Hhs.Protocols.Swarm;

namespace Hhs.Peer.Sessions;

/// <summary>Runs peer exchange on the event loop: introduces peers of the same object to each other, and dials the peers that others introduce.</summary>
/// <remarks>The <see cref="Introducer"/> makes the decisions. Source: docs/protocol/peer-exchange.md.</remarks>
internal sealed class LoopPeerExchange
{
    private readonly LoopObjects _objects;
    private readonly TimeProvider _clock;
    private readonly Action<AcquaintanceDial> _call;
    private readonly StoredAcquaintances _stored;
    private readonly Introducer _introducer;
    private readonly Dictionary<PeerId, Session> _sessions = [];
    private IReadOnlyList<string> _own = [];
    private IDisposable? _look;
    private TimeSpan _lookAt = TimeSpan.MaxValue;

    /// <summary>Restores the known peers from the store, and schedules the first update.</summary>
    /// <param name="objects">The objects to sync.</param>
    /// <param name="clock">The wall clock, by which known peers expire.</param>
    /// <param name="call">Dials a peer for an object.</param>
    public LoopPeerExchange(LoopObjects objects, TimeProvider clock, Action<AcquaintanceDial> call)
    {
        (_objects, _clock, _call, _stored) = (objects, clock, call, new(objects.Journal));
        _introducer = new(objects.Identity.KeyId, SwarmSettings.Default.TargetPeers);
        foreach (var member in _stored.All()) _introducer.Restore(member, Today);
        LookSoon();
    }

    private TimeSpan Now => _objects.Loop.Now;

    private int Today => (int)(_clock.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalDays;

    /// <summary>Sets the addresses at which other peers can reach this peer.</summary>
    public void Move(IEnumerable<string> addresses)
    {
        string[] own = [.. addresses.Where(ToldAddress.MayBeTold)];
        if (own.SequenceEqual(_own)) return;
        _own = own;
        _introducer.Move(own, Now);
        LookSoon();
    }

    /// <summary>Tries the known peers again. Call it when the network may be available again.</summary>
    public void DialNow()
    {
        _introducer.Move(_own, Now);
        LookSoon();
    }

    /// <summary>Handles an object that was opened or deleted.</summary>
    public void Changed(ContentHash id)
    {
        if (!_objects.Has(id)) _introducer.Forget(id);
        LookSoon();
    }

    public void Joined(Session session, string topic)
    {
        _introducer.Joined(session.Peer, session.Remote!.KeyId, ContentHash.Parse(topic), session.Way.Address, session.Way.IsThroughDoor, Now, Today);
        if (_introducer.Has(session.Peer)) _sessions[session.Peer] = session;
        LookSoon();
    }

    public void Left(Session session, string topic)
    {
        _introducer.Left(session.Peer, ContentHash.Parse(topic), Now);
        if (!_introducer.Has(session.Peer)) _sessions.Remove(session.Peer);
        LookSoon();
    }

    public void Heard(Session from, Introduction whom)
    {
        _introducer.Heard(from.Peer, whom, Now, Today);
        LookSoon();
    }

    // The short delay lets one update handle a burst of events.
    private void LookSoon() => LookAt(Now + GatherFor);

    private void LookAt(TimeSpan at)
    {
        if (at >= _lookAt) return;
        _look?.Dispose();
        _lookAt = at;
        _look = _objects.Loop.After(at - Now > GatherFor ? at - Now : GatherFor, Look);
    }

    private void Look()
    {
        _lookAt = TimeSpan.MaxValue;
        var here = _objects.Journal.Objects.Select(stored => stored.ObjectId).Concat(_objects.Open.Select(open => open.Id));
        _introducer.Carry(here.Where(id => !_objects.IsQuiet(id)), Now);
        // A page does not know its local networks, so private addresses are not dialled.
        foreach (var dial in _introducer.Dial([], Now)) _call(dial);
        foreach (var peer in _introducer.ToTell(Now))
        {
            var news = _introducer.NewsFor(peer, Now, Today);
            if (news.Count > 0) _ = TellAsync(peer, news);
        }
        if (_introducer.NextAt is { } next) LookAt(next);
        foreach (var key in _introducer.Changed) _stored.Put(key, _introducer.Find(key) is { HasAddress: true } member ? member.Write() : null);
        _introducer.Changed.Clear();
    }

    // For a private object, only members are introduced, and only to other members.
    private async Task TellAsync(PeerId peer, IReadOnlyList<(ContentHash Object, bool HasOthers)> news)
    {
        var members = new Dictionary<ContentHash, IReadOnlySet<KeyId>?>();
        foreach (var (id, _) in news.Where(one => _objects.Journal.Contains(one.Object, one.Object)))
            members.Add(id, PrivateObjects.Is(_objects.Journal, id) ? await MembersOfAsync(id).ConfigureAwait(false) : null);
        _objects.Loop.Post(() =>
        {
            if (!_sessions.TryGetValue(peer, out var session)) return;
            foreach (var whom in _introducer.Tell(peer, members.Keys, (id, key) => members[id]?.Contains(key) != false, Today)) session.Introduce(whom);
        });
    }

    private async Task<IReadOnlySet<KeyId>> MembersOfAsync(ContentHash id)
    {
        var answer = new TaskCompletionSource<object>();
        _objects.Loop.Post(() =>
        {
            if (_objects.Find(id) is { } found) found.Say(new ObjectProtocol.Ask(new MemberMessages.GetMembers()), answer);
            else answer.TrySetCanceled();
        });
        await ((Task)answer.Task.WaitAsync(AnswerWithin, _clock)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!answer.Task.IsCompletedSuccessfully) return new HashSet<KeyId>();
        return answer.Task.Result is ObjectProtocol.Answered { Value: MemberList list } ? list.Keys() : new HashSet<KeyId>();
    }

    private static readonly TimeSpan GatherFor = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(10);
}
