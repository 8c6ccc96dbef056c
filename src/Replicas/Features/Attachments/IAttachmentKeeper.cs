namespace Hhs.Actors.Attachments;

/// <summary>Attachment manager, as readers and writers of attachments use it. The manager decides which files are downloaded, offered and deleted.</summary>
internal interface IAttachmentKeeper
{
    /// <summary>
    /// Records that an attachment is about to be stored. If <see cref="AddedAsync"/> does not follow, the next start deletes the attachment.
    /// </summary>
    Task AddingAsync(ContentHash id);

    /// <summary>Records that an attachment is completely stored. Call it before the app gets the reference.</summary>
    Task AddedAsync(Attachment attachment);

    /// <summary>Deletes the stored pieces of an attachment that could not be added.</summary>
    Task AbandonAsync(ContentHash id);

    /// <summary>Downloads an attachment with priority, whatever its size, until the result is disposed of. The call does not block.</summary>
    IDisposable Want(Attachment attachment);

    /// <summary>
    /// Returns the time since the last piece arrived for any open attachment that may be ahead of this one, or
    /// <see cref="TimeSpan.MaxValue"/> if it is not queued.
    /// </summary>
    Task<TimeSpan> QueueStillForAsync(ContentHash id, CancellationToken cancel);

    /// <summary>Returns whether a peer has confirmed a complete copy of an attachment.</summary>
    Task<bool> IsElsewhereAsync(Attachment attachment, CancellationToken cancel);

    /// <summary>Deletes the unreferenced attachments, except recently added ones whose reference the app may be about to store.</summary>
    Task<FreedAttachments> FreeForAppAsync(CancellationToken cancel);
}
