using Hhs.Actors.Audiences;
using Hhs.Protocols;
using static Hhs.Replicas.GroupAttachmentMessages;

namespace Hhs.Replicas;

/// <summary>
/// Offers attachments to peers for upload. It also reminds relays of files that are still referenced, so that the relays do not delete them.
/// </summary>
/// <remarks>
/// An offer is also the only way to learn whether a peer has an attachment.
/// A relay downloads an offered file that it lacks, and other peers only answer whether they have it.
/// Stored answers are only hints for scheduling and display.
/// Deletions and the "synced" status ask the peers again, through <see cref="ConfirmCopyAsync"/>.
/// </remarks>
internal sealed class AttachmentUploader
{
    private readonly AttachmentManagerSetup _setup;
    private readonly SerialQueue _queue;
    private readonly AttachmentRecords _records;
    private readonly ReferenceIndex _references;
    private readonly GroupTransferGate _groups;
    private readonly EarliestTimer _planTimer;
    private readonly PriorityQueue<(ContentHash Id, KeyId Peer), (bool CanWait, int Silences, int Pieces, long Number)> _due = new();
    // The upload offers that are queued or running, by attachment and peer.
    private readonly Dictionary<(ContentHash Id, KeyId Peer), TaskCompletionSource<TransferOutcome>> _planned = [];
    private readonly Dictionary<KeyId, int> _timeouts = [];   // The number of consecutive timeouts of each peer.
    // The peers that have timed out recently. No attachments are offered to them until `PlanAllAsync` runs again and clears this set.
    private readonly HashSet<KeyId> _backingOff = [];
    private readonly HashSet<KeyId> _reminding = [];
    private long _sequence;
    private int _running;

    public AttachmentUploader(AttachmentManagerSetup setup, SerialQueue queue, AttachmentRecords records, ReferenceIndex references)
    {
        (_setup, _queue, _records, _references) = (setup, queue, records, references);
        _groups = new(setup, queue);
        _planTimer = new(queue, () => queue.Start(PlanAllAsync()));
    }

    /// <summary>
    /// Whether relays may be reminded of the files that are still needed.
    /// It becomes true once all objects have been scanned, so that no referenced file is left out.
    /// </summary>
    public bool MayRemind { get; set; }

    public bool IsPlanned(ContentHash id, KeyId peer) => _planned.ContainsKey((id, peer));

    /// <summary>After the delay, queues all uploads that are due, and reminds relays of the files that they must keep.</summary>
    public void PlanAll(TimeSpan after) => _planTimer.Set(after);

    /// <summary>
    /// Queues upload offers of the given attachments to the permanently connected peers, and returns those peers.
    /// An offer is skipped while the peer's earlier answer is still valid.
    /// </summary>
    public async Task<IReadOnlyList<NearPeer>> PlanAsync(Func<IEnumerable<AttachmentRecord>> records)
    {
        var persistent = await _queue.Resume(PersistentPeersAsync());
        if (persistent.Count == 0) return persistent;
        var restarts = persistent.DistinctBy(peer => peer.Key).ToDictionary(peer => peer.Key, peer => _records.RestartsOf(peer.Key));
        var due = records().Where(record => record is { IsComplete: true, StoredPieces: > 0, UnreferencedScans: 0 } && persistent.Any(IsDue(record))).ToList();
        var peersOf = await _queue.Resume(PeersAsync(due, persistent));
        foreach (var record in due) foreach (var peer in peersOf(record).Where(IsDue(record))) _ = Plan(record, peer.Key, isUrgent: false);
        return persistent;

        Func<NearPeer, bool> IsDue(AttachmentRecord record) => peer => restarts.TryGetValue(peer.Key, out int count) && !IsAnswerValid(record, peer, count);
    }

    /// <summary>
    /// Returns a function that maps an attachment to the connected peers that it may be offered to.
    /// These are the peers that may download it (see <see cref="AttachmentAudience"/>), and those that have confirmed a copy before.
    /// </summary>
    public async Task<Func<AttachmentRecord,
    IEnumerable<NearPeer>>> PeersAsync(IReadOnlyList<AttachmentRecord> records, IReadOnlyList<NearPeer>? persistent = null)
    {
        persistent ??= await _queue.Resume(PersistentPeersAsync());
        bool isForAll = records.Any(record => record.Referrers.Count == 0) && !AttachmentAudience.HasAllowLists(_setup.Journal);
        var syncing = new Dictionary<ContentHash, IReadOnlyList<NearPeer>>();
        foreach (var obj in records.SelectMany(record => record.Referrers).Distinct())
            syncing[obj] = await _queue.Resume(_setup.Peers.PeersAsync(obj, _queue.Stopping));
        return record => record.Referrers.SelectMany(obj => syncing[obj])
            .Concat(persistent.Where(peer => (isForAll && record.Referrers.Count == 0) || record.AnswerOf(peer.Key) is { HasAll: true }));
    }

    /// <summary>
    /// Asks up to eight of the given peers now whether they have a complete copy. Relays are asked first.
    /// Other peers are asked only until a copy is confirmed.
    /// </summary>
    /// <returns>The combined result. If a relay timed out or had no space, that is the outcome, even if another peer has a copy.</returns>
    public async Task<Transfer> ConfirmCopyAsync(AttachmentRecord record, IEnumerable<NearPeer> peers, bool isUrgent = true)
    {
        var (isFound, relayOutcome) = (false, default(TransferOutcome?));
        var likeliestFirst = peers.DistinctBy(peer => peer.Key).OrderByDescending(peer => (peer.IsRelay, record.AnswerOf(peer.Key) is { HasAll: true }));
        foreach (var peer in likeliestFirst.Take(PeersMax).TakeWhile(peer => peer.IsRelay || !isFound))
        {
            // Do not ask a relay again while its earlier answer "no space" is still valid.
            // Each attempt wastes traffic, because the relay downloads part of the file before it declines.
            bool isFull = record.AnswerOf(peer.Key) is { IsFull: true } && IsAnswerValid(record, peer, _records.RestartsOf(peer.Key));
            var outcome = isFull ? TransferOutcome.Declined : await _queue.Resume(Plan(record, peer.Key, isUrgent));
            isFound |= outcome == TransferOutcome.Whole;
            if (peer.IsRelay && outcome is TransferOutcome.Silent or TransferOutcome.Declined) relayOutcome = outcome;
        }
        return new(relayOutcome ?? (isFound ? TransferOutcome.Whole : TransferOutcome.No), isFound);
    }

    /// <summary>Returns the peers that this device stays connected to, and records which of them have restarted.</summary>
    public async Task<IReadOnlyList<NearPeer>> PersistentPeersAsync()
    {
        var persistent = await _queue.Resume(_setup.Peers.PeersAsync(null, _queue.Stopping));
        foreach (var sessions in persistent.GroupBy(peer => peer.Key)) _records.CountRestart(sessions.MaxBy(peer => peer.Instance)!);
        return persistent;
    }

    // Returns whether a peer's stored answer about an attachment is still valid.
    // A relay's answer expires when the relay restarts, because it may have lost its disk and need a new upload.
    // That does not apply to other peers, which download missing files by themselves.
    private bool IsAnswerValid(AttachmentRecord record, NearPeer peer, int restarts) =>
        record.AnswerOf(peer.Key) is { } answer && !answer.IsExpired(record.Id, _setup.Today) && (answer.Restarts == restarts || !peer.IsRelay);

    private async Task PlanAllAsync()
    {
        _backingOff.Clear();
        var persistent = (await _queue.Resume(PlanAsync(_records.All))).Select(peer => peer.Key).ToList();
        foreach (var peer in _timeouts.Keys.Except(persistent).ToList()) _timeouts.Remove(peer);
        foreach (var peer in persistent) if (MayRemind && _reminding.Add(peer)) _queue.Start(RemindAsync(peer));
    }

    private Task<TransferOutcome> Plan(AttachmentRecord record, KeyId peer, bool isUrgent)
    {
        if (_planned.TryGetValue((record.Id, peer), out var answer)) return answer.Task;
        _planned[(record.Id, peer)] = answer = new();
        _due.Enqueue((record.Id, peer), (!isUrgent, _timeouts.GetValueOrDefault(peer), record.StoredPieces, _sequence++));
        if (_due.Count == 1 || isUrgent) _queue.Post(StartDue);
        return answer.Task;
    }

    // Starts queued uploads, up to the concurrency limit. Large uploads can fill all slots for hours, so urgent uploads may use twice the limit.
    private void StartDue()
    {
        while (_due.TryPeek(out var offer, out var order) && _running < (order.CanWait ? ConcurrencyMax : 2 * ConcurrencyMax))
        {
            _due.Dequeue();
            _running++;
            _queue.Start(OfferAsync(offer.Id, offer.Peer));
        }
    }

    private async Task OfferAsync(ContentHash id, KeyId peer)
    {
        var outcome = TransferOutcome.Silent;
        try
        {
            await _queue.Pause(TimeSpan.Zero);
            if (_backingOff.Contains(peer)) return;
            var answer = _records.ConfirmationBy(peer, _setup.Today);
            var offer = await _queue.Resume(_groups.PrepareOfferAsync(_records.Find(id), peer));
            outcome = offer == Offer.Allowed ? (await _queue.Resume(_setup.Peers.OfferAsync(id, peer, _queue.Stopping))).Outcome : TransferOutcome.No;
            if (offer == Offer.Early) PlanAll(TimeSpan.FromMinutes(1));

            // A stored refusal would delay the upload for a day after the group needs it.
            if (outcome != TransferOutcome.Silent && offer is Offer.Allowed or Offer.Denied) _records.Change(id, record => record.With(answer, outcome));
        }
        finally
        {
            if (outcome == TransferOutcome.Silent) BackOff(peer);
            else _timeouts.Remove(peer);
            _planned.Remove((id, peer), out var asked);
            asked!.SetResult(outcome);
            _running--;
            StartDue();
        }
    }

    private void BackOff(KeyId peer)
    {
        if (!_backingOff.Add(peer)) return;
        int timeouts = _timeouts[peer] = _timeouts.GetValueOrDefault(peer) + 1;
        PlanAll(TimeSpan.FromMinutes(Math.Min(timeouts, BackOffMinutesMax)));
    }

    // Tells a peer to keep the referenced files that are incomplete on this device.
    // Complete files need no reminder, because an upload offer has the same effect.
    // Thousands of references may point to files that do not exist, so only one date is stored per peer, and nothing per file.
    private async Task RemindAsync(KeyId peer)
    {
        try
        {
            var (key, today) = (StoreKeys.AttachmentsReminded + peer, _setup.Today);
            int? last = _setup.Journal.TryGetSetting(key, out var day) && day.Length == sizeof(int) ? BitConverter.ToInt32(day.Span) : null;
            if (last == today || _references.All.All(obj => obj.References.Count == 0)) return;
            // Each file is due once a month. Select those that have come due since the last reminders.
            // On the first run, select all files that are too large for automatic download.
            // The peer sees no download of those files, so it cannot tell that they are needed.
            var due = _references.All.Where(obj => !IsDeniedTo(obj.Id, peer)).SelectMany(obj => obj.References)
                .Where(file => last is { } before ? PeerAnswer.HasCheckDayBetween(file.Key, before, today) : file.Value > _setup.Settings.FetchMax);
            foreach (var id in due.Select(file => file.Key).Distinct().ToList().Where(id => _records.Find(id) is not { IsComplete: true }))
            {
                if (await _queue.Resume(_setup.Peers.RemindAsync(id, peer, _queue.Stopping))) continue;
                BackOff(peer);
                return;
            }
            _setup.Journal.PutSetting(key, BitConverter.GetBytes(today));
        }
        finally
        {
            _reminding.Remove(peer);
        }
    }

    private bool IsDeniedTo(ContentHash obj, KeyId peer) =>
        _setup.Journal.TryGetSetting(StoreKeys.Audience + obj, out var text) && Audience.Read(text.Span) is Audience.Keys(var keys) && !keys.Contains(peer);

    private const int ConcurrencyMax = 3;
    private const int PeersMax = 8;
    private const int BackOffMinutesMax = 10;
}
