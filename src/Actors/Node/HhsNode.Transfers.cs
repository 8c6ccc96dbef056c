using Hhs.Actors.Attachments;

namespace Hhs.Actors.Node;

public sealed partial class HhsNode
{
    /// <summary>Transfers of attachments with its peers.</summary>
    internal IAttachmentPeers AttachmentPeers => field ??= new NodeTransfers(_link, _ready.Joins, _settings.Singletons);
}
