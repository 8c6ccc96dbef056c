namespace Hhs.Actors.Attachments;

/// <summary>An attachment that an object names.</summary>
/// <param name="Attachment">The reference.</param>
/// <param name="Here">Bytes of the file that are here.</param>
/// <param name="IsElsewhere">Whether a peer has shown to have all of it.</param>
internal sealed record KeptAttachment(Attachment Attachment, long Here, bool IsElsewhere)
{
    /// <summary>Whether it is the preview of another one.</summary>
    public bool IsPreview { get; init; }
}

/// <summary>Transfers that are left for some objects.</summary>
/// <param name="ToFetch">Attachments that are wanted and not whole here.</param>
/// <param name="BytesToFetch">Their missing bytes.</param>
/// <param name="Missing">Those of them that no connected peer has given.</param>
/// <param name="ToOffer">Attachments that a connected peer is still to get.</param>
/// <param name="Declined">Attachments for which a relay has no room.</param>
/// <param name="WithoutRoom">Those to fetch for which this device has no room.</param>
internal sealed record AttachmentsOwed(int ToFetch, long BytesToFetch, int Missing, int ToOffer, int Declined, int WithoutRoom)
{
    /// <summary>Attachments that no connected peer has, or is about to fetch.</summary>
    public int OnlyHere { get; init; }

    /// <summary>Whether relays are still being told which attachments are needed.</summary>
    public bool IsReminding { get; init; }

    /// <summary>Whether nothing more can be done with the peers that are connected.</summary>
    public bool IsDone => ToFetch == Missing + WithoutRoom && ToOffer == 0 && !IsReminding;
}
