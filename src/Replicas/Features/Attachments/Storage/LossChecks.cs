using Hhs.Actors.Attachments;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>Finds attachments whose only copy is on this device, and which would be lost if an object or the whole store were deleted.</summary>
internal sealed class LossChecks(
    AttachmentManagerSetup setup, SerialQueue queue, AttachmentRecords records, ReferenceIndex references,
    StoreSearch search, AttachmentUploader uploader, AttachmentInventory inventory, RemoteCopies copies)
{
    /// <summary>
    /// Returns the object's attachments that would be lost if it were deleted.
    /// No other local object refers to them, and no peer of the object confirms a copy when asked now.
    /// </summary>
    public async Task<IReadOnlyList<Attachment>> LocalOnlyAsync(ContentHash objectId)
    {
        if (!inventory.MayHaveReferences(objectId) || setup.IsOnlyHosted(objectId)) return [];
        var files = (await queue.Resume(references.ScanAsync(objectId, []))).Ids;
        await queue.Resume(references.TryScanOwnAsync());
        var connected = await queue.Resume(setup.Peers.PeersAsync(objectId, queue.Stopping));
        var peers = files.Length == 0 ? [] : await queue.Resume(references.RetainingPeersAsync(objectId, connected));
        var asked = new List<(ContentHash Id, Task<Transfer> Answer)>();
        foreach (var file in files.Distinct().Where(file => !references.All.Any(obj => obj.Id != objectId && obj.References.ContainsKey(file))))
        {
            var record = records.Find(file) is { IsComplete: true } recorded ? recorded : records.FromLog(file, null);
            if (record is { IsComplete: true, StoredPieces: > 0 }) asked.Add((file, uploader.ConfirmCopyAsync(record, peers)));
        }
        await queue.Resume(Task.WhenAll(asked.Select(one => one.Answer)));
        var localOnly = asked.Where(one => !one.Answer.Result.PeerHasAll).Select(one => one.Id).ToHashSet();
        // The names are read only if they are needed, because that loads the object.
        var described = localOnly.Count == 0 ? [] : await queue.Resume(inventory.ReferencesInAsync([objectId]));
        return [.. described.Where(file => localOnly.Contains(file.Id)).DistinctBy(file => file.Id)];
    }

    /// <summary>
    /// Counts the object's attachments that are complete here, but not confirmed by the peer.
    /// It also asks the peer again in the background, so that a later call sees the answers.
    /// </summary>
    public async Task<int> CountUnconfirmedAsync(
        ContentHash objectId, KeyId peer, Dictionary<ContentHash, int> confirmed, IReadOnlySet<ContentHash> ignored, bool canAsk, bool askNow)
    {
        // Update the object's references, and ignore a failure (WhenAny does not throw).
        // If the disk is full, the scan cannot save its records, but it still finds the references.
        await queue.Resume(Task.WhenAny(references.ScanChangesAsync(objectId)));
        // This call updates the peers' restart counts. A restarted peer may have been restored from a backup, so its earlier confirmations no longer count.
        await queue.Resume(uploader.PersistentPeersAsync());
        if (FindUnconfirmed(objectId, peer, confirmed, ignored, canAsk).Count == 0) return 0;
        // The peer never downloads a file whose reference was removed before it arrived. Such a file would stay unconfirmed.
        await queue.Resume(Task.WhenAny(references.DropRemovedAsync(objectId)));
        var unconfirmed = FindUnconfirmed(objectId, peer, confirmed, ignored, canAsk);
        if (canAsk && askNow) queue.Start(copies.RefreshAsync(unconfirmed.Where(id => !uploader.IsPlanned(id, peer))));
        return unconfirmed.Count;
    }

    private List<ContentHash> FindUnconfirmed(
        ContentHash objectId, KeyId peer, Dictionary<ContentHash, int> confirmed, IReadOnlySet<ContentHash> ignored, bool canAsk)
    {
        int restarts = records.RestartsOf(peer);
        var candidates = (references.Find(objectId)?.References.Keys.Except(ignored) ?? []).Where(id => confirmed.GetValueOrDefault(id, -1) != restarts);
        var unconfirmed = new List<ContentHash>();
        foreach (var record in candidates.Select(records.Find).OfType<AttachmentRecord>().Where(record => record is { IsComplete: true, StoredPieces: > 0 }))
        {
            if (record.AnswerOf(peer) is { HasAll: true } confirmation && (confirmation.Restarts == restarts || !canAsk))
                confirmed[record.Id] = confirmation.Restarts;
            else unconfirmed.Add(record.Id);
        }
        return unconfirmed;
    }

    /// <summary>Counts the attachments that were added locally, that no entry has ever referred to, and that no peer has confirmed.</summary>
    /// <remarks><see cref="LocalOnlyAsync"/> misses these attachments, because they belong to no object.</remarks>
    public async Task<int> CountUnreferencedAsync()
    {
        await queue.Resume(references.TryScanOwnAsync());
        var unreferenced = CompleteRecords().Where(record =>
            record.Referrers.Count == 0 && !references.IsReferenced(record.Id) && !record.Peers.Any(answer => answer.HasAll))
            .Select(record => record.Id).ToList();
        // Also search the history for references. Scans see only the current state, so they miss a reference that was added and removed
        // between two scans, for example by a write that was later rejected.
        var referenced = await queue.Resume(search.FindInHistoryAsync(unreferenced, new(queue, isAwaited: true)));
        return unreferenced.Except(referenced).Count();
    }

    /// <summary>
    /// Counts the shared attachments that may exist only on this device. An attachment is shared if two or more objects refer to it.
    /// The peers of those objects are asked now whether they have a copy.
    /// </summary>
    /// <remarks><see cref="LocalOnlyAsync"/> misses these attachments, because dropping a single object would not lose them.</remarks>
    /// <param name="isCovered">Takes an object and an attachment. An attachment is not counted if this returns true for any of its objects.</param>
    public async Task<int> CountSharedLocalOnlyAsync(Func<ContentHash, ContentHash, bool> isCovered)
    {
        await queue.Resume(references.TryScanOwnAsync());
        var answers = new List<Task<Transfer>>();
        foreach (var record in CompleteRecords())
        {
            var referrers = references.ReferrersOf(record);
            if (referrers.Count < 2 || referrers.Any(id => isCovered(id, record.Id))) continue;
            var peers = new List<NearPeer>();
            foreach (var id in referrers)
            {
                var connected = await queue.Resume(setup.Peers.PeersAsync(id, queue.Stopping));
                peers.AddRange(await queue.Resume(references.RetainingPeersAsync(id, connected)));
            }
            answers.Add(uploader.ConfirmCopyAsync(record, peers));
        }
        return (await queue.Resume(Task.WhenAll(answers))).Count(answer => !answer.PeerHasAll);
    }

    private List<AttachmentRecord> CompleteRecords() => [.. records.All().Where(record => record is { IsComplete: true, StoredPieces: > 0 })];
}
