using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Gives hosts and commands the parts of a node that store and transfer attached files.</summary>
internal static class NodeAttachmentAccess
{
    extension(HhsNode node)
    {
        /// <summary>Background task that downloads attachments, offers them to peers, and deletes them.</summary>
        public AttachmentManager Kept => node.Device.Attachments;

        /// <summary>Transfers attachments to and from the node's peers.</summary>
        public IAttachmentPeers AttachmentPeers => node.Runtime.Attachments.Peers;
    }
}
