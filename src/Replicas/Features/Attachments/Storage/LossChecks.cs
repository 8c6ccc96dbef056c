using Hhs.Model.Identity;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Attachments;

/// <summary>Checks for attachments whose only copy is on this device, and which would be lost with an object or with the whole store.</summary>
internal sealed class LossChecks(
    AttachmentManagerSetup setup, SerialQueue queue, AttachmentRecords records, ReferenceIndex references,
    StoreSearch search, AttachmentUploader uploader, AttachmentInventory inventory, RemoteCopies copies)
{
    /// <summary>Returns the attachments that no other local object refers to, and that none of the object's peers confirms now.</summary>
    public async Task<IReadOnlyList<Attachment>> LocalOnlyAsync(ContentHash objectId)
    {
        if (!inventory.MayHaveReferences(objectId) || setup.IsOnlyHosted(objectId)) return [];
        var files = await queue.Resume(inventory.ReferencesInAsync([objectId]));
        await queue.Resume(references.TryScanOwnAsync());
        var connected = await queue.Resume(setup.Peers.PeersAsync(objectId, queue.Stopping));
        var peers = files.Count == 0 ? [] : await queue.Resume(references.RetainingPeersAsync(objectId, connected));
        var asked = new List<(Attachment Attachment, Task<Transfer> Answer)>();
        foreach (var file in files.DistinctBy(file => file.Id).Where(file =>
            !references.All.Any(obj => obj.Id != objectId && obj.References.ContainsKey(file.Id))))
        {
            var record = records.Find(file.Id) is { IsComplete: true } recorded ? recorded : records.FromLog(file.Id, null);
            if (record is { IsComplete: true, StoredPieces: > 0 }) asked.Add((file, uploader.ConfirmCopyAsync(record, peers)));
        }
        await queue.Resume(Task.WhenAll(asked.Select(one => one.Answer)));
        return [.. asked.Where(one => !one.Answer.Result.PeerHasAll).Select(one => one.Attachment)];
    }

    /// <summary>Counts an object's complete attachments that a peer has not confirmed, and asks the peer again for the next count.</summary>
    public async Task<int> CountUnconfirmedAsync(
        ContentHash objectId, KeyId peer, Dictionary<ContentHash, int> confirmed, IReadOnlySet<ContentHash> ignored, bool canAsk)
    {
        // Ignore a failure: a full store refuses to update records, but the references have been read by then.
        await queue.Resume(Task.WhenAny(references.ScanChangesAsync(objectId)));
        // A peer that has restarted may have been restored from a backup, so its earlier answers are invalid.
        await queue.Resume(uploader.PersistentPeersAsync());
        int restarts = records.RestartsOf(peer);
        var candidates = (references.Find(objectId)?.References.Keys.Except(ignored) ?? []).Where(id => confirmed.GetValueOrDefault(id, -1) != restarts);
        var unconfirmed = new List<ContentHash>();
        foreach (var record in candidates.Select(records.Find).OfType<AttachmentRecord>().Where(record => record is { IsComplete: true, StoredPieces: > 0 }))
        {
            if (record.AnswerOf(peer) is { HasAll: true } confirmation && (confirmation.Restarts == restarts || !canAsk))
                confirmed[record.Id] = confirmation.Restarts;
            else unconfirmed.Add(record.Id);
        }
        if (canAsk) queue.Start(copies.RefreshAsync(unconfirmed.Where(id => !uploader.IsPlanned(id, peer))));
        return unconfirmed.Count;
    }

    /// <summary>Counts the attachments that were added locally, that no entry has ever referred to, and that no peer has confirmed.</summary>
    /// <remarks><see cref="LocalOnlyAsync"/> misses these attachments, because they belong to no object.</remarks>
    public async Task<int> CountUnreferencedAsync()
    {
        await queue.Resume(references.TryScanOwnAsync());
        var unreferenced = CompleteRecords().Where(record =>
            record.Referrers.Count == 0 && !references.IsReferenced(record.Id) && !record.Peers.Any(answer => answer.HasAll))
            .Select(record => record.Id).ToList();
        // Search the history too, because a reference may be added and removed between two scans, for example by a rejected write.
        var referenced = await queue.Resume(search.FindInHistoryAsync(unreferenced, new(queue, isAwaited: true)));
        return unreferenced.Except(referenced).Count();
    }

    /// <summary>Counts the attachments that several objects refer to, and that no peer of those objects confirms now.</summary>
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
