using Hhs.Actors.Attachments;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Actors.Node;

// Files in items. Source: docs/attachments.md.
public sealed partial class HhsNode
{
    /// <summary>Adds and reads photos, PDFs and other files that items refer to.</summary>
    public AttachmentStore Attachments => field ??= new(this);

    IAttachmentKeeper IAttachmentHost.Kept => Kept;

    TimeProvider IAttachmentHost.Time => TimeProvider.System;

    TimeSpan IAttachmentHost.FetchTimeout => _link.FetchTimeout;

    Task IAttachmentHost.CreateAsync(Literal.Map create, CancellationToken cancel) => CreateAsync(create, cancel);

    Task<T> IAttachmentHost.AskAsync<T>(ContentHash id, object message, CancellationToken cancel) => _link.AskAsync<T>(id, message, cancel);
}
