namespace Hhs.Actors.Attachments;

/// <summary>Whereabouts of an attachment's file.</summary>
/// <param name="Here">Bytes that this device has. It has the whole file when they are <see cref="Attachment.Size"/>.</param>
/// <param name="IsElsewhere">Whether another device has shown within 30 days that it has the whole file. Connected ones are asked again each day.</param>
public sealed record AttachmentStatus(long Here, bool IsElsewhere);
