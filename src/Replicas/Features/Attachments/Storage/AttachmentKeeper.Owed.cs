using Hhs.Model.Identity;
using Hhs.Model.Types.Attachments;
using Hhs.Protocols.Mux;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Attachments;

/// <summary>One caller's wait for "synced". Only answers count that peers have given during it.</summary>
internal sealed class PeerWait
{
    public Dictionary<ContentHash, Task<Transfer>> Answers { get; } = [];

    /// <summary>The listening peers at the last call.</summary>
    public HashSet<(KeyId Key, ulong Instance)> Servers { get; set; } = [];

    /// <summary>Until when a peer's no is not final: it may be about to fetch the file.</summary>
    public TimeSpan PatientUntil { get; set; }

    public Task? Reminding { get; set; }
}

// The transfers that are left, for a caller that waits until all is synced.
internal sealed partial class AttachmentKeeper
{
    /// <summary>The transfers that are left. Ask again and again until <see cref="AttachmentsOwed.IsDone"/>.</summary>
    /// <param name="of">The object; null for all of this device's own.</param>
    /// <param name="wait">The same in each call. Without it no peer is asked, and only planned offers count.</param>
    /// <param name="cancel">Ends this call.</param>
    public Task<AttachmentsOwed> OwedAsync(ContentHash? of, PeerWait? wait = null, CancellationToken cancel = default) => _turns.RunAsync(async () =>
    {
        var ids = (await _turns.Back(ObjectsAsync(of))).Where(MayName).ToList();
        await _turns.Back(_names.LookAtChangedAsync(ids, new(_turns, isAwaited: true)));
        var named = ids.SelectMany(id => _names.Find(id)?.Named ?? [], (id, file) => (By: id, Named: file)).DistinctBy(one => one.Named.Key).ToList();
        var owed = new AttachmentsOwed(0, 0, 0, 0, 0, 0);
        if (named.Count == 0) return owed;
        Wake();
        if (_isBegun) await _turns.Back(_offering.PlanAsync(() => named.Select(one => _records.Find(one.Named.Key)).OfType<KeptRecord>()));
        var peers = new Dictionary<ContentHash, IReadOnlyList<NearPeer>>();
        foreach (var id in ids) peers[id] = await _turns.Back(_setup.Peers.PeersAsync(id, _turns.Ended));
        if (wait is not null) Review(wait, peers);
        foreach (var (obj, (id, size)) in named)
        {
            var record = _records.Find(id) ?? new(id);
            if (!record.IsWhole) owed = CountMissing(owed, record, wait);
            else if (record.Here > 0) owed = CountWhole(owed, record, peers[obj], wait, mayBeFetched: size <= UsualFetchMax);
        }
        return owed with { IsReminding = wait is { Reminding.IsCompleted: false } && _turns.Now < wait.PatientUntil };
    }, cancel);

    // A server that has come, or come back, may lack what was confirmed before.
    private void Review(PeerWait wait, Dictionary<ContentHash, IReadOnlyList<NearPeer>> peers)
    {
        var servers = peers.SelectMany(of => of.Value).Where(peer => peer.Rank > CopyRank.Dialling).Select(peer => (peer.Key, peer.Instance)).ToHashSet();
        if (!servers.IsSubsetOf(wait.Servers)) wait.Answers.Clear();
        wait.Servers = servers;
        if (wait.Reminding is null) _turns.Start(wait.Reminding = RemindAsync());

        // A device that syncs only by short commands would never get to the reminders of the files that it does not fetch.
        async Task RemindAsync()
        {
            foreach (var want in _wants.All.Where(want => !want.IsOpen && !_wants.IsWantedByRule(want)).ToList())
            {
                foreach (var relay in want.By.SelectMany(obj => peers.GetValueOrDefault(obj.Id, [])).Where(peer => peer.IsRelay).ToList())
                {
                    wait.PatientUntil = _turns.Now + PeerWithin;
                    await _turns.Back(_setup.Peers.RemindAsync(want.Id, relay.Key, _turns.Ended));
                }
            }
        }
    }

    private AttachmentsOwed CountWhole(AttachmentsOwed owed, KeptRecord record, IReadOnlyList<NearPeer> peers, PeerWait? wait, bool mayBeFetched)
    {
        var answer = wait is null ? new(TransferOutcome.Whole, PeerHasAll: true) : FinalAnswer(wait, record, peers, mayBeFetched || peers.Count == 0);
        if (answer is null || peers.Any(peer => _offering.IsPlanned(record.Id, peer.Key))) return owed with { ToOffer = owed.ToOffer + 1 };
        if (peers.Any(peer => record.AnswerOf(peer.Key) is { IsFull: true })) return owed with { Declined = owed.Declined + 1 };
        return answer.Value.PeerHasAll ? owed : owed with { OnlyHere = owed.OnlyHere + 1 };
    }

    // A peer that is no relay takes no offer: it fetches by its own rule. It is waited for as long as it goes on doing so.
    private Transfer? FinalAnswer(PeerWait wait, KeptRecord record, IReadOnlyList<NearPeer> peers, bool mayChange)
    {
        if (wait.Answers.TryGetValue(record.Id, out var last))
        {
            if (!last.IsCompleted) return null;
            bool isEarly = last.Result.Outcome == TransferOutcome.No && mayChange && _turns.Now < wait.PatientUntil;
            if (!isEarly && last.Result.Outcome != TransferOutcome.Silent) return last.Result;
        }
        wait.Answers[record.Id] = AskAsync();
        return null;

        async Task<Transfer> AskAsync()
        {
            var answer = await _turns.Back(_offering.AskAsync(record, peers, isUrgent: false));
            if (last is null || answer.Outcome != TransferOutcome.No) wait.PatientUntil = _turns.Now + PeerWithin;
            return answer;
        }
    }

    private AttachmentsOwed CountMissing(AttachmentsOwed owed, KeptRecord record, PeerWait? wait)
    {
        if (_wants.Find(record.Id) is not { } want || !(want.IsOpen || _wants.IsWantedByRule(want))) return owed;
        wait?.Answers[record.Id] = Task.FromResult(new Transfer(TransferOutcome.Whole, PeerHasAll: true));   // if it comes, a peer has just shown it
        long bytes = Math.Max(0, want.Size - (long)record.Here * Pieces.Bytes);
        owed = owed with { ToFetch = owed.ToFetch + 1, BytesToFetch = owed.BytesToFetch + bytes };
        bool isIdle = want.Running is null;
        if (isIdle && !want.IsOpen && !_room.ForRule(0)(want)) return owed with { WithoutRoom = owed.WithoutRoom + 1 };
        // The first short pauses are waited for: the peer may be fetching it itself.
        bool isGivenUp = isIdle && !want.IsDue && (want.Rounds > 1 || want.Misses == 0);
        return isGivenUp || !_isBegun ? owed with { Missing = owed.Missing + 1 } : owed;
    }

    private static readonly long UsualFetchMax = new AttachmentSettings().FetchMax;
    private static readonly TimeSpan PeerWithin = TimeSpan.FromSeconds(5);
}
