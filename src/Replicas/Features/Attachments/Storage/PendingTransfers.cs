using Hhs.Model.Types.Attachments;
using Hhs.Protocols.Mux;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Attachments;

/// <summary>Counter of the downloads and uploads that remain, for a caller that waits until everything is synced.</summary>
internal sealed class PendingTransfers(
    KeeperSetup setup, Turns turns, ClusterRole role, KeptRecords records, Wants wants, NamingObjects names,
    DiskRoom room, Offering offering, ScanScheduler scans, AttachmentInventory inventory)
{
    /// <summary>Counts the remaining transfers, and starts the offers that are due.</summary>
    /// <param name="of">The object, or null for all of this device's own objects.</param>
    /// <param name="wait">The state that the caller passes to each call. If it is null, only scheduled offers count as uploads.</param>
    public async Task<AttachmentsOwed> CountAsync(ContentHash? of, PeerWait? wait)
    {
        var ids = (await turns.Back(inventory.ObjectsAsync(of))).Where(inventory.MayName).ToList();
        await turns.Back(names.LookAtChangedAsync(ids, new(turns, isAwaited: true)));
        var named = ids.SelectMany(id => names.Find(id)?.Named ?? [], (id, file) => (By: id, Named: file)).DistinctBy(one => one.Named.Key).ToList();
        var owed = new AttachmentsOwed(0, 0, 0, 0, 0, 0);
        if (named.Count == 0) return owed;
        scans.Wake();
        if (role.IsStarted) await turns.Back(offering.PlanAsync(() => named.Select(one => records.Find(one.Named.Key)).OfType<KeptRecord>()));
        var peers = new Dictionary<ContentHash, IReadOnlyList<NearPeer>>();
        foreach (var id in ids) peers[id] = await turns.Back(setup.Peers.PeersAsync(id, turns.Ended));
        if (wait is not null) Review(wait, peers);
        foreach (var (obj, (id, size)) in named)
        {
            var record = records.Find(id) ?? new(id);
            if (!record.IsWhole) owed = CountMissing(owed, record, wait);
            else if (record.Here > 0) owed = CountWhole(owed, record, peers[obj], wait, mayBeFetched: size <= UsualFetchMax);
        }
        return owed with { IsReminding = wait is { Reminding.IsCompleted: false } && turns.Now < wait.PatientUntil };
    }

    // Discards the answers if a server has connected or restarted, because that server may lack files that were confirmed earlier.
    private void Review(PeerWait wait, Dictionary<ContentHash, IReadOnlyList<NearPeer>> peers)
    {
        var servers = peers.SelectMany(of => of.Value).Where(peer => peer.Rank > CopyRank.Dialling).Select(peer => (peer.Key, peer.Instance)).ToHashSet();
        if (!servers.IsSubsetOf(wait.Servers)) wait.Answers.Clear();
        wait.Servers = servers;
        if (wait.Reminding is null) turns.Start(wait.Reminding = RemindAsync());

        // Send reminders during the wait. A device that syncs only with short commands would otherwise never send them for files that it does not download.
        async Task RemindAsync()
        {
            foreach (var want in wants.All.Where(want => !want.IsOpen && !wants.IsWantedByRule(want)).ToList())
            {
                foreach (var relay in want.By.SelectMany(obj => peers.GetValueOrDefault(obj.Id, [])).Where(peer => peer.IsRelay).ToList())
                {
                    wait.PatientUntil = turns.Now + PeerWithin;
                    await turns.Back(setup.Peers.RemindAsync(want.Id, relay.Key, turns.Ended));
                }
            }
        }
    }

    private AttachmentsOwed CountWhole(AttachmentsOwed owed, KeptRecord record, IReadOnlyList<NearPeer> peers, PeerWait? wait, bool mayBeFetched)
    {
        var answer = wait is null ? new(TransferOutcome.Whole, PeerHasAll: true) : FinalAnswer(wait, record, peers, mayBeFetched || peers.Count == 0);
        if (answer is null || peers.Any(peer => offering.IsPlanned(record.Id, peer.Key))) return owed with { ToOffer = owed.ToOffer + 1 };
        if (peers.Any(peer => record.AnswerOf(peer.Key) is { IsFull: true })) return owed with { Declined = owed.Declined + 1 };
        return answer.Value.PeerHasAll ? owed : owed with { OnlyHere = owed.OnlyHere + 1 };
    }

    // Returns the peers' final answer about an attachment, or null while it is pending. Only relays accept offers; other peers download by their own rules.
    // So a refusal becomes final only when the peers have stopped making progress.
    private Transfer? FinalAnswer(PeerWait wait, KeptRecord record, IReadOnlyList<NearPeer> peers, bool mayChange)
    {
        if (wait.Answers.TryGetValue(record.Id, out var last))
        {
            if (!last.IsCompleted) return null;
            bool isEarly = last.Result.Outcome == TransferOutcome.No && mayChange && turns.Now < wait.PatientUntil;
            if (!isEarly && last.Result.Outcome != TransferOutcome.Silent) return last.Result;
        }
        wait.Answers[record.Id] = AskAsync();
        return null;

        async Task<Transfer> AskAsync()
        {
            var answer = await turns.Back(offering.AskAsync(record, peers, isUrgent: false));
            if (last is null || answer.Outcome != TransferOutcome.No) wait.PatientUntil = turns.Now + PeerWithin;
            return answer;
        }
    }

    private AttachmentsOwed CountMissing(AttachmentsOwed owed, KeptRecord record, PeerWait? wait)
    {
        if (wants.Find(record.Id) is not { } want || !(want.IsOpen || wants.IsWantedByRule(want))) return owed;
        // If the download completes, a peer evidently has the file, and need not be asked.
        wait?.Answers[record.Id] = Task.FromResult(new Transfer(TransferOutcome.Whole, PeerHasAll: true));
        long bytes = Math.Max(0, want.Size - (long)record.Here * Pieces.Bytes);
        owed = owed with { ToFetch = owed.ToFetch + 1, BytesToFetch = owed.BytesToFetch + bytes };
        bool isIdle = want.Running is null;
        if (isIdle && !want.IsOpen && !room.ForRule(0)(want)) return owed with { WithoutRoom = owed.WithoutRoom + 1 };
        // Wait through the first short back-off, because the peer may still be downloading the file itself.
        bool isGivenUp = isIdle && !want.IsDue && (want.Rounds > 1 || want.Misses == 0);
        return isGivenUp || !role.IsStarted ? owed with { Missing = owed.Missing + 1 } : owed;
    }

    private static readonly long UsualFetchMax = new AttachmentSettings().FetchMax;
    private static readonly TimeSpan PeerWithin = TimeSpan.FromSeconds(5);
}
