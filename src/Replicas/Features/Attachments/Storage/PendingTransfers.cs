using Hhs.Actors.Attachments;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>Counter of the downloads and uploads that remain, for a caller that waits until everything is synced.</summary>
internal sealed class PendingTransfers(
    AttachmentManagerSetup setup, SerialQueue queue, ClusterRole role, AttachmentRecords records, DownloadQueue downloads, ReferenceIndex references,
    DiskSpacePolicy disk, AttachmentUploader uploader, ScanScheduler scans, AttachmentInventory inventory)
{
    /// <summary>Counts the remaining downloads and uploads, and starts the uploads that are due.</summary>
    /// <param name="objectId">The object, or null for all of this device's own objects.</param>
    /// <param name="wait">
    /// The state of the caller's wait, which is the same instance in each call. If it is null, only uploads that are already scheduled are counted.
    /// </param>
    public async Task<PendingAttachments> CountAsync(ContentHash? objectId, PeerWait? wait)
    {
        var ids = (await queue.Resume(inventory.ObjectsAsync(objectId))).Where(inventory.MayHaveReferences).ToList();
        await queue.Resume(references.ScanIfChangedAsync(ids, new(queue, isAwaited: true)));
        var referenced = ids.SelectMany(id => references.Find(id)?.References ?? [], (id, file) =>
            (By: id, Named: file)).DistinctBy(one => one.Named.Key).ToList();
        var pending = new PendingAttachments(0, 0, 0, 0, 0, 0);
        if (referenced.Count == 0) return pending;
        scans.Wake();
        if (role.IsStarted) await queue.Resume(uploader.PlanAsync(() => referenced.Select(one => records.Find(one.Named.Key)).OfType<AttachmentRecord>()));
        var peers = new Dictionary<ContentHash, IReadOnlyList<NearPeer>>();
        foreach (var id in ids) peers[id] = await queue.Resume(setup.Peers.PeersAsync(id, queue.Stopping));
        if (wait is not null) UpdateWait(wait, peers);
        foreach (var (obj, (id, size)) in referenced)
        {
            var record = records.Find(id) ?? new(id);
            if (!record.IsComplete) pending = CountMissing(pending, record, wait);
            else if (record.StoredPieces > 0) pending = CountComplete(pending, record, peers[obj], wait, mayBeFetched: size <= DefaultFetchMax);
        }
        return pending with { IsReminding = wait is { Reminding.IsCompleted: false } && queue.Now < wait.GraceUntil };
    }

    // A server that has just connected or restarted may lack files. In that case, this method discards the answers collected so far.
    // The first call also starts the reminders to relays.
    private void UpdateWait(PeerWait wait, Dictionary<ContentHash, IReadOnlyList<NearPeer>> peers)
    {
        var servers = peers.SelectMany(of => of.Value).Where(peer => peer.Rank > CopyRank.Dialling).Select(peer => (peer.Key, peer.Instance)).ToHashSet();
        if (!servers.IsSubsetOf(wait.Servers)) wait.Answers.Clear();
        wait.Servers = servers;
        if (wait.Reminding is null) queue.Start(wait.Reminding = RemindAsync());

        // Tells relays to keep the referenced files that this device does not download.
        // Some devices only run short command-line syncs, so a wait for sync is their only chance to send these reminders.
        async Task RemindAsync()
        {
            foreach (var download in downloads.All.Where(download => !download.IsOpen && !downloads.IsAutomatic(download)).ToList())
            {
                foreach (var relay in download.Referrers.SelectMany(obj => peers.GetValueOrDefault(obj.Id, [])).Where(peer => peer.IsRelay).ToList())
                {
                    wait.GraceUntil = queue.Now + GracePeriod;
                    await queue.Resume(setup.Peers.RemindAsync(download.Id, relay.Key, queue.Stopping));
                }
            }
        }
    }

    private PendingAttachments CountComplete(PendingAttachments pending, AttachmentRecord record,
        IReadOnlyList<NearPeer> peers, PeerWait? wait, bool mayBeFetched)
    {
        var answer = wait is null ? new(TransferOutcome.Whole, PeerHasAll: true) : FinalAnswer(wait, record, peers, mayBeFetched || peers.Count == 0);
        if (answer is null || peers.Any(peer => uploader.IsPlanned(record.Id, peer.Key))) return pending with { ToOffer = pending.ToOffer + 1 };
        if (peers.Any(peer => record.AnswerOf(peer.Key) is { IsFull: true })) return pending with { Declined = pending.Declined + 1 };
        return answer.Value.PeerHasAll ? pending : pending with { LocalOnly = pending.LocalOnly + 1 };
    }

    // Returns whether the peers have a copy of an attachment, or null if that is not settled yet.
    // A peer that is not a relay accepts no uploads, but may soon download the file itself.
    // So a "no" becomes final only after a grace period without progress.
    private Transfer? FinalAnswer(PeerWait wait, AttachmentRecord record, IReadOnlyList<NearPeer> peers, bool mayChange)
    {
        if (wait.Answers.TryGetValue(record.Id, out var last))
        {
            if (!last.IsCompleted) return null;
            bool isEarly = last.Result.Outcome == TransferOutcome.No && mayChange && queue.Now < wait.GraceUntil;
            if (!isEarly && last.Result.Outcome != TransferOutcome.Silent) return last.Result;
        }
        wait.Answers[record.Id] = AskAsync();
        return null;

        async Task<Transfer> AskAsync()
        {
            var answer = await queue.Resume(uploader.ConfirmCopyAsync(record, peers, isUrgent: false));
            if (last is null || answer.Outcome != TransferOutcome.No) wait.GraceUntil = queue.Now + GracePeriod;
            return answer;
        }
    }

    private PendingAttachments CountMissing(PendingAttachments pending, AttachmentRecord record, PeerWait? wait)
    {
        if (downloads.Find(record.Id) is not { } download || !(download.IsOpen || downloads.IsAutomatic(download))) return pending;
        // Once this download completes, a peer evidently has the file. Record that answer in advance, so that no peer needs to be asked then.
        wait?.Answers[record.Id] = Task.FromResult(new Transfer(TransferOutcome.Whole, PeerHasAll: true));
        long bytes = Math.Max(0, download.Size - (long)record.StoredPieces * PieceCodec.Bytes);
        pending = pending with { ToFetch = pending.ToFetch + 1, BytesToFetch = pending.BytesToFetch + bytes };
        bool isIdle = download.Running is null;
        if (isIdle && !download.IsOpen && !disk.SpaceCheck(0)(download)) return pending with { WithoutSpace = pending.WithoutSpace + 1 };
        // Count the file as unavailable only after a second failed round, or if there was no peer to ask.
        // After the first round, a peer may still be downloading the file itself.
        bool isGivenUp = isIdle && !download.IsDue && (download.FailedRounds > 1 || download.FailedRequests == 0);
        return isGivenUp || !role.IsStarted ? pending with { Missing = pending.Missing + 1 } : pending;
    }

    private static readonly long DefaultFetchMax = new AttachmentSettings().FetchMax;
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(5);
}
