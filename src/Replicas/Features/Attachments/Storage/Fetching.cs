using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Types.Attachments;

namespace Hhs.Actors.Attachments;

/// <summary>Downloader of missing attachments. It runs three downloads at a time, and tries one peer after another for each.</summary>
/// <remarks>
/// A relay that lacks a file does not refuse the request, but waits 30 seconds for the file. So stalled downloads do not count towards the three.
/// </remarks>
internal sealed class Fetching
{
    private readonly KeeperSetup _setup;
    private readonly Turns _turns;
    private readonly KeptRecords _records;
    private readonly Wants _wants;
    private readonly DiskRoom _room;
    private readonly Action<KeptRecord> _whole;
    private readonly Alarm _alarm, _watch;
    private readonly List<Wanted> _running = [];
    private List<KeyId> _silent = [];   // Peers whose transfer timed out, with the most recent peer last.
    private bool _isPosted;

    /// <summary>Creates the downloader.</summary>
    /// <param name="setup">The manager's dependencies.</param>
    /// <param name="turns">The manager's serial queue.</param>
    /// <param name="records">The stored attachment records.</param>
    /// <param name="wants">The queue of missing attachments.</param>
    /// <param name="room">The disk space policy.</param>
    /// <param name="whole">Called for each attachment whose download has completed.</param>
    public Fetching(KeeperSetup setup, Turns turns, KeptRecords records, Wants wants, DiskRoom room, Action<KeptRecord> whole)
    {
        (_setup, _turns, _records, _wants, _room, _whole) = (setup, turns, records, wants, room, whole);
        (_alarm, _watch) = (new(turns, EndRests), new(turns, Soon));
    }

    /// <summary>Schedules the start of the downloads that are due, after the current work item.</summary>
    public void Soon()
    {
        if (_isPosted) return;
        _isPosted = true;
        _turns.Post(BeginDue);
    }

    /// <summary>Cancels and pauses automatic downloads, because the store has refused a write.</summary>
    public void Refused()
    {
        _room.Refused();
        foreach (var want in _running.Where(want => !want.IsOpen).ToList()) want.Running!.Cancel();
    }

    private void BeginDue()
    {
        _isPosted = false;
        LookAtRunning();
        var hasRoom = _room.ForRule(_running.Sum(want => want.Size));
        while (_wants.Next(hasRoom) is { } want)
        {
            if (_running.Count >= RunningMax || _running.Count(other => HoldsUp(other, want)) >= AtOnce)
            {
                GivingWayTo(want)?.Running!.Cancel();
                return;
            }
            _running.Add(want);
            want.Running = CancellationTokenSource.CreateLinkedTokenSource(_turns.Ended);
            _turns.Start(RunAsync(want));
            hasRoom = _room.ForRule(_running.Sum(other => other.Size));
        }
        if (_wants.All.Any(want => want is { IsDue: true, Running: null } && _wants.IsWantedByRule(want))) _alarm.Set(DiskRoom.TryAgainAfter);
    }

    // A download counts as stalled only if no other download receives pieces.
    // Otherwise the connection may just be slow, and more downloads would make that worse.
    private void LookAtRunning()
    {
        _running.ForEach(_wants.Look);
        bool isLineIdle = _running.TrueForAll(want => want.Unanswered is not null);
        foreach (var want in _running.ToList())
        {
            if (want.Unanswered is not var (since, mayMoveOn)) continue;
            want.IsStalled |= isLineIdle && _turns.Now - since >= StalledAfter;
            if (mayMoveOn && _turns.Now - since >= MoveOnAfter) want.Running!.Cancel();
            _watch.Set(Pauses[0]);
        }
    }

    // Returns whether a running download takes a slot from the next one. An opened photo does not wait for opened videos that are much larger.
    private static bool HoldsUp(Wanted running, Wanted next) => !running.IsStalled && !(running.IsOpen && next.IsOpen && running.Size > 8 * next.Size);

    private Wanted? GivingWayTo(Wanted next) => _running.FindLast(want => want.Urgency < next.Urgency)
        ?? (next is { IsOpen: true, Misses: 0 } && _running.Count >= RunningMax ? _running.Find(want => want.IsStalled) : null);

    private async Task RunAsync(Wanted want)
    {
        try
        {
            await _turns.Pause(TimeSpan.Zero);   // Yield first, because thousands of downloads that fail immediately would block the event loop.
            await _turns.Back(AskNextAsync(want, want.Running!.Token));
        }
        catch (OperationCanceledException) when (want.Running!.IsCancellationRequested)
        {
            // The download was preempted, or is no longer needed.
        }
        catch (Exception failure)   // Back off after any failure, because an immediate retry would fail too.
        {
            Rest(want, isAsked: true);
            if (failure is not (JournalException or HhsException { Why.Code: RejectCode.NotStored })) throw;
            Refused();
        }
        finally
        {
            _running.Remove(want);
            want.Running!.Dispose();
            (want.Running, want.Unanswered, want.IsStalled) = (null, null, false);
            Soon();
        }
    }

    private async Task AskNextAsync(Wanted want, CancellationToken cancel)
    {
        // Copy the list now, so that an object that removes its reference during the download is still charged for it.
        var by = want.By.ConvertAll(obj => obj.Id);
        if (IsOver(want, by, from: null)) return;
        want.HasNewPeer = false;
        var peers = await _turns.Back(PeersAsync(want, cancel));
        var sources = SourcesOf(want, peers);
        if (sources is not [var peer, ..])
        {
            bool isAlone = peers.Count == 0 && !want.HasNewPeer && want.By.Count == 1;
            foreach (var same in isAlone ? WithPeersOf(want) : []) Rest(same, isAsked: true);
            Rest(want);
            return;
        }
        if (want.IsOpen) await _turns.Back(_room.MakeAsync(want.Size));
        cancel.ThrowIfCancellationRequested();
        int pieces = Pieces.CountOf(want.Size);
        var transfer = default(Transfer);
        want.Asked.Add(peer);
        _wants.Look(want);
        // Only the first round skips a slow peer. Later rounds wait for it.
        want.Unanswered = (_turns.Now, MayMoveOn: want.Rounds == 0 && sources.Count > 1);
        _watch.Set(Pauses[0]);
        try
        {
            transfer = await _turns.Back(_setup.Peers.FetchAsync(want.Id, pieces, peer, cancel));
        }
        catch (OperationCanceledException) when (_turns.Now - want.Unanswered?.Since >= StalledAfter)
        {
            transfer = new(TransferOutcome.Silent);
        }
        catch (OperationCanceledException)
        {
            want.Asked.Remove(peer);
            IsOver(want, by, from: null);
            throw;
        }
        if (IsOver(want, by, transfer.PeerHasAll ? peer : null)) return;
        if (transfer.Outcome == TransferOutcome.Silent) _silent = [.. _silent.Where(other => other != peer).TakeLast(SilentMax), peer];
        // A new reader has a reference with a larger size, so this peer is worth asking again.
        if (Pieces.CountOf(want.Size) > pieces) want.Asked.Remove(peer);
        (want.Misses, want.Batch.Misses, want.HasNewPeer) = (want.Misses + 1, want.Batch.Misses + 1, true);
    }

    // Returns the peers to ask, in order. Requesting peers come last, and within each group so do peers that timed out.
    // A requesting peer may really be offering the file. So a download on behalf of peers may use it, but only if another peer has requested the file too.
    private List<KeyId> SourcesOf(Wanted want, List<KeyId> peers)
    {
        var askers = peers.FindAll(peer => want.Askers.Contains(Wants.TagOf(peer)));
        var sources = peers.Except(want.Asked).Where(peer => want.Urgency != 1 || askers.Exists(asker => asker != peer));
        return [.. sources.OrderBy(askers.Contains).ThenBy(peer => _silent.IndexOf(peer))];
    }

    private List<Wanted> WithPeersOf(Wanted want) =>
        [.. _wants.All.Where(other => other is { IsDue: true, IsOpen: false, Running: null, By: [var only] } && only == want.By[0])];

    // Open attachments are also requested from the peers that this device stays connected to, because the reader's reference may not come from an object.
    private async Task<List<KeyId>> PeersAsync(Wanted want, CancellationToken cancel)
    {
        var peers = new List<KeyId>();
        foreach (var obj in want.By.ToList()) peers.AddRange(await _turns.Back(_setup.Peers.TakingPartAsync(obj.Id, cancel)));
        if (want.IsOpen) peers.AddRange(await _turns.Back(_setup.Peers.KeptAsync(cancel)));
        return peers;
    }

    // Updates the attachment's record, and returns whether the download is finished. Completeness is read from the store, not from the transfer's result.
    private bool IsOver(Wanted want, List<ContentHash> by, KeyId? from)
    {
        _wants.Look(want);
        var old = _records.Find(want.Id);
        if (old is { Pieces: null }) return Over();   // The attachment is being added locally.
        if (_records.AsStored(want.Id, old) is not { } record) return _records.IsOtherObject(want.Id) && Over();
        if (from is { } peer && record.IsWhole) record = record.With(_records.Answer(peer, _setup.Today));
        var namers = record.By.Union(by).Union(want.By.Select(obj => obj.Id)).ToList();
        if (namers.Count > record.By.Count) record = record with { Looks = 0, By = namers };
        bool isSmall = record.Pieces <= Pieces.CountOf(Math.Min(_setup.Settings.FetchMax, Pieces.FileBytesMax));
        if (isSmall || want.AskedSize is not null) record = record with { Fetched = BytesOf(record) };
        if (want.IsOpen && old is null) record = record with { Used = _setup.Time.GetUtcNow().ToUnixTimeSeconds() };
        if (record != old) _records.Put(record);
        if (record.Here > (old?.Here ?? 0)) want.Rounds = 0;
        if (!record.IsWhole) return false;
        want.Batch.Misses = 0;
        _whole(record);
        return Over();

        bool Over()
        {
            _wants.Remove(want.Id);
            return true;
        }
    }

    // Measures the stored size, because the size in a reference is untrusted. The store counts Base64 text, which is a third larger than the bytes.
    private long BytesOf(KeptRecord record) => _setup.Journal.BytesOf(record.Id) / 4 * 3;

    // Delays the next round. The first delays are short, because a peer that has just forwarded the reference may still be downloading the file itself.
    // If thousands of files are missing, the delays grow so that about one request is sent each second.
    private void Rest(Wanted want, bool isAsked = false)
    {
        if (isAsked) want.HasNewPeer = false;
        if (want.RestsUntil is not null) return;
        var pause = Pauses[Math.Min(want.Rounds++, want.IsOpen ? 1 : Pauses.Length - 1)];
        if (want.Urgency == 0) pause = TimeSpan.FromTicks(Math.Max(pause.Ticks, want.Batch.Misses > 0 ? MissingOf(want) * TimeSpan.TicksPerSecond : 0));
        want.RestsUntil = _turns.Now + pause;
        _alarm.Set(pause);
    }

    private int MissingOf(Wanted want) => Math.Min(want.Batch.Misses, _wants.All.Count);

    private void EndRests()
    {
        var (now, next) = (_turns.Now, TimeSpan.MaxValue);
        foreach (var want in _wants.All)
        {
            if (want.RestsUntil is not { } until) continue;
            if (until > now) next = until < next ? until : next;
            else
            {
                want.RestsUntil = null;
                want.Asked.Clear();
                // After the short delays, requesting peers must request the file again. Otherwise hubs would keep asking each other forever.
                if (want is { Rounds: > 2, Running: null }) (want.AskedSize, want.Askers) = (null, []);
            }
        }
        // Wait an extra second, so that delays that end close together are handled in one batch.
        if (next != TimeSpan.MaxValue) _alarm.Set(next - now + Pauses[0]);
        Soon();
    }

    /// <summary>Number of downloads that share the connection.</summary>
    public const int AtOnce = 3;

    // This limit includes stalled downloads. Each may use one of a relay's 16 slots for this device, which collections and uploads also need.
    private const int RunningMax = 12;
    private const int SilentMax = 256;
    private static readonly TimeSpan StalledAfter = TimeSpan.FromSeconds(2), MoveOnAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan[] Pauses = [.. new[] { 1, 5, 60, 120, 240, 480, 600 }.Select(seconds => TimeSpan.FromSeconds(seconds))];
}
