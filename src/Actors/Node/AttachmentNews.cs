using Hhs.Actors.Attachments;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Node;

/// <summary>Way from a node's actors to its keeper of attachments, which begins after them. Earlier news it finds in the store.</summary>
internal sealed class AttachmentNews
{
    private volatile AttachmentKeeper? _keeper;

    public void GoTo(AttachmentKeeper keeper) => _keeper = keeper;

    /// <inheritdoc cref="AttachmentKeeper.Notice"/>
    public void Notice(ContentHash id) => _keeper?.Notice(id);

    /// <inheritdoc cref="AttachmentKeeper.Refused"/>
    public void Refused() => _keeper?.Refused();
}
