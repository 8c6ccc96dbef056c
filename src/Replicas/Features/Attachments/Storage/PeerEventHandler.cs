using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Protocols.Mux;

namespace Hhs.Actors.Attachments;

/// <summary>Handler of two kinds of peer events, which it processes in batches: a peer joins, or a peer requests an attachment.</summary>
internal sealed class PeerEventHandler
{
    private readonly KeeperSetup _setup;
    private readonly Turns _turns;
    private readonly ClusterRole _role;
    private readonly Wants _wants;
    private readonly NamingObjects _names;
    private readonly DiskRoom _room;
    private readonly Offering _offering;
    private readonly ScanScheduler _scans;
    private readonly Alarm _joinTimer;
    private readonly BatchSet<KeyId> _joined = new();
    private readonly BatchSet<(KeyId Peer, ContentHash Id)> _requests = new(RequestsMax);

    public PeerEventHandler(
        KeeperSetup setup, Turns turns, ClusterRole role, Wants wants,
        NamingObjects names, DiskRoom room, Offering offering, ScanScheduler scans)
    {
        (_setup, _turns, _role, _wants) = (setup, turns, role, wants);
        (_names, _room, _offering, _scans) = (names, room, offering, scans);
        _joinTimer = new(turns, ProcessJoins);
    }

    /// <summary>Schedules downloads from a peer that has joined, and offers to it. Any thread may call it.</summary>
    public void OnJoined(KeyId peer)
    {
        if (!_scans.IsAwake && !_role.IsForwarding) return;
        if (_joined.AddAndCheckFirst(peer)) _turns.Post(() => _joinTimer.Set(JoinBatchDelay));
    }

    /// <summary>Queues a peer's request for an id that may be an attachment. Any thread may call it.</summary>
    /// <remarks>A device that only dials, such as a phone, fetches nothing for other peers.</remarks>
    public void OnRequested(KeyId peer, ContentHash id)
    {
        if (_setup.Rank == CopyRank.Dialling || !_requests.AddAndCheckFirst((peer, id))) return;
        _turns.Post(() => _requests.TakeAll().ForEach(request => FetchFor(Wants.TagOf(request.Peer), request.Id)));
    }

    /// <summary>Fetches a large attachment on behalf of a peer that waits for it. Reports an error if the storage limits prevent that.</summary>
    /// <param name="peer">The peer, as returned by <see cref="Wants.TagOf"/>.</param>
    /// <param name="id">The attachment.</param>
    public void FetchFor(long peer, ContentHash id)
    {
        if (_role.TryForward(KeeperNews.Sought, id, peer) || _wants.Sought(id, peer) is not { } want) return;
        if (_wants.IsWantedByRule(want) && _room.ForRule(0)(want)) return;
        string detail = $"a peer waits for {id}, but downloading it would violate hhs.attachments.object-bytes-max or free-min";
        _setup.Note(new HhsException(new(RejectCode.OverLimit, detail)));
    }

    private void ProcessJoins()
    {
        var peers = _joined.TakeAll();
        if (peers.All(peer => _role.TryForward(KeeperNews.Joined, peer.Hash))) return;
        _wants.AskAgain(peers);
        _offering.PlanAll(_names.All.Sum(obj => obj.Named.Count) * ScanScheduler.PerItem);
    }

    private const int RequestsMax = 1024;

    // A peer joins all its objects at about the same time, and raises one event for each.
    private static readonly TimeSpan JoinBatchDelay = TimeSpan.FromMilliseconds(50);
}
