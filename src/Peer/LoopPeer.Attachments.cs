using Hhs.Actors.Attachments;
using Hhs.Model.Json;

namespace Hhs.Peer;

// Files in items. Source: docs/attachments.md.
internal sealed partial class LoopPeer
{
    /// <summary>Adds attachments. Call it outside <see cref="InOneGoAsync{T}(Func{Task{T}})"/>, which would keep all pieces for one commit.</summary>
    public AttachmentWriter AttachmentWriter => field ??= new(this, _objects.Random);

    public AttachmentReader AttachmentReader => field ??= new(this);

    IAttachmentKeeper IAttachmentHost.Kept => Kept;

    TimeProvider IAttachmentHost.Time => Loop.Time;

    TimeSpan IAttachmentHost.FetchTimeout => _objects.PieceWithin;

    Task IAttachmentHost.CreateAsync(Literal.Map create, CancellationToken cancel) => CreateAsync(create);
}
