namespace Hhs.Actors.Attachments;

/// <summary>Status of an attachment: how much of the file is on this device, and whether another device has a copy.</summary>
/// <param name="Here">The number of bytes on this device. The file is complete when this equals <see cref="Attachment.Size"/>.</param>
/// <param name="IsElsewhere">Whether another device has confirmed a complete copy within the last 30 days. Connected devices are asked again.</param>
public sealed record AttachmentStatus(long Here, bool IsElsewhere);
