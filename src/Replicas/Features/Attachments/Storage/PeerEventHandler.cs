using Hhs.Actors.Node;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>Handler of two kinds of peer events, which it processes in batches: a peer joins, or a peer requests an attachment.</summary>
internal sealed class PeerEventHandler
{
    private readonly AttachmentManagerSetup _setup;
    private readonly SerialQueue _queue;
    private readonly ClusterRole _role;
    private readonly DownloadQueue _downloads;
    private readonly ReferenceIndex _references;
    private readonly DiskSpacePolicy _disk;
    private readonly AttachmentUploader _uploader;
    private readonly ScanScheduler _scans;
    private readonly EarliestTimer _joinTimer;
    private readonly BatchSet<KeyId> _joined = new();
    private readonly BatchSet<(KeyId Peer, ContentHash Id)> _requests = new(RequestsMax);

    public PeerEventHandler(
        AttachmentManagerSetup setup, SerialQueue queue, ClusterRole role, DownloadQueue downloads,
        ReferenceIndex references, DiskSpacePolicy disk, AttachmentUploader uploader, ScanScheduler scans)
    {
        (_setup, _queue, _role, _downloads) = (setup, queue, role, downloads);
        (_references, _disk, _uploader, _scans) = (references, disk, uploader, scans);
        _joinTimer = new(queue, ProcessJoins);
    }

    /// <summary>
    /// Handles a newly connected peer: schedules requests to it for missing attachments, and offers it the local ones. Any thread may call it.
    /// </summary>
    public void OnJoined(KeyId peer)
    {
        if (!_scans.IsAwake && !_role.IsForwarding) return;
        if (_joined.AddAndCheckFirst(peer)) _queue.Post(() => _joinTimer.Set(JoinBatchDelay));
    }

    /// <summary>Queues a peer's request for an id that may be an attachment. Any thread may call it.</summary>
    /// <remarks>
    /// A device that accepts no incoming connections, such as a phone, ignores the request, because it downloads nothing on behalf of other peers.
    /// </remarks>
    public void OnRequested(KeyId peer, ContentHash id)
    {
        if (_setup.Rank == CopyRank.Dialling || !_requests.AddAndCheckFirst((peer, id))) return;
        _queue.Post(() => _requests.TakeAll().ForEach(request => FetchFor(DownloadQueue.TagOf(request.Peer), request.Id)));
    }

    /// <summary>Fetches a large attachment on behalf of a peer that waits for it. Reports an error if the storage limits prevent that.</summary>
    /// <param name="peer">The peer, as returned by <see cref="DownloadQueue.TagOf"/>.</param>
    /// <param name="id">The attachment.</param>
    public void FetchFor(long peer, ContentHash id)
    {
        if (_role.TryForward(AttachmentEvent.Sought, id, peer) || _downloads.OnPeerRequested(id, peer) is not { } download) return;
        if (_downloads.IsAutomatic(download) && _disk.SpaceCheck(0)(download)) return;
        string detail = $"a peer waits for {id}, but downloading it would violate hhs.attachments.object-bytes-max or free-min";
        _setup.OnError(new HhsException(new(RejectCode.OverLimit, detail)));
    }

    private void ProcessJoins()
    {
        var peers = _joined.TakeAll();
        if (peers.All(peer => _role.TryForward(AttachmentEvent.Joined, peer.Hash))) return;
        _downloads.AskAgain(peers);
        _uploader.PlanAll(_references.All.Sum(obj => obj.References.Count) * ScanScheduler.PausePerItem);
    }

    private const int RequestsMax = 1024;

    // How long join events are collected before they are handled together.
    // A peer that connects causes one event for each object that it syncs, all at about the same time.
    private static readonly TimeSpan JoinBatchDelay = TimeSpan.FromMilliseconds(50);
}
