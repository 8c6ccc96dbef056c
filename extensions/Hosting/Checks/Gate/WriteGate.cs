using System.Diagnostics;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Login;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>On an app's server, admits a device's entry to an object only after the app's check has approved it.</summary>
/// <remarks>
/// <para>
/// Inputs: entries from devices, receipts, headers that prove lost history, requests for a recheck, and the answers of the <see cref="IObjectCheck"/>.
/// Outputs: admitted entries, refusals for the check to send, and <see cref="ObjectEffect"/>s.
/// </para>
/// <para>
/// A valid entry has one of three outcomes. It is admitted, or refused for good, or postponed because of a failure, a quota or a recovery.
/// Refused and postponed entries leave the server's memory. The sync state machine fetches them again later, if the device still has them.
/// For the same reason, nothing is lost when the object stops during a check.
/// Before the app's refusal counts, the entry is held until its device's earlier writes to other collections are judged, and is checked again.
/// </para>
/// <para>
/// Invariants: one check runs at a time, against all admitted entries, stored or not. A refusal is stored before it is sent.
/// Only two kinds of entries need no approval: those that the server has signed, and those below a receipt.
/// </para>
/// <para>Threading: not thread-safe. It never waits, and asks the driver to call it again with <see cref="ObjectEffect.Await"/>.</para>
/// <para>
/// Neighbours: <see cref="OfferQueue"/> orders the entries, <see cref="EntryReview"/> asks the app, and <see cref="BacklogReview"/> looks past a refusal.
/// <see cref="AdditionRuns"/> lets the app apply several additions in one call.
/// <see cref="RefusalStore"/> remembers refusals, <see cref="EarlierVerdicts"/> recognizes repeated writes,
/// <see cref="AcceptedHistory"/> evaluates receipts, and <see cref="HeldEntries"/> has the holds.
/// </para>
/// </remarks>
/// <param name="local">The object.</param>
/// <param name="check">The app's rules.</param>
/// <param name="setup">The driver's settings and callbacks.</param>
/// <param name="carryOut">Carries out each effect.</param>
/// <param name="commit">Has the admitted entries stored.</param>
internal sealed class WriteGate(LocalObject local, IObjectCheck check, ObjectMachineSetup setup, Action<ObjectEffect> carryOut, Action commit)
{
    private readonly OfferQueue _queue = new(local.Replica.Log);
    private readonly RefusalStore _refusals = new(local.Journal, local.Replica.Id);
    private readonly EarlierVerdicts _verdicts = new(local);
    private readonly AcceptedHistory _history = new(local);
    private readonly HeldEntries _held = new(setup.Now);
    private readonly GateTimer _commitTimer = new(ObjectTimer.Commit, CommitDelay, carryOut);
    private readonly GateTimer _holdTimer = new(ObjectTimer.Hold, HoldTimerInterval, carryOut);
    private readonly Dictionary<KeyId, BacklogReview> _backlogs = [];   // By device. Each belongs to the first entry in the device's queue.
    private readonly HashSet<KeyId> _paused = [];   // The devices whose entries wait for the end of a recovery.
    private EntryReview? _review;
    private BacklogReview? _backlog;   // The review of the device whose turn it is.
    private (KeyId Author, int LogLength) _lastApproved;
    private object? _sync;   // The sender of the entries, which gets the results.
    private Phase _phase;
    private List<int> _returned = [];   // The entries that came back after a restore and needed no check, until they are repaired.
    private int _historyEnd;   // The length of the log after the last entries without a check, or 0 once they are stored.

    private enum Phase
    {
        /// <summary>No entry is ready. The next input starts judging.</summary>
        Idle,

        /// <summary>Entries are being judged. An input that an effect causes meanwhile is only recorded.</summary>
        Judging,

        /// <summary>The driver resumes the judging after a task: the app's answer, or the turn of the object's other requests.</summary>
        Suspended,

        /// <summary>No entry is judged any more. The phase is final.</summary>
        Closed,
    }

    /// <summary>The limit on the users' merges, or null for none.</summary>
    public MergeLimit? Merges { get; init; }

    /// <summary>Corrects the counters of approved entries after a restore; optional.</summary>
    public LostRevocations? Revocations { get; init; }

    /// <summary>True if no entry awaits its verdict.</summary>
    public bool IsEmpty => _queue.IsEmpty;

    /// <summary>True while the app is being asked.</summary>
    public bool IsChecking => _review is not null || _backlog is not null || Runs.Answer is not null;

    private ReplicatedObject Target => local.Replica.Object!;

    private AdditionRuns Runs => field ??= new(() => Target, check, _queue, _verdicts);

    /// <summary>Queues the entries that a device has sent. See <see cref="ObjectMachine.Judge"/>.</summary>
    public void Offer(IReadOnlyList<Entry> entries, object from, KeyId device, Func<Entry, Judgement>? admit, IQuotaAccount? quota)
    {
        _sync = from;
        foreach (var entry in entries)
        {
            var signature = entry.Payload is Literal.Map payload ? Target.Scope.VerifiedSignatures.Find(payload) : null;
            _queue.Add(new(entry, device, signature, admit, quota));
        }
        RunIfIdle();
    }

    /// <summary>Notes a request to the object, which may come from the running check.</summary>
    public void OnRequest() => _backlog?.OnRequest();

    public void OnReceipt(ObjectProtocol.ShowReceipt receipt) => _history.AddReceipt(receipt.Device, receipt.Heads);

    /// <summary>Notes that an import has repeated a write of the log, so that concurrent entries need a repair too.</summary>
    public void OnMerged() => _history.OnMerged();

    public void OnHeaders(SyncEffect.HeadersFetched fetched)
    {
        _history.EndRequest(fetched.Peer, fetched.Headers);
        if (fetched.Headers is null) Postpone(fetched.Peer);
        else if (fetched.Headers.Count == 0) check.OnLacking(fetched.Peer, _history.LackedBy(fetched.Peer));
        RunIfIdle();
    }

    public void OnRecheck(ObjectProtocol.Recheck recheck)
    {
        var device = recheck.Device;
        if (_phase == Phase.Closed) return;
        bool wasPaused = _paused.Remove(device);
        if (!_held.TryResume(device, recheck.InOrder, recheck.Bounds) && !wasPaused) return;
        if (wasPaused || !_queue.Has(device)) Report(new([], [], []) { ResumedPeer = device });
        RunIfIdle();
    }

    public void OnHoldTimer()
    {
        _holdTimer.OnFired();
        if (_phase == Phase.Closed) return;
        foreach (var device in _held.FindExpired()) Postpone(device);
        if (_held.IsWaiting || _backlogs.Count > 0) _holdTimer.Arm();
        RunIfIdle();
    }

    public void OnStored()
    {
        if (_historyEnd == 0 || local.Durable.Count < _historyEnd) return;
        _historyEnd = 0;
        check.OnHistoryStored();
    }

    public void OnCommitTimer()
    {
        _commitTimer.OnFired();
        commit();
    }

    /// <summary>Stops judging. The answer of a running check is ignored, because the object's next owner decides again.</summary>
    public void Close() => _phase = Phase.Closed;

    private void RunIfIdle()
    {
        if (_phase == Phase.Idle) Run();
    }

    private void Resume()
    {
        if (_phase == Phase.Suspended) Run();
    }

    private void Run()
    {
        _phase = Phase.Judging;
        Task? awaited = null;
        try
        {
            awaited = JudgeReadyEntries();
            EndHistory();
        }
        finally
        {
            if (_phase != Phase.Closed) _phase = awaited is null ? Phase.Idle : Phase.Suspended;
        }
        if (awaited is not null) carryOut(new ObjectEffect.Await(awaited, Resume));
        CommitOrSchedule(expectsMore: awaited is not null);
    }

    // Returns the task after which to go on, or null if no entry is ready.
    private Task? JudgeReadyEntries()
    {
        for (int count = 0; count < BatchEntriesMax; count++)
        {
            if (Runs.Answer is { IsCompleted: false } applied) return applied;
            if (Runs.Answer is not null) Runs.Finish();
            if (_review is not null && ContinueReview(_review) is { } answer) return answer;
            if (_backlog is not null && ContinueBacklog(_backlog) is { } backlogAnswer) return backlogAnswer;
            if (_phase == Phase.Closed || _queue.Peek(IsWaitingFor) is not { } next) return null;
            if (!_backlogs.TryGetValue(next.Device, out _backlog)) Judge(next);
        }
        return Task.CompletedTask;   // Let the object's other requests have a turn.
    }

    private bool IsWaitingFor(KeyId device) =>
        _history.IsWaitingFor(device) || _held.IsWaitingFor(device) || _backlogs.GetValueOrDefault(device) is { AwaitsUpload: true };

    private void Judge(OfferedEntry offer)
    {
        var entry = offer.Entry;
        var author = EntryReview.AuthorOf(entry);
        if (local.Replica.Check(entry, offer.Signature) is { } notNew) Finish(offer, _ => notNew);
        else if (author == setup.Identity.KeyId || _history.Contains(entry.Hash)) AdmitHistory(offer);
        else if (author is null) Postpone(offer.Device, "the collection was made without permissions, so its writes have no author");
        else if (!TryRequestProof(offer.Device)) StartReview(offer, author.Value);
    }

    private bool TryRequestProof(KeyId device)
    {
        if (_history.StartRequest(device) is not { } start) return false;
        Report(new([], [], []) { WantedHeaders = (device, start) });
        return true;
    }

    private void StartReview(OfferedEntry offer, KeyId author)
    {
        if (_review is not null) throw new UnreachableException("a check has begun before the previous one has ended");
        EndHistory();
        int mayWriteAt = _lastApproved.Author == author ? _lastApproved.LogLength : 0;
        IMergeAccount? payer = null;
        var parts = OfferedParts.From(offer, _queue, Target);
        try
        {
            if (check.IsPaused) Pause(offer);
            else if (_refusals.Find(author, offer.Entry.Hash) is { } earlier) SendRefusal(offer, [earlier]);
            else if (!offer.IsApplied && offer.Quota?.RequestRoom(offer.Device, local.Replica.Id) == false) Postpone(offer.Device);
            else if (Merges?.RequestRoom(offer.Entry, offer.Device, out payer) == false) Postpone(offer.Device);
            else if (offer.IsApplied || !Runs.TryStart(offer, author))
            {
                _review = new(Target, check, offer, author, _verdicts)
                {
                    Parts = parts,
                    Later = LaterWrites.Preview(Target, check.Preview, () => new(Target, _queue, _held, offer, author)),
                    MayWriteAt = mayWriteAt,
                    Held = _held,
                    MergePayer = payer,
                };
            }
        }
        catch (JournalException failure)
        {
            Postpone(offer.Device, failure.Message);
        }
    }

    // Returns the app's pending answer, or null if the review has ended.
    private Task? ContinueReview(EntryReview review)
    {
        try
        {
            if (review.Continue() is { } answer) return answer;
        }
        // A damaged record must reach the driver, which repairs the object by loading it again.
        catch (Exception failure) when (failure is not JournalException { Fault: JournalFault.DamagedRecord })
        {
            _review = null;
            if (failure is WritePausedException) Pause(review.Offer);
            else Postpone(review.Offer.Device, failure.Message);
            return null;
        }
        _review = null;
        if (check.IsPaused) Pause(review.Offer);
        else if (review.MustHold) Hold(review.Offer);
        else if (review.Refusals.Count > 0) StartBacklog(review);
        else AdmitApproved(review.Parts, review.Author, review.MergePayer);
        return null;
    }

    private void StartBacklog(EntryReview refused)
    {
        var cursor = new BacklogCursor(Target, _queue, _held, refused.Offer, refused.Author);
        _backlogs[refused.Offer.Device] = _backlog = new(refused, Target, check, _verdicts, cursor, setup.Now);
    }

    // Returns the app's pending answer, or null if the device's turn has ended.
    private Task? ContinueBacklog(BacklogReview backlog)
    {
        if (backlog.Continue() is { } answer) return answer;
        var device = backlog.Root.Offer.Device;
        _backlog = null;
        _queue.EndTurn(device);
        if (!backlog.IsFinished) _holdTimer.Arm();   // The timer ends a wait for the upload.
        // During a recovery, the entry stays queued, and is paused at its next turn.
        else if (_backlogs.Remove(device) && !check.IsPaused) Refuse(backlog.Root, backlog.Round);
        return null;
    }

    private void Hold(OfferedEntry offer)
    {
        _held.Add(offer.Device);
        _holdTimer.Arm();
        check.OnHeld(offer.Device, offer.Entry.Hash);
    }

    // Unlike Postpone, it gives back one entry and does not delay the device, whose other entries may be saved writes that the server has lost.
    private void Pause(OfferedEntry offer)
    {
        RemoveFirst(offer.Device);
        _paused.Add(offer.Device);
        Report(new([], [], []) { Declined = [offer.Entry.Hash] });
        check.OnPaused(offer.Device);
    }

    private void AdmitApproved(IReadOnlyList<OfferedEntry> parts, KeyId author, IMergeAccount? mergePayer)
    {
        var offer = parts[0];
        check.Preview.AroundAdmission(local, setup.Identity);
        var (unstored, firstNew) = (local.Unstored.Count, local.Replica.Log.Count);
        foreach (var part in parts) Finish(part, part.Admit);
        check.Preview.AroundAdmission(local, setup.Identity);
        offer.Quota?.Add(local.Unstored.Skip(unstored), offer.PaidBytes);
        Merges?.Charge(mergePayer, offer.Entry);
        if (local.Replica.Log.TryIndex(offer.Entry.Hash, out int entry) && NeedsRepair(entry))
            Repair(TransactionPart.From(Target.Scope, entry), isHistory: false);
        Revocations?.Repair(firstNew);
        _lastApproved = (author, local.Replica.Log.Count);   // The author may still write, because only the server changes rights.
    }

    // After a restore, lost entries have merged with newer ones. An entry needs a repair if its device had not seen that merge.
    // So does a withdrawal, which can follow the merge if its device has replayed it with a new key.
    private bool NeedsRepair(int approved) =>
        _history.HasMerged && (_history.IsConcurrentWithMerge(approved) || Withdrawals.IsWithdrawal(Target.Scope.PayloadOf(approved)));

    private void AdmitHistory(OfferedEntry offer)
    {
        bool needsRepair = !IsDeferredGrant(offer.Entry);
        Finish(offer, offer.Admit);
        if (needsRepair && local.Replica.Log.TryIndex(offer.Entry.Hash, out int entry)) _returned.Add(entry);
    }

    // A deferred grant is signed by the server, but is no lost history: each device uploads one with its first write.
    // It gets no repair, which would visit the whole log each time.
    private bool IsDeferredGrant(Entry entry) => _history.IsEmpty
        && entry.Header.PrevEntryHashes.Equals(Position.Of([local.Replica.Id]))
        && (entry.Payload as Literal.Map)?.Text("action") == ObjectAuthority.RefAdvance;

    private void EndHistory()
    {
        if (_returned.Count == 0) return;
        var returned = _returned;
        _returned = [];
        // A space orders each new transaction after all others, so only a map or list must remember the merge.
        // The author of a refused write has gone on without it, even if the server has none of those entries yet.
        bool hasMerged = Target is ReplicatedRecord && (local.Replica.Log.FrontierVersion.Tips.Length > 1 || _verdicts.FindRefused(returned).Any());
        check.Preview.AfterHistory(local, setup.Identity);
        _verdicts.Returned.AddFrom(returned, _verdicts.Refused);
        Repair(returned, isHistory: true);
        _verdicts.Returned.Store();
        if (hasMerged) _history.OnMerged();
        _historyEnd = local.Replica.Log.Count;
    }

    private void Repair(List<int> entries, bool isHistory) =>
        check.Repair(new(local, setup.Identity, _verdicts, entries, isHistory) { RefusedRootsOf = _refusals.RootsOf });

    // Takes an entry out of the queue, and passes it to the object like an entry that needs no check.
    private void Finish(OfferedEntry offer, Func<Entry, Judgement>? admit)
    {
        RemoveFirst(offer.Device);
        var judged = local.Judge([offer.Entry], admit);
        if (local.Replica.Log.Contains(offer.Entry.Hash)) _history.Remove(offer.Entry.Hash);
        if (!judged.IsEmpty) Report(judged);
    }

    private void RemoveFirst(KeyId device)
    {
        _queue.RemoveFirst(device);
        _held.Remove(device);
        if (!_queue.Has(device)) _held.ForgetAnswer(device);
    }

    private void Refuse(EntryReview review, RoundBuilder round)
    {
        var offer = review.Offer;
        // A receipt or an import may have arrived during the check. The entry then stays queued, and is judged again.
        if (_history.Contains(offer.Entry.Hash) || local.Replica.Log.Contains(offer.Entry.Hash) || TryRequestProof(offer.Device)) return;
        try
        {
            var parts = round.Build();
            // The verdicts are stored before the round, because a stored round is sent again without another review.
            _verdicts.Add(offer.Device, parts, round.Entries);
            int bytes = _refusals.Add(review.Author, parts, check.Time.GetUtcNow());
            offer.Quota?.Add(2 * bytes);   // The verdicts take about as much space again.
            SendRefusal(offer, parts);
        }
        catch (JournalException failure)
        {
            Postpone(offer.Device, failure.Message);
        }
    }

    private void SendRefusal(OfferedEntry offer, RefusalRound[] parts)
    {
        // A node that took the object over before the refusal was stored may accept the entry. Every later owner finds the refusal.
        setup.RequireOwnership?.Invoke();
        RemoveFirst(offer.Device);
        Report(new([], [], []) { Declined = [offer.Entry.Hash] });
        foreach (var part in parts) check.OnRefused(offer.Device, part);
    }

    // Gives back all queued entries of a device. Otherwise each of them could make the other devices wait for a timeout.
    private void Postpone(KeyId device, string? failure = null)
    {
        if (failure is not null) carryOut(ReceivedEntries.CannotCheck(failure));
        _held.Remove(device);
        _backlogs.Remove(device);
        if (_queue.RemoveAll(device) is { Count: > 0 } entries) Report(new([], [], []) { Postponed = entries });
    }

    private void Report(ObjectProtocol.Judged judged) => carryOut(new ObjectEffect.Gossip(judged, _sync));

    // Checks finish one by one. So while more are to come, approved entries wait a moment to share one flush.
    private void CommitOrSchedule(bool expectsMore)
    {
        if (!local.HasUnstored) return;
        if (!expectsMore || local.Unstored.Count >= BatchEntriesMax) commit();
        else _commitTimer.Arm();
    }

    private const int BatchEntriesMax = 512;
    private static readonly TimeSpan CommitDelay = TimeSpan.FromMilliseconds(50), HoldTimerInterval = TimeSpan.FromSeconds(1);
}
