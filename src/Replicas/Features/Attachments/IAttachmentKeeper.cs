namespace Hhs.Actors.Attachments;

/// <summary>Keeper of attachments, as adding and reading see it: it decides what is fetched, offered and deleted.</summary>
internal interface IAttachmentKeeper
{
    /// <summary>Notes that an attachment is about to be stored. The next start deletes it, unless <see cref="AddedAsync"/> follows.</summary>
    Task AddingAsync(ContentHash id);

    /// <summary>All of it is stored, and the caller is about to get the reference.</summary>
    Task AddedAsync(Attachment attachment);

    /// <summary>Adding has failed: deletes what was stored of it.</summary>
    Task AbandonAsync(ContentHash id);

    /// <summary>Has an attachment fetched before others, whatever its size, until the answer is disposed of. It does not block.</summary>
    IDisposable Want(Attachment attachment);

    /// <summary>Time since a piece came of opened attachments for which this one may have to wait.</summary>
    Task<TimeSpan> QueueStillForAsync(ContentHash id, CancellationToken cancel);

    /// <summary>Whether a peer has shown that it has all of an attachment.</summary>
    Task<bool> IsElsewhereAsync(Attachment attachment, CancellationToken cancel);

    /// <summary>Deletes the attachments that nothing names, except those whose reference an app may be about to store.</summary>
    Task<FreedAttachments> FreeForAppAsync(CancellationToken cancel);
}
