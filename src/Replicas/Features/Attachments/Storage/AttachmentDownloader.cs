using Hhs.Actors.Journal;
using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>Downloads missing attachments, three at a time. For each attachment, it tries one peer after another.</summary>
/// <remarks>
/// A download that receives nothing does not count towards the three.
/// It could otherwise block the queue for long, because a relay that lacks a file waits 30 seconds for it instead of refusing.
/// </remarks>
internal sealed class AttachmentDownloader
{
    private readonly AttachmentManagerSetup _setup;
    private readonly SerialQueue _queue;
    private readonly AttachmentRecords _records;
    private readonly DownloadQueue _downloads;
    private readonly DiskSpacePolicy _disk;
    private readonly GroupTransferGate _groups;
    private readonly Action<AttachmentRecord> _onComplete;
    private readonly EarliestTimer _retryTimer, _progressTimer;
    private readonly List<PendingDownload> _running = [];
    private List<KeyId> _timedOutPeers = [];   // Peers whose transfer timed out, with the most recent peer last.
    private bool _isPosted;

    /// <summary>Creates the downloader.</summary>
    /// <param name="setup">The manager's dependencies.</param>
    /// <param name="queue">The manager's serial queue.</param>
    /// <param name="records">The stored attachment records.</param>
    /// <param name="downloads">The queue of missing attachments.</param>
    /// <param name="disk">The disk space policy.</param>
    /// <param name="onComplete">Called for each attachment whose download has completed.</param>
    public AttachmentDownloader(AttachmentManagerSetup setup, SerialQueue queue, AttachmentRecords records,
        DownloadQueue downloads, DiskSpacePolicy disk, Action<AttachmentRecord> onComplete)
    {
        (_setup, _queue, _records, _downloads, _disk, _onComplete) = (setup, queue, records, downloads, disk, onComplete);
        _groups = new(setup, queue);
        (_retryTimer, _progressTimer) = (new(queue, EndBackOffs), new(queue, ScheduleDue));
    }

    /// <summary>Schedules a work item that starts the downloads that are due. It runs after the current work item of the manager's queue.</summary>
    public void ScheduleDue()
    {
        if (_isPosted) return;
        _isPosted = true;
        _queue.Post(StartDue);
    }

    /// <summary>Cancels and pauses automatic downloads, because the store has refused a write.</summary>
    public void OnWriteRefused()
    {
        _disk.OnWriteRefused();
        foreach (var download in _running.Where(download => !download.IsOpen).ToList()) download.Running!.Cancel();
    }

    /// <summary>Downloads a file from one peer, if the limits for automatic downloads allow it. Returns true if the file is then complete.</summary>
    public async Task<bool> FetchFromAsync(KeyId peer, ContentHash referrer, ContentHash id, long size, CancellationToken cancel)
    {
        var download = new PendingDownload(id, new()) { SmallSize = size, Referrers = { new(referrer) } };
        if (size > _setup.Settings.FetchMax || !_downloads.IsAutomatic(download) || !_disk.SpaceCheck(0)(download)) return false;
        var transfer = await _queue.Resume(_setup.Peers.FetchAsync(id, PieceCodec.CountOf(size), peer, cancel));
        return transfer.Outcome == TransferOutcome.Whole;
    }

    /// <summary>Waits for the end of the cancelled downloads. Their pieces have no record until then.</summary>
    public Task WaitForCancelledAsync() =>
        Task.WhenAll(_running.Where(download => download.Running!.IsCancellationRequested).Select(download => download.Transfer));

    private void StartDue()
    {
        _isPosted = false;
        CheckProgress();
        var hasSpace = _disk.SpaceCheck(_running.Sum(download => download.Size));
        while (_downloads.Next(hasSpace) is { } download)
        {
            if (_running.Count >= RunningMax || _running.Count(other => Blocks(other, download)) >= ConcurrencyMax)
            {
                ToPreemptFor(download)?.Running!.Cancel();
                return;
            }
            _running.Add(download);
            download.Running = CancellationTokenSource.CreateLinkedTokenSource(_queue.Stopping);
            download.Transfer = RunAsync(download);
            _queue.Start(download.Transfer);
            hasSpace = _disk.SpaceCheck(_running.Sum(other => other.Size));
        }
        if (_downloads.All.Any(download => download is { IsDue: true, Running: null } && _downloads.IsAutomatic(download)))
            _retryTimer.Set(DiskSpacePolicy.RetryDelay);
    }

    // Marks downloads that have received nothing for a while as stalled, which lets further downloads start.
    // It does so only if no download at all is receiving pieces. Otherwise the connection may just be slow, and more downloads would make that worse.
    private void CheckProgress()
    {
        _running.ForEach(_downloads.CheckProgress);
        bool isConnectionIdle = _running.TrueForAll(download => download.Unanswered is not null);
        foreach (var download in _running.ToList())
        {
            if (download.Unanswered is not var (since, mayMoveOn)) continue;
            download.IsStalled |= isConnectionIdle && _queue.Now - since >= StalledAfter;
            bool hasOtherPeer = mayMoveOn || (download.IsInFirstRound && download.HasNewPeer);
            if (hasOtherPeer && _queue.Now - since >= NextPeerAfter) download.Running!.Cancel();
            _progressTimer.Set(RetryDelays[0]);
        }
    }

    // Returns whether `running` takes up a download slot that `next` could use. A stalled download takes no slot.
    // If the app is reading both files, `running` is also ignored when it is over eight times as large. That way, a photo need not wait for videos.
    private static bool Blocks(PendingDownload running, PendingDownload next) =>
        !running.IsStalled && !(running.IsOpen && next.IsOpen && running.Size > 8 * next.Size);

    private PendingDownload? ToPreemptFor(PendingDownload next) => _running.FindLast(download => download.Priority < next.Priority)
        ?? (next is { IsOpen: true, FailedRequests: 0 } && _running.Count >= RunningMax ? _running.Find(download => download.IsStalled) : null);

    private async Task RunAsync(PendingDownload download)
    {
        try
        {
            await _queue.Pause(TimeSpan.Zero);   // Yield first, because thousands of downloads that fail immediately would block the event loop.
            await _queue.Resume(TryNextPeerAsync(download, download.Running!.Token));
        }
        catch (OperationCanceledException) when (download.Running!.IsCancellationRequested)
        {
            // Cancellation is not an error: a more urgent download has replaced this one, or the file is no longer needed.
        }
        catch (Exception failure)   // Back off after any failure, because an immediate retry would fail too.
        {
            BackOff(download, isAsked: true);
            if (failure is not (JournalException or HhsException { Why.Code: RejectCode.NotStored })) throw;
            OnWriteRefused();
        }
        finally
        {
            _running.Remove(download);
            download.Running!.Dispose();
            (download.Running, download.Unanswered, download.IsStalled) = (null, null, false);
            ScheduleDue();
        }
    }

    private async Task TryNextPeerAsync(PendingDownload download, CancellationToken cancel)
    {
        // Copy the ids of the objects that refer to the file now.
        // The downloaded bytes must count towards their quotas even if an object removes its reference during the download.
        var referrerIds = download.Referrers.ConvertAll(obj => obj.Id);
        if (UpdateAndCheckDone(download, referrerIds, from: null)) return;
        download.HasNewPeer = false;
        var peers = await _queue.Resume(PeersAsync(download, cancel));
        var sources = SourcesOf(download, peers);
        if (sources is not [var peer, ..])
        {
            bool hasNoPeers = peers.Count == 0 && !download.HasNewPeer && download.Referrers.Count == 1;
            foreach (var same in hasNoPeers ? WithSameReferrer(download) : []) BackOff(same, isAsked: true);
            BackOff(download);
            return;
        }
        if (download.IsOpen) await _queue.Resume(_disk.MakeSpaceAsync(download.Size));
        cancel.ThrowIfCancellationRequested();
        int pieces = PieceCodec.CountOf(download.Size);
        var transfer = default(Transfer);
        download.AskedPeers.Add(peer);
        _downloads.CheckProgress(download);
        // A peer that is slow to respond is abandoned for the next peer only in the first round through the peers. Later rounds wait for it.
        bool mayMoveOn = download.IsInFirstRound && sources.Count > 1;
        download.Unanswered = (_queue.Now, mayMoveOn);
        _progressTimer.Set(RetryDelays[0]);
        try
        {
            transfer = await _queue.Resume(mayMoveOn
                ? _setup.Peers.FetchAvailableAsync(download.Id, pieces, peer, cancel)
                : _setup.Peers.FetchAsync(download.Id, pieces, peer, cancel));
        }
        catch (OperationCanceledException) when (_queue.Now - download.Unanswered?.Since >= StalledAfter)
        {
            transfer = new(TransferOutcome.Silent);
        }
        catch (OperationCanceledException)
        {
            download.AskedPeers.Remove(peer);
            UpdateAndCheckDone(download, referrerIds, from: null);
            throw;
        }
        if (UpdateAndCheckDone(download, referrerIds, transfer.PeerHasAll ? peer : null)) return;
        if (transfer.Outcome == TransferOutcome.Silent) _timedOutPeers = [.. _timedOutPeers.Where(other => other != peer).TakeLast(TimedOutPeersMax), peer];
        // A reference with a larger file size may have turned up during the request.
        // The old size limit may then have caused the failure, so allow this peer to be asked again.
        if (PieceCodec.CountOf(download.Size) > pieces) download.AskedPeers.Remove(peer);
        (download.FailedRequests, download.Batch.FailedRequests, download.HasNewPeer) = (download.FailedRequests + 1, download.Batch.FailedRequests + 1, true);
    }

    // Returns the peers to ask for the file, best first. Peers that requested the file themselves come last.
    // They may still have it, because an upload offer looks like a request. Among otherwise equal peers, those that timed out come last.
    // If only one peer needs the file and this device does not, that peer is not asked.
    private List<KeyId> SourcesOf(PendingDownload download, List<KeyId> peers)
    {
        var requesters = peers.FindAll(peer => download.Requesters.Contains(DownloadQueue.TagOf(peer)));
        var sources = peers.Except(download.AskedPeers).Where(peer => download.Priority != 1 || requesters.Exists(asker => asker != peer));
        return [.. sources.OrderBy(requesters.Contains).ThenBy(peer => _timedOutPeers.IndexOf(peer))];
    }

    private List<PendingDownload> WithSameReferrer(PendingDownload download) =>
        [.. _downloads.All.Where(other => other is { IsDue: true, IsOpen: false, Running: null, Referrers: [var only] } && only == download.Referrers[0])];

    // Returns the peers that may have the file: those that sync an object that refers to it.
    // If the app is reading the file, the permanently connected peers are added, because the app may have got the reference from outside any object.
    private async Task<List<KeyId>> PeersAsync(PendingDownload download, CancellationToken cancel)
    {
        var peers = new List<KeyId>();
        foreach (var obj in download.Referrers.ToList()) peers.AddRange(await _queue.Resume(_groups.SourcesAsync(obj.Id, cancel)));
        if (download.IsOpen) peers.AddRange(await _queue.Resume(_setup.Peers.PersistentPeersAsync(cancel)));
        return peers;
    }

    // Updates the attachment's record, and returns whether the download is finished. Completeness is read from the store, not from the transfer's result.
    private bool UpdateAndCheckDone(PendingDownload download, List<ContentHash> referrerIds, KeyId? from)
    {
        _downloads.CheckProgress(download);
        var old = _records.Find(download.Id);
        if (old is { Pieces: null }) return Finish();   // Cancel the download, because this device is adding the same attachment itself.
        if (_records.FromLog(download.Id, old) is not { } record) return _records.IsOtherObject(download.Id) && Finish();
        if (from is { } peer && record.IsComplete) record = record.With(_records.ConfirmationBy(peer, _setup.Today));
        var referrers = record.Referrers.Union(referrerIds).Union(download.Referrers.Select(obj => obj.Id)).ToList();
        if (referrers.Count > record.Referrers.Count) record = record with { UnreferencedScans = 0, Referrers = referrers };
        bool isSmall = record.Pieces <= PieceCodec.CountOf(Math.Min(_setup.Settings.FetchMax, PieceCodec.FileBytesMax));
        if (isSmall || download.RequestedSize is not null) record = record with { FetchedBytes = BytesOf(record) };
        if (download.IsOpen && old is null) record = record with { LastUsed = _setup.Time.GetUtcNow().ToUnixTimeSeconds() };
        if (record != old) _records.Put(record);
        if (record.StoredPieces > (old?.StoredPieces ?? 0)) download.FailedRounds = 0;
        if (!record.IsComplete) return false;
        download.Batch.FailedRequests = 0;
        _onComplete(record);
        return Finish();

        bool Finish()
        {
            _downloads.Remove(download.Id);
            return true;
        }
    }

    // Returns the attachment's size as measured in the store, because the size in a reference is untrusted.
    // The store holds Base64 text, so its count is scaled by 3/4.
    private long BytesOf(AttachmentRecord record) => _setup.Journal.BytesOf(record.Id) / 4 * 3;

    // Delays the next round of asking the peers for a file.
    // The first delays are short, because the peer that sent the reference may still be downloading the file itself.
    // If thousands of files are missing, the delays grow so that only about one request is sent each second.
    private void BackOff(PendingDownload download, bool isAsked = false)
    {
        if (isAsked) download.HasNewPeer = false;
        download.HasFailedWithPeers |= download.AskedPeers.Count > 0;
        if (download.BackOffUntil is not null) return;
        var pause = RetryDelays[Math.Min(download.FailedRounds++, download.IsOpen ? 1 : RetryDelays.Length - 1)];
        if (download.Priority == 0)
            pause = TimeSpan.FromTicks(Math.Max(pause.Ticks, download.Batch.FailedRequests > 0 ? MissingCount(download) * TimeSpan.TicksPerSecond : 0));
        download.BackOffUntil = _queue.Now + pause;
        _retryTimer.Set(pause);
    }

    private int MissingCount(PendingDownload download) => Math.Min(download.Batch.FailedRequests, _downloads.All.Count);

    private void EndBackOffs()
    {
        var (now, next) = (_queue.Now, TimeSpan.MaxValue);
        foreach (var download in _downloads.All)
        {
            if (download.BackOffUntil is not { } until) continue;
            if (until > now) next = until < next ? until : next;
            else
            {
                download.BackOffUntil = null;
                download.AskedPeers.Clear();
                // After three failed rounds, stop downloading on behalf of other peers until they ask again.
                // Otherwise two nodes that each fetch a missing file for the other would keep asking each other forever.
                if (download is { FailedRounds: > 2, Running: null }) (download.RequestedSize, download.Requesters) = (null, []);
            }
        }
        // Wait an extra second, so that delays that end close together are handled in one batch.
        if (next != TimeSpan.MaxValue) _retryTimer.Set(next - now + RetryDelays[0]);
        ScheduleDue();
    }

    /// <summary>The maximum number of downloads that receive data at the same time.</summary>
    public const int ConcurrencyMax = 3;

    // The maximum number of running downloads, including stalled ones. A relay waits for at most 16 missing objects per device.
    // This limit leaves some of the 16 for normal syncing and uploads.
    private const int RunningMax = 12;
    private const int TimedOutPeersMax = 256;
    private static readonly TimeSpan StalledAfter = TimeSpan.FromSeconds(2), NextPeerAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan[] RetryDelays = [.. new[] { 1, 5, 60, 120, 240, 480, 600 }.Select(seconds => TimeSpan.FromSeconds(seconds))];
}
