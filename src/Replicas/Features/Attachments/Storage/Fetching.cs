using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Types.Attachments;

namespace Hhs.Actors.Attachments;

/// <summary>Fetching of wanted attachments: three at a time, each from one peer after another.</summary>
/// <remarks>A relay never says no: it waits half a minute for a file that it lacks. So transfers that only wait do not count.</remarks>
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
    private List<KeyId> _silent = [];   // the latest last
    private bool _isPosted;

    /// <param name="setup">The surroundings.</param>
    /// <param name="turns">The keeper's thread.</param>
    /// <param name="records">The notes.</param>
    /// <param name="wants">The missing attachments.</param>
    /// <param name="room">The disk.</param>
    /// <param name="whole">Told of each that has come.</param>
    public Fetching(KeeperSetup setup, Turns turns, KeptRecords records, Wants wants, DiskRoom room, Action<KeptRecord> whole)
    {
        (_setup, _turns, _records, _wants, _room, _whole) = (setup, turns, records, wants, room, whole);
        (_alarm, _watch) = (new(turns, EndRests), new(turns, Soon));
    }

    /// <summary>Begins those that are due, after the present turn.</summary>
    public void Soon()
    {
        if (_isPosted) return;
        _isPosted = true;
        _turns.Post(BeginDue);
    }

    /// <summary>The store has refused a write: nothing is fetched unasked for a while.</summary>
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

    // Beside pieces that arrive, an answer may only be late on a slow line. More transfers would make that worse.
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

    // An opened photo does not wait for opened films.
    private static bool HoldsUp(Wanted running, Wanted next) => !running.IsStalled && !(running.IsOpen && next.IsOpen && running.Size > 8 * next.Size);

    private Wanted? GivingWayTo(Wanted next) => _running.FindLast(want => want.Urgency < next.Urgency)
        ?? (next is { IsOpen: true, Misses: 0 } && _running.Count >= RunningMax ? _running.Find(want => want.IsStalled) : null);

    private async Task RunAsync(Wanted want)
    {
        try
        {
            await _turns.Pause(TimeSpan.Zero);   // thousands that fail at once would hold up the event loop
            await _turns.Back(AskNextAsync(want, want.Running!.Token));
        }
        catch (OperationCanceledException) when (want.Running!.IsCancellationRequested)
        {
            // It has given way, or is wanted no more.
        }
        catch (Exception failure)   // whatever it is, the same again at once would fail, too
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
        var by = want.By.ConvertAll(obj => obj.Id);   // an object that takes its reference back midway has caused the download all the same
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
        want.Unanswered = (_turns.Now, MayMoveOn: want.Rounds == 0 && sources.Count > 1);   // in later rounds a slow peer gets its time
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
        if (Pieces.CountOf(want.Size) > pieces) want.Asked.Remove(peer);   // a reader has come who knows a larger size
        (want.Misses, want.Batch.Misses, want.HasNewPeer) = (want.Misses + 1, want.Batch.Misses + 1, true);
    }

    // A peer that let a transfer stand still comes last. An asker may in truth be offering, so it is a source only for other askers.
    private List<KeyId> SourcesOf(Wanted want, List<KeyId> peers)
    {
        var askers = peers.FindAll(peer => want.Askers.Contains(Wants.TagOf(peer)));
        var sources = peers.Except(want.Asked).Where(peer => want.Urgency != 1 || askers.Exists(asker => asker != peer));
        return [.. sources.OrderBy(askers.Contains).ThenBy(peer => _silent.IndexOf(peer))];
    }

    private List<Wanted> WithPeersOf(Wanted want) =>
        [.. _wants.All.Where(other => other is { IsDue: true, IsOpen: false, Running: null, By: [var only] } && only == want.By[0])];

    // A reader may have its reference from elsewhere than an object.
    private async Task<List<KeyId>> PeersAsync(Wanted want, CancellationToken cancel)
    {
        var peers = new List<KeyId>();
        foreach (var obj in want.By.ToList()) peers.AddRange(await _turns.Back(_setup.Peers.TakingPartAsync(obj.Id, cancel)));
        if (want.IsOpen) peers.AddRange(await _turns.Back(_setup.Peers.KeptAsync(cancel)));
        return peers;
    }

    // Brings the note up to date. Whether it is whole is read from the store, whatever a transfer has said.
    private bool IsOver(Wanted want, List<ContentHash> by, KeyId? from)
    {
        _wants.Look(want);
        var old = _records.Find(want.Id);
        if (old is { Pieces: null }) return Over();   // it is being added here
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

    // A reference's size is a claim. A store counts Base64, which is a third more than the bytes.
    private long BytesOf(KeptRecord record) => _setup.Journal.BytesOf(record.Id) / 4 * 3;

    // The first pauses are short: a peer that has just passed the reference on is still fetching the file itself.
    // With thousands missing, they grow so that about one question a second is left.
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
                // After the short pauses the askers have to ask anew. Else hubs would ask each other for ever.
                if (want is { Rounds: > 2, Running: null }) (want.AskedSize, want.Askers) = (null, []);
            }
        }
        if (next != TimeSpan.MaxValue) _alarm.Set(next - now + Pauses[0]);   // those that end together are taken together
        Soon();
    }

    /// <summary>Transfers that share the line.</summary>
    public const int AtOnce = 3;

    private const int RunningMax = 12;   // each may take one of the 16 places that a relay has for this device's lists and uploads, too
    private const int SilentMax = 256;
    private static readonly TimeSpan StalledAfter = TimeSpan.FromSeconds(2), MoveOnAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan[] Pauses = [.. new[] { 1, 5, 60, 120, 240, 480, 600 }.Select(seconds => TimeSpan.FromSeconds(seconds))];
}
