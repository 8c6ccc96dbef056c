using Hhs.Actors.Attachments;

namespace Hhs.Replicas;

/// <summary>Attachment that an object refers to, with its storage status.</summary>
/// <param name="Attachment">The reference.</param>
/// <param name="StoredBytes">The number of bytes stored on this device.</param>
/// <param name="IsElsewhere">Whether a peer has confirmed a complete copy.</param>
internal sealed record ListedAttachment(Attachment Attachment, long StoredBytes, bool IsElsewhere)
{
    /// <summary>Whether this attachment is the preview of another attachment.</summary>
    public bool IsPreview { get; init; }
}

/// <summary>Counts of the attachment transfers that remain for some objects.</summary>
/// <param name="ToFetch">The attachments that should be downloaded, and are still incomplete.</param>
/// <param name="BytesToFetch">The missing bytes of those attachments.</param>
/// <param name="Missing">The attachments to download that no connected peer has delivered.</param>
/// <param name="ToOffer">The attachments that a connected peer has yet to receive or confirm.</param>
/// <param name="Declined">The attachments for which a relay has no space.</param>
/// <param name="WithoutSpace">The attachments to download for which this device has no space.</param>
internal sealed record PendingAttachments(int ToFetch, long BytesToFetch, int Missing, int ToOffer, int Declined, int WithoutSpace)
{
    /// <summary>Number of attachments that no connected peer has or is about to download.</summary>
    public int LocalOnly { get; init; }

    /// <summary>Whether this device is still sending the messages that tell relays to keep referenced attachments.</summary>
    public bool IsReminding { get; init; }

    /// <summary>Whether all transfers that are possible with the connected peers have finished.</summary>
    public bool IsDone => ToFetch == Missing + WithoutSpace && ToOffer == 0 && !IsReminding;
}
