using Hhs.Actors.Attachments;

namespace Hhs.Replicas;

/// <summary>Status of the copies that peers have of local attachments, for display to the user.</summary>
/// <remarks>It relies on the peers' stored answers, which may be out of date. <see cref="LossChecks"/> asks the peers before data is dropped.</remarks>
internal sealed class RemoteCopies(AttachmentManagerSetup setup, SerialQueue queue, ClusterRole role, AttachmentRecords records, AttachmentUploader uploader)
{
    private readonly HashSet<ContentHash> _justConfirmed = [];

    /// <summary>Asks the peers, waits at most a second, and returns whether a peer has confirmed a complete copy.</summary>
    public async Task<bool> CheckAsync(Attachment attachment)
    {
        if (!role.TryForward(AttachmentEvent.Asked, attachment.Id)) await queue.WaitAtMost(RefreshTimeout, RefreshAsync([attachment.Id]));
        return IsConfirmed(attachment);
    }

    /// <summary>Returns whether a peer has confirmed a complete copy, without asking again. An empty file needs no copy.</summary>
    public bool IsConfirmed(Attachment attachment) => attachment.Size == 0 || HasValidConfirmation(records.Find(attachment.Id));

    /// <summary>
    /// Asks the peers whether they have copies of the given attachments, and stores their answers. Does nothing unless this manager does the background work.
    /// </summary>
    /// <remarks>
    /// It skips attachments that were just confirmed.
    /// An app may ask many times a second, and a peer would penalize this device for asking about one attachment that often.
    /// </remarks>
    public async Task RefreshAsync(IEnumerable<ContentHash> ids)
    {
        if (!role.IsStarted) return;
        var complete = ids.Select(records.Find).OfType<AttachmentRecord>().Where(record => record is { IsComplete: true, StoredPieces: > 0 }).ToList();
        if (complete.Count == 0) return;
        var peersOf = await queue.Resume(uploader.PeersAsync(complete));
        await queue.Resume(Task.WhenAll([.. complete.Where(record => !IsJustConfirmed(record)).Select(AskAsync)]));

        bool IsJustConfirmed(AttachmentRecord record) => _justConfirmed.Contains(record.Id) && HasValidConfirmation(record);

        async Task AskAsync(AttachmentRecord record)
        {
            bool isConfirmed = (await queue.Resume(uploader.ConfirmCopyAsync(record, peersOf(record)))).PeerHasAll;
            if (isConfirmed && _justConfirmed.Add(record.Id)) queue.Schedule(CacheDuration, () => _justConfirmed.Remove(record.Id));
        }
    }

    private bool HasValidConfirmation(AttachmentRecord? record) => record?.Peers.Any(IsValidConfirmation) == true;

    private bool IsValidConfirmation(PeerAnswer answer) =>
        answer.HasAll && answer.Day >= setup.Today - PeerAnswer.CheckPeriodDays && answer.Restarts == records.RestartsOf(answer.Peer);

    /// <summary>Longest time that a status query waits for the peers' answers.</summary>
    public static readonly TimeSpan RefreshTimeout = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan CacheDuration = TimeSpan.FromSeconds(1.5);
}
