namespace Hhs.Replicas;

/// <summary>Pending download of an attachment that is referenced or opened, but incomplete on this device.</summary>
internal sealed class PendingDownload(ContentHash id, DownloadBatch batch)
{
    public ContentHash Id => id;

    public DownloadBatch Batch => batch;

    /// <summary>The objects that refer to the attachment. Their peers are asked for it.</summary>
    public List<ScannedObject> Referrers { get; } = [];

    /// <summary>The attachment's size if it is small enough for automatic download, or else null.</summary>
    public long? SmallSize { get; set; }

    /// <summary>The attachment's size while a reader has it open, or else null.</summary>
    public long? OpenSize { get; set; }

    public bool IsOpen => OpenSize is not null;

    /// <summary>The attachment's size while it is downloaded on behalf of <see cref="Requesters"/>, or else null.</summary>
    public long? RequestedSize { get; set; }

    public long Size => Math.Max(SmallSize ?? RequestedSize ?? 0, OpenSize ?? 0);

    /// <summary>Priority of the download: 2 while a reader has the file open, 1 while a peer waits for it, and otherwise 0.</summary>
    public int Priority => IsOpen ? 2 : RequestedSize is null ? 0 : 1;

    /// <summary>The latest requests from peers for the attachment. Each peer is identified by the short id from <see cref="DownloadQueue.TagOf"/>.</summary>
    public IReadOnlyList<(long Peer, long Timestamp)> Requests { get; set; } = [];

    /// <summary>The peers that wait for this node to download the attachment, each as the first 64 bits of its key id.</summary>
    public IReadOnlyList<long> Requesters { get; set; } = [];

    /// <summary>Bytes of the attachment that were stored at the last progress check.</summary>
    public long StoredBytes { get; set; }

    /// <summary>The peers that were asked in the current round. A round asks each peer once.</summary>
    public List<KeyId> AskedPeers { get; } = [];

    /// <summary>Number of requests that did not complete the download.</summary>
    public int FailedRequests { get; set; }

    /// <summary>The number of times that all peers were asked in turn, and none delivered a piece.</summary>
    public int FailedRounds { get; set; }

    /// <summary>Whether a failed round had any peer to ask. The first rounds after a start often have none.</summary>
    public bool HasFailedWithPeers { get; set; }

    public bool IsInFirstRound => FailedRounds == 0 || !HasFailedWithPeers;

    /// <summary>The time at which all peers will be asked again after a failed attempt, or null if no back-off is running.</summary>
    public TimeSpan? BackOffUntil { get; set; }

    /// <summary>Whether there may be a peer that has not been asked yet. Such a peer is asked even during the back-off.</summary>
    public bool HasNewPeer { get; set; }

    public bool IsDue => BackOffUntil is null || HasNewPeer;

    /// <summary>Cancels the running transfer. Null if no transfer is running.</summary>
    public CancellationTokenSource? Running { get; set; }

    /// <summary>Completes when the last transfer has ended, and has written the attachment's record.</summary>
    public Task Transfer { get; set; } = Task.CompletedTask;

    /// <summary>
    /// Set while the running request has received no data yet, and otherwise null. <c>Since</c> is the request's start time.
    /// If <c>MayMoveOn</c> is true, the request may be abandoned for the next peer.
    /// </summary>
    public (TimeSpan Since, bool MayMoveOn)? Unanswered { get; set; }

    /// <summary>Whether the transfer has received nothing for a while. It then does not count towards the limit of concurrent downloads.</summary>
    public bool IsStalled { get; set; }
}

/// <summary>
/// The downloads whose references were found in the same scan. A failure of one lowers the priority of all.
/// That way, thousands of references to files that nobody has cannot delay downloads that are found later.
/// </summary>
internal sealed class DownloadBatch
{
    /// <summary>Number of consecutive failed requests for the downloads in this batch.</summary>
    public int FailedRequests { get; set; }
}
