using Hhs.Model.Identity;

namespace Hhs.Actors.Attachments;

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

    /// <summary>The latest requests from peers for the attachment. See <see cref="DownloadQueue.TagOf"/> for the peer's number.</summary>
    public IReadOnlyList<(long Peer, long Timestamp)> Requests { get; set; } = [];

    /// <summary>The tags of the peers that wait for the attachment.</summary>
    public IReadOnlyList<long> Requesters { get; set; } = [];

    /// <summary>Bytes of the attachment that were stored at the last progress check.</summary>
    public long StoredBytes { get; set; }

    /// <summary>The peers that were asked in the current round. A round asks each peer once.</summary>
    public List<KeyId> AskedPeers { get; } = [];

    /// <summary>Number of requests that did not complete the download.</summary>
    public int FailedRequests { get; set; }

    /// <summary>Number of rounds in which no peer delivered a piece.</summary>
    public int FailedRounds { get; set; }

    /// <summary>Time at which the back-off ends and the next round begins, or null during a round.</summary>
    public TimeSpan? BackOffUntil { get; set; }

    /// <summary>Whether there may be a peer that has not been asked yet. Such a peer is asked even during the back-off.</summary>
    public bool HasNewPeer { get; set; }

    public bool IsDue => BackOffUntil is null || HasNewPeer;

    /// <summary>Cancels the running transfer. Null if no transfer is running.</summary>
    public CancellationTokenSource? Running { get; set; }

    /// <summary>
    /// Start time of a request that has delivered nothing yet, and whether the next peer may be tried instead. Null if there is no such request.
    /// </summary>
    public (TimeSpan Since, bool MayMoveOn)? Unanswered { get; set; }

    /// <summary>Whether the transfer is only waiting, so that another download may use its slot.</summary>
    public bool IsStalled { get; set; }
}

/// <summary>
/// Group of references that were found in one scan. They lose priority together, so thousands of dead references cannot delay later downloads.
/// </summary>
internal sealed class DownloadBatch
{
    /// <summary>Number of consecutive requests that completed no download of this group.</summary>
    public int FailedRequests { get; set; }
}
