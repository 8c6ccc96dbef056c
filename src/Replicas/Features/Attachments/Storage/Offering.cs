using Hhs.Actors.Audiences;
using Hhs.Actors.Journal;
using Hhs.Model.Identity;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Attachments;

/// <summary>Uploader of attachments. It offers them to peers, and reminds relays of referenced files so that the relays do not delete them.</summary>
/// <remarks>
/// An offer is also the only way to learn whether a peer has an attachment: a relay downloads a file that it lacks, and other peers answer yes or no.
/// The stored answers are only hints for scheduling and display. Deletions and the "synced" status rely on <see cref="AskAsync"/> alone.
/// </remarks>
internal sealed class Offering
{
    private readonly KeeperSetup _setup;
    private readonly Turns _turns;
    private readonly KeptRecords _records;
    private readonly NamingObjects _names;
    private readonly Alarm _alarm;
    private readonly PriorityQueue<(ContentHash Id, KeyId Peer), (bool CanWait, int Silences, int Pieces, long Number)> _due = new();
    // The offers that are queued or running.
    private readonly Dictionary<(ContentHash Id, KeyId Peer), TaskCompletionSource<TransferOutcome>> _planned = [];
    private readonly Dictionary<KeyId, int> _silences = [];   // The number of consecutive timeouts of each peer.
    private readonly HashSet<KeyId> _resting = [];   // Peers that have timed out since all offers were last scheduled. Their offers are skipped.
    private readonly HashSet<KeyId> _reminding = [];
    private long _number;
    private int _running;

    public Offering(KeeperSetup setup, Turns turns, KeptRecords records, NamingObjects names)
    {
        (_setup, _turns, _records, _names) = (setup, turns, records, names);
        _alarm = new(turns, () => turns.Start(PlanAllAsync()));
    }

    /// <summary>Whether all references have been scanned, so that reminders will not omit any file.</summary>
    public bool MayRemind { get; set; }

    public bool IsPlanned(ContentHash id, KeyId peer) => _planned.ContainsKey((id, peer));

    /// <summary>Schedules the due offers and reminders for all attachments, after a delay.</summary>
    public void PlanAll(TimeSpan after) => _alarm.Set(after);

    /// <summary>Queues the due offers of the given attachments to the peers that this device stays connected to, and returns those peers.</summary>
    public async Task<IReadOnlyList<NearPeer>> PlanAsync(Func<IEnumerable<KeptRecord>> records)
    {
        var kept = await _turns.Back(KeptAsync());
        if (kept.Count == 0) return kept;
        var restarts = kept.DistinctBy(peer => peer.Key).ToDictionary(peer => peer.Key, peer => _records.RestartsOf(peer.Key));
        var due = records().Where(record => record is { IsWhole: true, Here: > 0, Looks: 0 } && kept.Any(IsDue(record))).ToList();
        var peersOf = await _turns.Back(PeersAsync(due, kept));
        foreach (var record in due) foreach (var peer in peersOf(record).Where(IsDue(record))) _ = Plan(record, peer.Key, isUrgent: false);
        return kept;

        Func<NearPeer, bool> IsDue(KeptRecord record) => peer => restarts.TryGetValue(peer.Key, out int count) && !Stands(record, peer, count);
    }

    /// <summary>
    /// Returns a function that gives the connected peers that may download an attachment, or have confirmed it before. See <see cref="AttachmentAudience"/>.
    /// </summary>
    public async Task<Func<KeptRecord, IEnumerable<NearPeer>>> PeersAsync(IReadOnlyList<KeptRecord> records, IReadOnlyList<NearPeer>? kept = null)
    {
        kept ??= await _turns.Back(KeptAsync());
        bool isForAll = records.Any(record => record.By.Count == 0) && !AttachmentAudience.HasAllowLists(_setup.Journal);
        var takingPart = new Dictionary<ContentHash, IReadOnlyList<NearPeer>>();
        foreach (var obj in records.SelectMany(record => record.By).Distinct()) takingPart[obj] = await _turns.Back(_setup.Peers.PeersAsync(obj, _turns.Ended));
        return record => record.By.SelectMany(obj => takingPart[obj])
            .Concat(kept.Where(peer => (isForAll && record.By.Count == 0) || record.AnswerOf(peer.Key) is { HasAll: true }));
    }

    /// <summary>
    /// Asks the given peers now whether one of them has a complete copy. It asks every relay, and other peers until one confirms, up to eight peers in all.
    /// </summary>
    /// <returns>The combined result. If a relay timed out or had no space, that is the outcome, even if another peer has a copy.</returns>
    public async Task<Transfer> AskAsync(KeptRecord record, IEnumerable<NearPeer> peers, bool isUrgent = true)
    {
        var (isFound, ofRelay) = (false, default(TransferOutcome?));
        var likeliestFirst = peers.DistinctBy(peer => peer.Key).OrderByDescending(peer => (peer.IsRelay, record.AnswerOf(peer.Key) is { HasAll: true }));
        foreach (var peer in likeliestFirst.Take(PeersMax).TakeWhile(peer => peer.IsRelay || !isFound))
        {
            // A full relay is not asked again too soon, because it downloads part of the file before it declines.
            bool isFull = record.AnswerOf(peer.Key) is { IsFull: true } && Stands(record, peer, _records.RestartsOf(peer.Key));
            var outcome = isFull ? TransferOutcome.Declined : await _turns.Back(Plan(record, peer.Key, isUrgent));
            isFound |= outcome == TransferOutcome.Whole;
            if (peer.IsRelay && outcome is TransferOutcome.Silent or TransferOutcome.Declined) ofRelay = outcome;
        }
        return new(ofRelay ?? (isFound ? TransferOutcome.Whole : TransferOutcome.No), isFound);
    }

    /// <summary>Returns the peers that this device stays connected to, and records which of them have restarted.</summary>
    public async Task<IReadOnlyList<NearPeer>> KeptAsync()
    {
        var kept = await _turns.Back(_setup.Peers.PeersAsync(null, _turns.Ended));
        foreach (var sessions in kept.GroupBy(peer => peer.Key)) _records.CountRestart(sessions.MaxBy(peer => peer.Instance)!);
        return kept;
    }

    // Returns whether a peer's stored answer is still valid. A relay's answer ends with a restart, because the relay may have lost its disk.
    // Other peers download missing files by themselves.
    private bool Stands(KeptRecord record, NearPeer peer, int restarts) =>
        record.AnswerOf(peer.Key) is { } answer && !answer.IsOld(record.Id, _setup.Today) && (answer.Restarts == restarts || !peer.IsRelay);

    private async Task PlanAllAsync()
    {
        _resting.Clear();
        var kept = (await _turns.Back(PlanAsync(_records.All))).Select(peer => peer.Key).ToList();
        foreach (var peer in _silences.Keys.Except(kept).ToList()) _silences.Remove(peer);
        foreach (var peer in kept) if (MayRemind && _reminding.Add(peer)) _turns.Start(RemindAsync(peer));
    }

    private Task<TransferOutcome> Plan(KeptRecord record, KeyId peer, bool isUrgent)
    {
        if (_planned.TryGetValue((record.Id, peer), out var answer)) return answer.Task;
        _planned[(record.Id, peer)] = answer = new();
        _due.Enqueue((record.Id, peer), (!isUrgent, _silences.GetValueOrDefault(peer), record.Here, _number++));
        if (_due.Count == 1 || isUrgent) _turns.Post(BeginDue);
        return answer.Task;
    }

    // Urgent offers have extra slots, because three video uploads can take hours.
    private void BeginDue()
    {
        while (_due.TryPeek(out var offer, out var order) && _running < (order.CanWait ? AtOnce : 2 * AtOnce))
        {
            _due.Dequeue();
            _running++;
            _turns.Start(OfferAsync(offer.Id, offer.Peer));
        }
    }

    private async Task OfferAsync(ContentHash id, KeyId peer)
    {
        var outcome = TransferOutcome.Silent;
        try
        {
            await _turns.Pause(TimeSpan.Zero);
            if (_resting.Contains(peer)) return;
            var answer = _records.Answer(peer, _setup.Today);
            outcome = (await _turns.Back(_setup.Peers.OfferAsync(id, peer, _turns.Ended))).Outcome;
            if (outcome != TransferOutcome.Silent) _records.Change(id, record => record.With(answer, outcome));
        }
        finally
        {
            if (outcome == TransferOutcome.Silent) Rest(peer);
            else _silences.Remove(peer);
            _planned.Remove((id, peer), out var asked);
            asked!.SetResult(outcome);
            _running--;
            BeginDue();
        }
    }

    private void Rest(KeyId peer)
    {
        if (!_resting.Add(peer)) return;
        int silences = _silences[peer] = _silences.GetValueOrDefault(peer) + 1;
        PlanAll(TimeSpan.FromMinutes(Math.Min(silences, RestMinutesMax)));
    }

    // Reminds a peer of the referenced files that are incomplete locally. Complete files are offered instead.
    // The store has one date for each peer and nothing for each reference, because thousands of references may point to files that do not exist.
    private async Task RemindAsync(KeyId peer)
    {
        try
        {
            var (key, today) = (StoreKeys.AttachmentsReminded + peer, _setup.Today);
            int? last = _setup.Journal.TryGetSetting(key, out var day) && day.Length == sizeof(int) ? BitConverter.ToInt32(day.Span) : null;
            if (last == today || _names.All.All(obj => obj.Named.Count == 0)) return;
            // The first time, remind the peer of all files that are too large for automatic download, because no transfer will count as a use of them.
            var due = _names.All.Where(obj => !IsKeptFrom(obj.Id, peer)).SelectMany(obj => obj.Named)
                .Where(file => last is { } before ? PeerAnswer.HasOwnDay(file.Key, before, today) : file.Value > _setup.Settings.FetchMax);
            foreach (var id in due.Select(file => file.Key).Distinct().ToList().Where(id => _records.Find(id) is not { IsWhole: true }))
            {
                if (await _turns.Back(_setup.Peers.RemindAsync(id, peer, _turns.Ended))) continue;
                Rest(peer);
                return;
            }
            _setup.Journal.PutSetting(key, BitConverter.GetBytes(today));
        }
        finally
        {
            _reminding.Remove(peer);
        }
    }

    private bool IsKeptFrom(ContentHash obj, KeyId peer) =>
        _setup.Journal.TryGetSetting(StoreKeys.Audience + obj, out var text) && Audience.Read(text.Span) is Audience.Keys(var keys) && !keys.Contains(peer);

    private const int AtOnce = 3;
    private const int PeersMax = 8;
    private const int RestMinutesMax = 10;
}
