using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>Disk space policy: decides whether automatic downloads fit, and which attachments are evicted. It never evicts the only copy.</summary>
/// <param name="setup">The manager's dependencies.</param>
/// <param name="queue">The manager's serial queue.</param>
/// <param name="records">The stored attachment records.</param>
/// <param name="downloads">Knows which attachments are being read.</param>
/// <param name="references">Knows which objects refer to an attachment.</param>
/// <param name="uploader">Asks peers whether they have a copy.</param>
/// <param name="onEvicted">Called after attachments were evicted.</param>
internal sealed class DiskSpacePolicy(AttachmentManagerSetup setup, SerialQueue queue, AttachmentRecords records,
    DownloadQueue downloads, ReferenceIndex references, AttachmentUploader uploader, Action onEvicted)
{
    // The attachments that were deleted to free disk space since the last daily scan.
    // They are not downloaded again automatically, because that would only force others out.
    private readonly HashSet<ContentHash> _evicted = [];
    private TimeSpan? _pausedUntil;
    private Task _eviction = Task.CompletedTask;

    /// <summary>
    /// Returns a predicate that tells whether an automatic download fits on the disk. Running downloads are assumed to need the given number of bytes.
    /// </summary>
    public Func<PendingDownload, bool> SpaceCheck(long inFlightBytes)
    {
        if (queue.Now < _pausedUntil) return _ => false;
        var free = new Lazy<long?>(setup.FreeBytes, LazyThreadSafetyMode.None);
        return download => !_evicted.Contains(download.Id) && !(free.Value - inFlightBytes - download.Size < setup.Settings.FreeMin);
    }

    /// <summary>
    /// Pauses automatic downloads and evicts attachments after the store has refused a write. In a browser, that is the only sign of a full disk.
    /// </summary>
    public void OnWriteRefused()
    {
        if (queue.Now < _pausedUntil) return;
        _pausedUntil = queue.Now + RetryDelay;
        queue.Start(QueueEvictionAsync(() => BytesToFreeAfterRefusal));
    }

    /// <summary>Does the daily check: allows evicted attachments to be downloaded again, and evicts attachments if space is low.</summary>
    public Task CheckDailyAsync()
    {
        _evicted.Clear();
        return MakeSpaceAsync(0);
    }

    /// <summary>
    /// Frees disk space by deleting attachments that a peer also has. The goal is <paramref name="bytes"/> plus half of <c>FreeMin</c>.
    /// Automatic downloads need the full <c>FreeMin</c>, so downloads and deletions do not alternate.
    /// </summary>
    public Task MakeSpaceAsync(long bytes) => QueueEvictionAsync(() => setup.Settings.FreeMin / 2 + bytes - setup.FreeBytes() ?? 0);

    private Task QueueEvictionAsync(Func<long> bytesNeeded) => bytesNeeded() <= 0 ? Task.CompletedTask : _eviction = EvictAsync(_eviction, bytesNeeded);

    private async Task EvictAsync(Task before, Func<long> bytesNeeded)
    {
        await queue.Resume(Task.WhenAny(before));
        long left = bytesNeeded(), initiallyNeeded = left;
        var peers = (await queue.Resume(setup.Peers.PeersAsync(null, queue.Stopping))).Where(Outranks).ToList();
        if (peers.Count > 0) await queue.Resume(references.TryScanOwnAsync());
        foreach (var record in records.All().Where(record => record is { IsComplete: true, StoredPieces: > 0 }).OrderBy(record => record.LastUsed))
        {
            if (left <= 0 || peers.Count == 0) break;
            if (setup.IsHosted(record.Id) || !await queue.Resume(HasRetainedCopyAsync(record, peers)) || downloads.IsOpen(record.Id)) continue;
            await queue.Resume(setup.DropAsync(record.Id));
            setup.Objects.Warn($"attachment {record.Id} is deleted here to free disk space. A peer has confirmed its own copy");
            _evicted.Add(record.Id);
            records.Remove(record.Id);
            left -= (long)record.StoredPieces * PieceCodec.Bytes;
        }
        if (left < initiallyNeeded) onEvicted();
    }

    // Returns whether a peer has a copy of the file and will keep it. A peer keeps a file only while it sees a reference.
    // So the peer must sync every local object that refers to the file.
    // For an unreferenced file only a relay qualifies, because a relay keeps such files longer than this device would.
    private async Task<bool> HasRetainedCopyAsync(AttachmentRecord record, List<NearPeer> peers)
    {
        var referrers = references.ReferrersOf(record);
        var holders = peers.FindAll(peer => record.AnswerOf(peer.Key) is { HasAll: true } && (referrers.Count > 0 || peer.IsRelay));
        foreach (var obj in referrers.TakeWhile(_ => holders.Count > 0))
        {
            var syncing = await queue.Resume(setup.Peers.SyncingPeersAsync(obj, queue.Stopping));
            holders = await queue.Resume(references.RetainingPeersAsync(obj, holders.IntersectBy(syncing, peer => peer.Key)));
        }
        if (downloads.IsOpen(record.Id) || !(await queue.Resume(uploader.ConfirmCopyAsync(record, holders))).PeerHasAll) return false;
        // While the peers were asked, another object may have gained a reference to the file.
        // The confirming peer might not sync that object, so scan again and require the same referrers.
        await queue.Resume(references.TryScanOwnAsync());
        return references.ReferrersOf(record).SetEquals(referrers);
    }

    // Returns whether the peer ranks above this device, with ties decided by key.
    // A device deletes its copy of a file only if a higher-ranking peer has one.
    // Otherwise two full devices could each rely on the other, and both delete the file.
    private bool Outranks(NearPeer peer) => peer.Rank == setup.Rank ? peer.Key > setup.Identity.KeyId : peer.Rank > setup.Rank;

    /// <summary>How long automatic downloads pause when there is no disk space.</summary>
    public static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(1);

    private const long BytesToFreeAfterRefusal = 32 << 20;
}
