namespace Hhs.Replicas;

/// <summary>The queries about attachments that only a group answers. Source: docs/protocol/groups.md#attachments.</summary>
internal static class GroupAttachmentMessages
{
    /// <summary>Query for those of the given peers that get the group's writes. The response is an array of key ids.</summary>
    public sealed record FindTrusted(string[] Peers) : GroupMessages.Query;

    /// <summary>Query for the attachments that the group needs, and may not have named to a relay. The response is an array of their ids.</summary>
    public sealed record FindUnnamed(KeyId Relay) : GroupMessages.Query;

    /// <summary>Query for those of the given attachments that only rolled-back writes refer to. The response is an array of their ids.</summary>
    public sealed record FindRolledBack(ContentHash[] Attachments) : GroupMessages.Query;

    /// <summary>Asks whether an attachment may be offered to a peer. If so, the group names it to a relay. The response is an <see cref="Offer"/>.</summary>
    public sealed record PrepareOffer(ContentHash Attachment, KeyId Peer) : GroupMessages.Query;

    /// <summary>The response to <see cref="PrepareOffer"/>. Of several groups' responses, the last in this list counts.</summary>
    public enum Offer
    {
        /// <summary>The peer or this device is no member.</summary>
        Denied,

        /// <summary>The group no longer refers to the attachment, or is not synced with the peer.</summary>
        Needless,

        /// <summary>This device must first learn what the peer knows, such as an erasure.</summary>
        Early,

        Allowed,
    }
}
