using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Download queue: the attachments that are missing on this device, and the order in which they are fetched.</summary>
/// <param name="setup">The manager's dependencies.</param>
/// <param name="records">The attachment records, which tell how many bytes were downloaded for each object.</param>
/// <param name="onChanged">Called when another download may be due.</param>
internal sealed class DownloadQueue(AttachmentManagerSetup setup, AttachmentRecords records, Action onChanged)
{
    private readonly Dictionary<ContentHash, PendingDownload> _downloads = [];
    private readonly Dictionary<ContentHash, int> _readers = [];
    // The last time that a piece arrived for any file that is being read. Queued readers use it to extend their timeouts.
    // It is updated only while more files are being read than can download at once.
    private long? _lastProgress;

    public IReadOnlyCollection<PendingDownload> All => _downloads.Values;

    public PendingDownload? Find(ContentHash id) => _downloads.GetValueOrDefault(id);

    public bool IsOpen(ContentHash id) => _readers.ContainsKey(id);

    /// <summary>Registers an object's reference to an attachment that is incomplete on this device.</summary>
    public void AddReference(ScannedObject referrer, ContentHash id, long size, DownloadBatch batch)
    {
        if (size == 0) return;   // An empty file needs no download.
        var download = GetOrAdd(id, batch);
        if (size <= setup.Settings.FetchMax) download.SmallSize = Math.Max(download.SmallSize ?? 0, size);
        if (!download.Referrers.Contains(referrer))
        {
            download.Referrers.Add(referrer);
            download.HasNewPeer = true;
        }
        onChanged();
    }

    public void RemoveReference(ScannedObject referrer, ContentHash id)
    {
        if (Find(id) is not { } download) return;
        download.Referrers.Remove(referrer);
        if (download.Referrers.Count == 0) download.SmallSize = download.RequestedSize = null;
        CancelIfUnneeded(download);
    }

    /// <summary>Registers a reader of an attachment.</summary>
    public void Open(ContentHash id) => _readers[id] = _readers.GetValueOrDefault(id) + 1;

    /// <summary>Gives top priority to an incomplete attachment that a reader has opened, and ends its back-off.</summary>
    public PendingDownload Prioritize(ContentHash id, long size)
    {
        var download = GetOrAdd(id, new());
        if (!download.IsOpen && download.Running is null) download.AskedPeers.Clear();
        if (!download.IsOpen) (download.BackOffUntil, download.FailedRounds, download.FailedRequests) = (null, 0, 0);
        download.OpenSize = Math.Max(download.OpenSize ?? 0, size);
        onChanged();
        return download;
    }

    /// <summary>
    /// Registers a peer's request for a large attachment that is missing here too.
    /// Returns the download if this node now starts to fetch the file for that peer, and otherwise null.
    /// </summary>
    /// <remarks>
    /// An upload offer or a reminder looks just like a request.
    /// So normally the download starts only if the peer asks twice within a short time.
    /// If part of the file is stored here, one request is enough, because the peer then waits for the rest and does not ask again.
    /// </remarks>
    public PendingDownload? OnPeerRequested(ContentHash id, long peer)
    {
        if (Find(id) is not { SmallSize: null, Referrers.Count: > 0 } download || download.Requesters.Contains(peer)) return null;
        bool isRepeated = download.Requests.Any(last => last.Peer == peer && setup.Time.GetElapsedTime(last.Timestamp) < RepeatWindow);
        download.Requests = [.. download.Requests.TakeLast(RequestersMax), (peer, setup.Time.GetTimestamp())];
        if (!isRepeated && records.Find(id) is null) return null;
        (download.Requesters, download.HasNewPeer) = ([.. download.Requesters.TakeLast(RequestersMax), peer], true);
        onChanged();
        if (download.RequestedSize is not null) return null;
        (download.RequestedSize, download.BackOffUntil, download.FailedRounds) = (download.Referrers.Max(obj => obj.References.GetValueOrDefault(id)), null, 0);
        download.AskedPeers.Clear();
        return download;
    }

    /// <summary>
    /// Returns a short id for a peer: the first 64 bits of its key id.
    /// An event between cluster nodes has room for only one 64-bit number to identify the peer.
    /// </summary>
    public static long TagOf(KeyId peer) => BitConverter.ToInt64(peer.Hash.ToBytes());

    /// <summary>Checks whether more bytes of a download were stored, and records the progress.</summary>
    public void CheckProgress(PendingDownload download)
    {
        long before = download.StoredBytes;
        try
        {
            download.StoredBytes = setup.Journal.BytesOf(download.Id);
        }
        // Treat a store error, such as an unreachable database server, as no progress. No pieces can be stored in that state.
        catch (JournalException)
        {
        }
        if (download.StoredBytes <= before) return;
        (download.Unanswered, download.IsStalled) = (null, false);
        if (download.IsOpen && _readers.Count > AttachmentDownloader.ConcurrencyMax) _lastProgress = setup.Time.GetTimestamp();
    }

    /// <summary>
    /// Implements <see cref="IAttachmentManager.QueueIdleTimeAsync"/>.
    /// A reader should time out after all peers have refused the attachment for about a minute. So the result is then <c>TimeSpan.MaxValue</c>.
    /// </summary>
    public TimeSpan QueueIdleTime(ContentHash id)
    {
        foreach (var open in _readers.Keys.Select(Find).OfType<PendingDownload>()) CheckProgress(open);
        return _lastProgress is { } moved && Find(id) is not { FailedRounds: > QueuedRoundsMax } ? setup.Time.GetElapsedTime(moved) : TimeSpan.MaxValue;
    }

    public void Close(ContentHash id)
    {
        if (Find(id) is { } read) CheckProgress(read);
        if (--_readers[id] > 0) return;
        _readers.Remove(id);
        if (Find(id) is not { } download) return;
        download.OpenSize = null;
        CancelIfUnneeded(download);
    }

    /// <summary>Removes a download because the attachment is complete, is being added locally, or is not an attachment.</summary>
    public void Remove(ContentHash id) => _downloads.Remove(id);

    /// <summary>Makes every download ask the given peers again, whatever they answered before. Call it when the peers have joined.</summary>
    public void AskAgain(IReadOnlyCollection<KeyId> peers)
    {
        foreach (var download in _downloads.Values)
        {
            download.AskedPeers.RemoveAll(peers.Contains);
            download.HasNewPeer = true;
        }
        onChanged();
    }

    /// <summary>Starts and stops automatic downloads after a change of their size limit.</summary>
    public void ApplyFetchMax()
    {
        foreach (var download in _downloads.Values.ToList())
        {
            var sizes = download.Referrers.Select(obj => obj.References.GetValueOrDefault(download.Id));
            download.SmallSize = sizes.Where(size => size > 0 && size <= setup.Settings.FetchMax).Max(size => (long?)size);
            CancelIfUnneeded(download);
        }
        onChanged();
    }

    /// <summary>Returns the next download to start, or null. It prefers the highest priority, then the fewest failures, then the smallest file.</summary>
    public PendingDownload? Next(Func<PendingDownload, bool> hasSpace)
    {
        PendingDownload? next = null;
        foreach (var download in _downloads.Values)
        {
            if (!download.IsDue || download.Running is not null || (next is not null && RankOf(download).CompareTo(RankOf(next)) >= 0)) continue;
            if (download.IsOpen || (IsAutomatic(download) && hasSpace(download))) next = download;
        }
        return next;

        static (int, int, int, long) RankOf(PendingDownload download) =>
            (-download.Priority, download.Batch.FailedRequests, download.FailedRequests, download.Size);
    }

    /// <summary>
    /// Returns whether a file may be downloaded without a local reader. The file must be small, or requested by a peer.
    /// It must also fit into the download quota of a referring object, which counts only downloaded files.
    /// </summary>
    public bool IsAutomatic(PendingDownload download)
    {
        // Large files may use only four fifths of the quota, so that videos leave space for photos.
        long quota = download.SmallSize is null ? setup.Settings.ObjectBytesMax / 5 * 4 : setup.Settings.ObjectBytesMax;
        return (download.SmallSize ?? download.RequestedSize) is { } size && download.Referrers.Exists(obj => records.FetchedBytesOf(obj.Id) + size <= quota);
    }

    private PendingDownload GetOrAdd(ContentHash id, DownloadBatch batch) =>
        _downloads.TryGetValue(id, out var download) ? download : _downloads[id] = new(id, batch);

    private void CancelIfUnneeded(PendingDownload download)
    {
        if (download.Size == 0) download.Running?.Cancel();
        if (download is { IsOpen: false, Referrers.Count: 0 }) _downloads.Remove(download.Id);
    }

    private const int RequestersMax = 16;
    private const int QueuedRoundsMax = 12;
    // A peer with a waiting reader repeats its request within 35 seconds. A background download soon waits 60 seconds or more.
    // So two requests within this time show that a reader is waiting.
    private static readonly TimeSpan RepeatWindow = TimeSpan.FromSeconds(45);
}
