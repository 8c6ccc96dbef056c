using Hhs.Actors.Attachments;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>Manager of a device's attachments. It downloads referenced attachments, offers stored ones to peers, and deletes unreferenced ones.</summary>
/// <remarks>
/// <para>
/// This class creates the parts and routes calls and events to them. <see cref="ScanScheduler"/> decides when objects are scanned for references,
/// and <see cref="ReferenceIndex"/> indexes the results. <see cref="DownloadQueue"/> queues the missing attachments, and
/// <see cref="AttachmentDownloader"/> downloads them.
/// <see cref="AttachmentUploader"/> uploads. <see cref="AttachmentCollector"/> and <see cref="DiskSpacePolicy"/> delete.
/// <see cref="AttachmentRecords"/> stores a record for each attachment.
/// </para>
/// <para>Any thread may call this class. The parts run on one serial queue, <see cref="SerialQueue"/>, so they need no locks.</para>
/// <para>
/// Background work starts with <see cref="Start"/>. A short command never calls that method, and the manager then only answers calls.
/// In a cluster, one node's manager is started, and the others forward their events to it. Source: docs/data/attachments.md#automatic-downloads.
/// </para>
/// </remarks>
internal sealed class AttachmentManager : IAttachmentManager
{
    private readonly AttachmentManagerSetup _setup;
    private readonly SerialQueue _queue;
    private readonly ClusterRole _role;
    private readonly AttachmentRecords _records;
    private readonly DownloadQueue _downloads;
    private readonly ReferenceIndex _references;
    private readonly DiskSpacePolicy _disk;
    private readonly AttachmentDownloader _downloader;
    private readonly AttachmentUploader _uploader;
    private readonly AttachmentCollector _collector;
    private readonly ScanScheduler _scans;
    private readonly OpenAttachments _open;
    private readonly PeerEventHandler _peerEvents;
    private readonly RemoteCopies _copies;
    private readonly AttachmentInventory _inventory;
    private readonly LossChecks _lossChecks;
    private readonly PendingTransfers _pending;
    private readonly GroupAttachmentWork _groups;

    public AttachmentManager(AttachmentManagerSetup setup)
    {
        (_setup, _queue, _role, _records) = (setup, new(setup), new(setup), new(setup.Journal));
        _downloads = new(setup, _records, FetchSoon);
        _references = new(setup, _queue, _records, _downloads) { OnReferenced = Offer };
        var search = new StoreSearch(setup, _queue, _records);
        _uploader = new(setup, _queue, _records, _references);
        _disk = new(setup, _queue, _records, _downloads, _references, _uploader, Rescan);
        _downloader = new(setup, _queue, _records, _downloads, _disk, Offer);
        _collector = new(setup, _queue, _records, _references, _downloads, search) { ScanChangesAsync = ScanChangesAsync };
        _scans = new(setup, _queue, _role, _records, _references, search, _disk, _uploader, _collector, FetchSoon);
        _open = new(setup, _queue, _role, _records, _downloads, _references, _scans);
        _peerEvents = new(setup, _queue, _role, _downloads, _references, _disk, _uploader, _scans);
        _copies = new(setup, _queue, _role, _records, _uploader);
        _inventory = new(setup, _queue, _records, _references, search, _copies);
        _lossChecks = new(setup, _queue, _records, _references, search, _uploader, _inventory, _copies);
        _pending = new(setup, _queue, _role, _records, _downloads, _references, _disk, _uploader, _scans, _inventory);
        _groups = new(setup, _queue, _records, FreeOfAsync, Offer);
        setup.Peers.PeerJoined += _peerEvents.OnJoined;
    }

    // The following members start, stop and configure the manager.

    /// <summary>Whether this manager does background work.</summary>
    public bool IsStarted => _role.IsStarted;

    /// <summary>Starts the background work.</summary>
    public void Start()
    {
        _role.Start();
        _scans.Start();
    }

    /// <summary>Stops all transfers and timers. The next start finds the unfinished work in the store.</summary>
    public void Stop() => _queue.Stop();

    /// <summary>Changes the size of the largest attachment that is downloaded automatically.</summary>
    public void SetFetchMax(long bytes) => _queue.Post(() =>
    {
        if (bytes == _setup.Settings.FetchMax) return;
        _setup.Settings = _setup.Settings with { FetchMax = bytes };
        _downloads.ApplyFetchMax();
        if (_scans.IsAwake) _scans.Rescan();
    });

    // The following methods receive events from the host.

    /// <summary>Reports that an object has stored entries that may contain a reference to an attachment.</summary>
    public void OnObjectChanged(ContentHash id)
    {
        _scans.OnObjectChanged(id);
        if (!_role.IsForwarding) _groups.OnObjectChanged(id);
    }

    /// <summary>Reports that the store has refused a write, which pauses automatic downloads.</summary>
    public void OnWriteRefused()
    {
        if (_scans.IsAwake) _queue.Post(_downloader.OnWriteRefused);
    }

    /// <summary>
    /// Reports that the store has found a damaged piece of an attachment, and discarded it with all later pieces.
    /// They are downloaded again without waiting for the daily scan.
    /// </summary>
    public void OnPiecesLost() => _queue.Post(Rescan);

    /// <summary>Reports that a peer has requested an id that may be an attachment.</summary>
    public void OnPeerRequested(KeyId peer, ContentHash id) => _peerEvents.OnRequested(peer, id);

    /// <summary>Handles an event from another process.</summary>
    /// <param name="kind">The kind of event.</param>
    /// <param name="id">The object, attachment or peer that the event is about.</param>
    /// <param name="size">For <c>Open</c>, the attachment's size. For <c>Sought</c>, the first 64 bits of the requesting peer's key id.</param>
    public void OnRemoteEvent(AttachmentEvent kind, ContentHash id, long size) => _queue.Post(() =>
    {
        switch (kind)
        {
            case AttachmentEvent.Noticed: OnObjectChanged(id); break;
            case AttachmentEvent.Added when _records.Find(id) is { } record: OnAdded(record); break;
            case AttachmentEvent.Open: _open.OpenRemote(id, size); break;
            case AttachmentEvent.Sought: _peerEvents.FetchFor(size, id); break;
            case AttachmentEvent.Joined: _peerEvents.OnJoined(new(id)); break;
            case AttachmentEvent.Asked: _queue.Start(_copies.RefreshAsync([id])); break;
            case AttachmentEvent.Written: _scans.OnStoreChanged(); break;
        }
    });

    // The following methods support adding and reading attachments.

    /// <inheritdoc/>
    public Task BeginAddAsync(ContentHash id) => _queue.RunAsync(async () =>
    {
        _collector.Adding[id] = true;
        if (IsStarted) await _queue.WaitAtMost(EvictionTimeout, _disk.MakeSpaceAsync(0));
        return WriteOrThrow(() => _records.Put(new(id) { LastUsed = _setup.UnixSeconds }));
    }, CancellationToken.None);

    /// <inheritdoc/>
    public Task CompleteAddAsync(Attachment attachment) => _queue.RunAsync(() => Task.FromResult(WriteOrThrow(() =>
    {
        var record = _records.Find(attachment.Id) ?? new(attachment.Id);
        record = record with { Pieces = attachment.PieceCount, StoredPieces = attachment.PieceCount, LastUsed = _setup.UnixSeconds };
        _records.Put(record = record with { UnreferencedScans = 0 });
        _collector.Adding.TryRemove(attachment.Id, out _);
        _collector.HasAdded = true;
        if (!_role.TryForward(AttachmentEvent.Added, record.Id)) OnAdded(record);
    })), CancellationToken.None);

    /// <inheritdoc/>
    public Task AbortAddAsync(ContentHash id) => _queue.RunAsync(async () =>
    {
        _collector.Adding.TryRemove(id, out _);
        _scans.Wake();   // Make sure that the daily scans are running, because they repeat the deletion below if it fails.
        await _queue.Resume(_collector.DeleteAsync(id));
        return true;
    }, CancellationToken.None);

    /// <inheritdoc/>
    public IDisposable RequestDownload(Attachment attachment) => _open.OpenLocal(attachment);

    /// <inheritdoc/>
    public Task<TimeSpan> QueueIdleTimeAsync(ContentHash id, CancellationToken cancel) =>
        _queue.RunAsync(() => Task.FromResult(_downloads.QueueIdleTime(id)), cancel);

    /// <summary>Downloads an object's attachment from a peer that does not sync the object. Returns true if the file is then complete.</summary>
    public Task<bool> FetchFromAsync(KeyId peer, ContentHash objectId, ContentHash id, long size, CancellationToken cancel) => _queue.RunAsync(async () =>
    {
        if (!IsStarted) _records.ClearCache();   // Another node counts the downloaded bytes.
        bool isComplete = await _queue.Resume(_downloader.FetchFromAsync(peer, objectId, id, size, cancel));
        // This wakes the file's own pending download, which finds the pieces, and writes the record with all referrers in their order.
        if (isComplete) _peerEvents.OnJoined(peer);
        return isComplete;
    }, cancel);

    // The following methods report the status of attachments.

    /// <inheritdoc/>
    public Task<bool> HasRemoteCopyAsync(Attachment attachment, CancellationToken cancel) =>
        _queue.RunAsync(() => _copies.CheckAsync(attachment), cancel);

    /// <summary>Lists the attachments that an object refers to, without duplicates and sorted by file name.</summary>
    /// <param name="objectId">The object, or null for all of this device's own objects.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<IReadOnlyList<ListedAttachment>> ListAsync(ContentHash? objectId, CancellationToken cancel = default) =>
        _queue.RunAsync(() => _inventory.ListAsync(objectId), cancel);

    /// <summary>Counts the referenced attachments that are incomplete, and the private objects that could not be read in full. Writes nothing.</summary>
    public Task<(int Lacking, int Unread)> CountMissingAsync(CancellationToken cancel) => _queue.RunAsync(_inventory.CountMissingAsync, cancel);

    /// <summary>Counts the referenced attachments that are incomplete, and those of them that a limit or the disk keeps from coming by themselves.</summary>
    public Task<(int Count, int OverLimit)> CountDownloadsAsync() => _queue.RunAsync(async () =>
    {
        await _queue.Resume(_references.TryScanOwnAsync());
        var hasSpace = _disk.SpaceCheck(0);
        var referenced = _downloads.All.Where(download => download.Referrers.Count > 0).ToList();
        return (referenced.Count, referenced.Count(download => !_downloads.IsAutomatic(download) || !hasSpace(download)));
    }, CancellationToken.None);

    /// <summary>
    /// Counts the remaining transfers. To wait for them, call this method repeatedly until <see cref="PendingAttachments.IsDone"/> is true.
    /// </summary>
    /// <param name="objectId">The object, or null for all of this device's own objects.</param>
    /// <param name="wait">
    /// The state of the caller's wait. Pass the same instance in each call.
    /// If it is null, peers are not asked to confirm their copies, and only uploads that are already scheduled are counted.
    /// </param>
    /// <param name="cancel">Cancels this call.</param>
    public Task<PendingAttachments> PendingAsync(ContentHash? objectId, PeerWait? wait = null, CancellationToken cancel = default) =>
        _queue.RunAsync(() => _pending.CountAsync(objectId, wait), cancel);

    // The following methods check whether deleting data would lose the only copy of a file.

    /// <summary>
    /// Returns the attachments that would be lost if the object were deleted.
    /// No other local object refers to them, and no peer of the object confirms that it has a copy.
    /// </summary>
    public Task<IReadOnlyList<Attachment>> LocalOnlyAsync(ContentHash objectId, CancellationToken cancel = default) =>
        _queue.RunAsync(() => _lossChecks.LocalOnlyAsync(objectId), cancel);

    /// <summary>
    /// Counts the object's attachments that are complete here, but not confirmed by the peer.
    /// It also asks the peer again in the background, so that a later call sees the answers.
    /// </summary>
    /// <param name="objectId">The object.</param>
    /// <param name="peer">The peer.</param>
    /// <param name="confirmed">
    /// A cache that the caller keeps between calls. It maps each confirmed attachment to the peer's restart count at that time.
    /// </param>
    /// <param name="ignored">The attachments to leave out.</param>
    /// <param name="canAsk">Whether the peer can still be asked about the object. If false, its confirmations from before a restart remain valid.</param>
    /// <param name="askNow">Whether to ask the peer about the unconfirmed attachments now.</param>
    public Task<int> CountUnconfirmedAsync(
        ContentHash objectId, KeyId peer, Dictionary<ContentHash, int> confirmed, IReadOnlySet<ContentHash> ignored, bool canAsk, bool askNow) =>
        _queue.RunAsync(() => _lossChecks.CountUnconfirmedAsync(objectId, peer, confirmed, ignored, canAsk, askNow), CancellationToken.None);

    /// <summary>Counts the attachments that were added locally, that no entry has ever referred to, and that no peer has confirmed.</summary>
    public Task<int> CountUnreferencedAsync() => _queue.RunAsync(_lossChecks.CountUnreferencedAsync, CancellationToken.None);

    /// <summary>
    /// Counts the shared attachments that may exist only on this device. An attachment is shared if two or more objects refer to it.
    /// The peers of those objects are asked now whether they have a copy.
    /// </summary>
    /// <param name="isCovered">
    /// Takes an object id and an attachment id. It returns true to leave the attachment out, because the caller checks it separately.
    /// It runs on the manager's queue.
    /// </param>
    public Task<int> CountSharedLocalOnlyAsync(Func<ContentHash, ContentHash, bool> isCovered) =>
        _queue.RunAsync(() => _lossChecks.CountSharedLocalOnlyAsync(isCovered), CancellationToken.None);

    // The following methods delete unreferenced attachments.

    /// <summary>Deletes the unreferenced attachments now, without waiting for the daily scans.</summary>
    public Task<FreedAttachments> FreeAsync(CancellationToken cancel = default) => _queue.RunAsync(async () =>
    {
        var throttle = new ScanThrottle(_queue, isAwaited: true);
        await _queue.Resume(_scans.RepairRecordsAsync(throttle));
        await _queue.Resume(_references.ScanIfChangedAsync(_references.OwnMarked, throttle));
        return await _queue.Resume(_collector.FreeAsync(throttle));
    }, cancel);

    /// <summary>Deletes the unreferenced attachments now, except those that were added in the last hour and have never been referenced.</summary>
    /// <remarks>
    /// The app may be about to store a reference to such an attachment.
    /// This includes attachments added before this manager started, because a web page keeps running when another tab takes over the store.
    /// </remarks>
    public Task<FreedAttachments> FreeForAppAsync(CancellationToken cancel)
    {
        _queue.Post(() => _collector.HasAdded = true);
        return FreeAsync(cancel);
    }

    /// <summary>Deletes the attachments that an object has ever referred to, unless they are still referenced. Other attachments stay.</summary>
    /// <param name="objectId">The object, which was dropped or has lost entries.</param>
    /// <param name="alsoFiles">Further attachments of the object, which no scan may have seen.</param>
    public Task<FreedAttachments> FreeOfAsync(ContentHash objectId, IReadOnlyList<ContentHash> alsoFiles) => _queue.RunAsync(async () =>
    {
        // A download can have begun for another object, such as the collection's previous generation. Its record then names only that one.
        var arriving = _downloads.All.Where(download => download.Referrers.Exists(obj => obj.Id == objectId)).Select(download => download.Id);
        var files = alsoFiles.Concat(arriving).ToHashSet();
        var scan = _references.ScanAsync(objectId, []);   // The scan cancels the object's downloads.
        _queue.Start(scan);
        await _queue.WaitAtMost(CancelTimeout, scan);
        await _queue.WaitAtMost(CancelTimeout, _downloader.WaitForCancelledAsync());
        return await _queue.Resume(FreeMatchingAsync(record => record.Referrers.Contains(objectId) || files.Contains(record.Id)));
    }, CancellationToken.None);

    /// <summary>Deletes the unreferenced attachments whose records match a condition.</summary>
    public Task<FreedAttachments> FreeWhereAsync(Func<AttachmentRecord, bool> matches, CancellationToken cancel) =>
        _queue.RunAsync(() => FreeMatchingAsync(matches), cancel);

    private async Task<FreedAttachments> FreeMatchingAsync(Func<AttachmentRecord, bool> matches)
    {
        List<ContentHash> ids = [.. _records.All().Where(matches).Select(record => record.Id)];
        if (ids.Count == 0) return new FreedAttachments(0, 0, 0);
        var throttle = new ScanThrottle(_queue, isAwaited: true);
        await _queue.Resume(_references.ScanIfChangedAsync(_references.OwnMarked, throttle));
        return await _queue.Resume(_collector.FreeAsync(ids, throttle));
    }

    private static bool WriteOrThrow(Action write)
    {
        try
        {
            write();
            return true;
        }
        catch (JournalException failure)
        {
            throw new HhsException(new(RejectCode.NotStored, $"the store refused: {failure.Message}"));
        }
    }

    private void Rescan() => _scans.Rescan();

    private Task ScanChangesAsync() => _scans.ScanChangesAsync();

    private void FetchSoon()
    {
        if (IsStarted) _downloader.ScheduleDue();
    }

    private void OnAdded(AttachmentRecord record)
    {
        _scans.Wake();
        Offer(record);
    }

    private void Offer(AttachmentRecord record) => Offer([record.Id]);

    private void Offer(IReadOnlyList<ContentHash> ids)
    {
        if (IsStarted) _queue.Start(_uploader.PlanAsync(() => ids.Select(_records.Find).OfType<AttachmentRecord>()));
    }

    private static readonly TimeSpan EvictionTimeout = TimeSpan.FromSeconds(5), CancelTimeout = TimeSpan.FromSeconds(5);
}
