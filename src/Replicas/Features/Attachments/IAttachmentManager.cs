using Hhs.Actors.Attachments;

namespace Hhs.Replicas;

/// <summary>
/// The part of the attachment manager that is needed to read and add attachments. The manager decides which files are downloaded, uploaded and deleted.
/// </summary>
internal interface IAttachmentManager
{
    /// <summary>
    /// Records that an attachment is about to be stored. If <see cref="CompleteAddAsync"/> does not follow, the next start deletes the attachment.
    /// </summary>
    Task BeginAddAsync(ContentHash id);

    /// <summary>Records that an attachment is completely stored. Call it before the app gets the reference.</summary>
    Task CompleteAddAsync(Attachment attachment);

    /// <summary>Deletes the stored pieces of an attachment that could not be added.</summary>
    Task AbortAddAsync(ContentHash id);

    /// <summary>Downloads an attachment with priority, whatever its size, until the result is disposed of. The call does not block.</summary>
    IDisposable RequestDownload(Attachment attachment);

    /// <summary>
    /// Returns the time since the last download progress on any opened file.
    /// A reader uses it to extend its timeout while other files are ahead in the queue.
    /// Returns <see cref="TimeSpan.MaxValue"/> if the attachment is not queued.
    /// </summary>
    Task<TimeSpan> QueueIdleTimeAsync(ContentHash id, CancellationToken cancel);

    /// <summary>Returns whether a peer has confirmed a complete copy of an attachment.</summary>
    Task<bool> HasRemoteCopyAsync(Attachment attachment, CancellationToken cancel);

    /// <summary>Deletes the unreferenced attachments, except recently added ones whose reference the app may be about to store.</summary>
    Task<FreedAttachments> FreeForAppAsync(CancellationToken cancel);
}
