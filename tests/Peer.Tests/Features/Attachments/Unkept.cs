using Hhs.Actors.Attachments;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Peer.Tests.Attachments;

/// <summary>A device whose keeper does not hear of added attachments, and so leaves their transfers to the test.</summary>
internal sealed class Unkept(IAttachmentHost device) : IAttachmentHost, IAttachmentKeeper
{
    public static AttachmentStore FilesOf(IAttachmentHost device) => new(new Unkept(device));

    public IAttachmentKeeper Kept => this;

    public TimeProvider Time => device.Time;

    public TimeSpan FetchTimeout => device.FetchTimeout;

    public Task CreateAsync(Literal.Map create, CancellationToken cancel) => device.CreateAsync(create, cancel);

    public Task<T> AskAsync<T>(ContentHash id, object message, CancellationToken cancel) => device.AskAsync<T>(id, message, cancel);

    public Task AddingAsync(ContentHash id) => Task.CompletedTask;

    public Task AddedAsync(Attachment attachment) => Task.CompletedTask;

    public Task AbandonAsync(ContentHash id) => Task.CompletedTask;

    public IDisposable Want(Attachment attachment) => throw new NotSupportedException();

    public Task<TimeSpan> QueueStillForAsync(ContentHash id, CancellationToken cancel) => throw new NotSupportedException();

    public Task<bool> IsElsewhereAsync(Attachment attachment, CancellationToken cancel) => Task.FromResult(false);

    public Task<FreedAttachments> FreeForAppAsync(CancellationToken cancel) => throw new NotSupportedException();
}
