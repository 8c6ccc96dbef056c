using Hhs.Model.Hashing;

namespace Hhs.Actors.Attachments;

/// <summary>Keeper of attachments that stay on this device: it only deletes what could not be added.</summary>
internal sealed class LocalKeeper(Func<ContentHash, Task> drop) : IAttachmentKeeper
{
    public Task AddingAsync(ContentHash id) => Task.CompletedTask;

    public Task AddedAsync(Attachment attachment) => Task.CompletedTask;

    public Task AbandonAsync(ContentHash id) => drop(id);

    public IDisposable Want(Attachment attachment) => Stream.Null;

    public Task<bool> IsElsewhereAsync(Attachment attachment, CancellationToken cancel) => Task.FromResult(false);
}
