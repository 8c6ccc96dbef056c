using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Identity;

namespace Hhs.Actors.Attachments;

/// <summary>Manager of a device's attachments. It downloads referenced attachments, offers stored ones to peers, and deletes unreferenced ones.</summary>
/// <remarks>
/// <para>
/// This class creates the parts and routes calls and events to them. <see cref="ScanScheduler"/> decides when objects are scanned for references,
/// and <see cref="NamingObjects"/> indexes the results. <see cref="Wants"/> queues the missing attachments, and <see cref="Fetching"/> downloads them.
/// <see cref="Offering"/> uploads. <see cref="Cleaning"/> and <see cref="DiskRoom"/> delete. <see cref="KeptRecords"/> stores a record for each attachment.
/// </para>
/// <para>Any thread may call this class. The parts run on one serial queue, <see cref="Turns"/>, so they need no locks.</para>
/// <para>
/// Background work starts with <see cref="Begin"/>. A short command never calls that method, and the manager then only answers calls.
/// In a cluster, one node's manager is started, and the others forward their events to it. Source: docs/attachments-storage.md.
/// </para>
/// </remarks>
internal sealed class AttachmentKeeper : IAttachmentKeeper
{
    private readonly KeeperSetup _setup;
    private readonly Turns _turns;
    private readonly ClusterRole _role;
    private readonly KeptRecords _records;
    private readonly Wants _wants;
    private readonly NamingObjects _names;
    private readonly DiskRoom _room;
    private readonly Fetching _fetching;
    private readonly Offering _offering;
    private readonly Cleaning _cleaning;
    private readonly ScanScheduler _scans;
    private readonly OpenAttachments _open;
    private readonly PeerEventHandler _peerEvents;
    private readonly RemoteCopies _copies;
    private readonly AttachmentInventory _inventory;
    private readonly LossChecks _lossChecks;
    private readonly PendingTransfers _pending;

    public AttachmentKeeper(KeeperSetup setup)
    {
        (_setup, _turns, _role, _records) = (setup, new(setup), new(setup), new(setup.Journal));
        _wants = new(setup, _records, FetchSoon);
        _names = new(setup, _turns, _records, _wants) { Named = Offer };
        var search = new StoreSearch(setup, _turns, _records);
        _offering = new(setup, _turns, _records, _names);
        _room = new(setup, _turns, _records, _wants, _names, _offering, Rescan);
        _fetching = new(setup, _turns, _records, _wants, _room, Offer);
        _cleaning = new(setup, _turns, _records, _names, _wants, search) { CatchUpAsync = ScanChangesAsync };
        _scans = new(setup, _turns, _role, _records, _names, search, _room, _offering, _cleaning, FetchSoon);
        _open = new(setup, _turns, _role, _records, _wants, _names, _scans);
        _peerEvents = new(setup, _turns, _role, _wants, _names, _room, _offering, _scans);
        _copies = new(setup, _turns, _role, _records, _offering);
        _inventory = new(setup, _turns, _records, _names, search, _copies);
        _lossChecks = new(setup, _turns, _records, _names, search, _offering, _inventory, _copies);
        _pending = new(setup, _turns, _role, _records, _wants, _names, _room, _offering, _scans, _inventory);
        setup.Peers.PeerJoined += _peerEvents.OnJoined;
    }

    // Lifetime and settings

    /// <summary>Whether this manager does background work.</summary>
    public bool IsBegun => _role.IsStarted;

    /// <summary>Starts the background work.</summary>
    public void Begin()
    {
        _role.Start();
        _scans.Start();
    }

    /// <summary>Stops all transfers and timers. The next start finds the unfinished work in the store.</summary>
    public void End() => _turns.End();

    /// <summary>Changes the size of the largest attachment that is downloaded automatically.</summary>
    public void SetFetchMax(long bytes) => _turns.Post(() =>
    {
        if (bytes == _setup.Settings.FetchMax) return;
        _setup.Settings = _setup.Settings with { FetchMax = bytes };
        _wants.TakeFetchMax();
        if (_scans.IsAwake) _scans.Rescan();
    });

    // Events

    /// <summary>Reports that an object has stored entries that may contain a reference to an attachment.</summary>
    public void Notice(ContentHash id) => _scans.OnObjectChanged(id);

    /// <summary>Reports that the store has refused a write, which pauses automatic downloads.</summary>
    public void Refused()
    {
        if (_scans.IsAwake) _turns.Post(_fetching.Refused);
    }

    /// <summary>Reports that the store has truncated an attachment at a damaged piece. The rest is fetched again without waiting for the daily scan.</summary>
    public void LostPieces() => _turns.Post(Rescan);

    /// <summary>Reports that a peer has requested an id that may be an attachment.</summary>
    public void Sought(KeyId peer, ContentHash id) => _peerEvents.OnRequested(peer, id);

    /// <summary>Handles an event from another process.</summary>
    /// <param name="what">The kind of event.</param>
    /// <param name="id">The object, attachment or peer that the event is about.</param>
    /// <param name="size">The size of an opened attachment, or the tag of the requesting peer.</param>
    public void Hear(KeeperNews what, ContentHash id, long size) => _turns.Post(() =>
    {
        switch (what)
        {
            case KeeperNews.Noticed: _scans.OnObjectChanged(id); break;
            case KeeperNews.Added when _records.Find(id) is { } record: Added(record); break;
            case KeeperNews.Open: _open.OpenRemote(id, size); break;
            case KeeperNews.Sought: _peerEvents.FetchFor(size, id); break;
            case KeeperNews.Joined: _peerEvents.OnJoined(new(id)); break;
            case KeeperNews.Asked: _turns.Start(_copies.RefreshAsync([id])); break;
            case KeeperNews.Written: _scans.OnStoreChanged(); break;
        }
    });

    // Adding and reading

    /// <inheritdoc/>
    public Task AddingAsync(ContentHash id) => _turns.RunAsync(async () =>
    {
        _cleaning.Adding[id] = true;
        if (IsBegun) await _turns.AtMost(RoomWithin, _room.MakeAsync(0));
        return Stored(() => _records.Put(new(id) { Used = _setup.UnixSeconds }));
    }, CancellationToken.None);

    /// <inheritdoc/>
    public Task AddedAsync(Attachment attachment) => _turns.RunAsync(() => Task.FromResult(Stored(() =>
    {
        var record = _records.Find(attachment.Id) ?? new(attachment.Id);
        record = record with { Pieces = attachment.PieceCount, Here = attachment.PieceCount, Used = _setup.UnixSeconds };
        _records.Put(record = record with { Looks = 0 });
        _cleaning.Adding.TryRemove(attachment.Id, out _);
        _cleaning.HasAdded = true;
        if (!_role.TryForward(KeeperNews.Added, record.Id)) Added(record);
    })), CancellationToken.None);

    /// <inheritdoc/>
    public Task AbandonAsync(ContentHash id) => _turns.RunAsync(async () =>
    {
        _cleaning.Adding.TryRemove(id, out _);
        _scans.Wake();   // If the deletion fails, the daily scan repeats it.
        await _turns.Back(_cleaning.DeleteAsync(id));
        return true;
    }, CancellationToken.None);

    /// <inheritdoc/>
    public IDisposable Want(Attachment attachment) => _open.OpenLocal(attachment);

    /// <inheritdoc/>
    public Task<TimeSpan> QueueStillForAsync(ContentHash id, CancellationToken cancel) =>
        _turns.RunAsync(() => Task.FromResult(_wants.QueueStillFor(id)), cancel);

    // Queries

    /// <inheritdoc/>
    public Task<bool> IsElsewhereAsync(Attachment attachment, CancellationToken cancel) =>
        _turns.RunAsync(() => _copies.CheckAsync(attachment), cancel);

    /// <summary>Lists the attachments that an object refers to, without duplicates and sorted by file name.</summary>
    /// <param name="of">The object, or null for all of this device's own objects.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<IReadOnlyList<KeptAttachment>> ListAsync(ContentHash? of, CancellationToken cancel = default) =>
        _turns.RunAsync(() => _inventory.ListAsync(of), cancel);

    /// <summary>Counts the referenced attachments that are incomplete, and the private objects that could not be read in full. Writes nothing.</summary>
    public Task<(int Lacking, int Unread)> LackingAsync(CancellationToken cancel) => _turns.RunAsync(_inventory.CountMissingAsync, cancel);

    /// <summary>Counts the remaining transfers. To wait for them, call this method repeatedly until <see cref="AttachmentsOwed.IsDone"/> is true.</summary>
    /// <param name="of">The object, or null for all of this device's own objects.</param>
    /// <param name="wait">The same instance in each call. If it is null, no peer is asked to confirm, and only scheduled offers count as uploads.</param>
    /// <param name="cancel">Cancels this call.</param>
    public Task<AttachmentsOwed> OwedAsync(ContentHash? of, PeerWait? wait = null, CancellationToken cancel = default) =>
        _turns.RunAsync(() => _pending.CountAsync(of, wait), cancel);

    // Checks before data is dropped

    /// <summary>Returns the attachments that would be lost with an object: no other local object refers to them, and none of its peers confirms them.</summary>
    public Task<IReadOnlyList<Attachment>> OnlyHereAsync(ContentHash of, CancellationToken cancel = default) =>
        _turns.RunAsync(() => _lossChecks.OnlyHereAsync(of), cancel);

    /// <summary>Counts an object's complete attachments that a peer has not confirmed, and asks the peer again for the next count.</summary>
    /// <param name="of">The object.</param>
    /// <param name="peer">The peer.</param>
    /// <param name="saved">The caller's cache of confirmed attachments, with the peer's restart count. It saves reading their records again.</param>
    /// <param name="ignored">The attachments to leave out.</param>
    /// <param name="canAsk">Whether the peer still answers about the object. If false, its answers from before a restart remain valid.</param>
    public Task<int> UnsavedAsync(ContentHash of, KeyId peer, Dictionary<ContentHash, int> saved, IReadOnlySet<ContentHash> ignored, bool canAsk) =>
        _turns.RunAsync(() => _lossChecks.UnsavedAsync(of, peer, saved, ignored, canAsk), CancellationToken.None);

    /// <summary>Counts the attachments that were added locally, that no entry has ever referred to, and that no peer has confirmed.</summary>
    public Task<int> CountUnnamedAsync() => _turns.RunAsync(_lossChecks.CountUnnamedAsync, CancellationToken.None);

    /// <summary>Counts the attachments that several objects refer to, and that no peer of those objects confirms now.</summary>
    /// <param name="isCovered">Takes an object and an attachment, and returns whether another check covers them. It runs on the manager's queue.</param>
    public Task<int> CountSharedOnlyHereAsync(Func<ContentHash, ContentHash, bool> isCovered) =>
        _turns.RunAsync(() => _lossChecks.CountSharedOnlyHereAsync(isCovered), CancellationToken.None);

    // Deleting

    /// <summary>Deletes the unreferenced attachments now, without waiting for the daily scans.</summary>
    public Task<FreedAttachments> FreeAsync(CancellationToken cancel = default) => _turns.RunAsync(async () =>
    {
        var pace = new LookPace(_turns, isAwaited: true);
        await _turns.Back(_scans.RepairRecordsAsync(pace));
        await _turns.Back(_names.LookAtChangedAsync(_names.OwnMarked, pace));
        return await _turns.Back(_cleaning.FreeAsync(pace));
    }, cancel);

    /// <summary>Deletes the unreferenced attachments now, except those that were added in the last hour and have never been referenced.</summary>
    /// <remarks>The app may hold such a reference from before this start, because a page can outlive the tab that owned the store.</remarks>
    public Task<FreedAttachments> FreeForAppAsync(CancellationToken cancel)
    {
        _turns.Post(() => _cleaning.HasAdded = true);
        return FreeAsync(cancel);
    }

    private static bool Stored(Action write)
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
        if (IsBegun) _fetching.Soon();
    }

    private void Added(KeptRecord record)
    {
        _scans.Wake();
        Offer(record);
    }

    private void Offer(KeptRecord record) => Offer([record.Id]);

    private void Offer(IReadOnlyList<ContentHash> ids)
    {
        if (IsBegun) _turns.Start(_offering.PlanAsync(() => ids.Select(_records.Find).OfType<KeptRecord>()));
    }

    private static readonly TimeSpan RoomWithin = TimeSpan.FromSeconds(5);
}
