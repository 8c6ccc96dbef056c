using Hhs.Actors.Attachments;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Attachments;

/// <summary>A device whose keeper does not hear of added attachments, and so leaves their transfers to the test.</summary>
internal sealed class Unkept(IAttachmentHost device) : IAttachmentHost, IAttachmentManager
{
    public static AttachmentStore FilesOf(IAttachmentHost device) => new(new Unkept(device));

    public IAttachmentManager Manager => this;

    public TimeProvider Time => device.Time;

    public TimeSpan FetchTimeout => device.FetchTimeout;

    public Task CreateAsync(Literal.Map create, CancellationToken cancel) => device.CreateAsync(create, cancel);

    public Task<T> AskAsync<T>(ContentHash id, object message, CancellationToken cancel) => device.AskAsync<T>(id, message, cancel);

    public Task BeginAddAsync(ContentHash id) => Task.CompletedTask;

    public Task CompleteAddAsync(Attachment attachment) => Task.CompletedTask;

    public Task AbortAddAsync(ContentHash id) => Task.CompletedTask;

    public IDisposable RequestDownload(Attachment attachment) => throw new NotSupportedException();

    public Task<TimeSpan> QueueIdleTimeAsync(ContentHash id, CancellationToken cancel) => throw new NotSupportedException();

    public Task<bool> HasRemoteCopyAsync(Attachment attachment, CancellationToken cancel) => Task.FromResult(false);

    public Task<FreedAttachments> FreeForAppAsync(CancellationToken cancel) => throw new NotSupportedException();
}
