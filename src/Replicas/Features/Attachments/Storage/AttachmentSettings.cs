namespace Hhs.Actors.Attachments;

/// <summary>Settings for downloading and deleting attachments. HOCON: <c>hhs.attachments</c>.</summary>
public sealed record AttachmentSettings
{
    /// <summary>
    /// Size in bytes of the largest attachment that is downloaded automatically, or 0 for none. Larger attachments are downloaded when they are opened.
    /// </summary>
    public long FetchMax { get; init; } = 10 << 20;

    /// <summary>Maximum number of bytes that are downloaded automatically for one object.</summary>
    public long ObjectBytesMax { get; init; } = 4L << 30;

    /// <summary>
    /// Bytes of disk space that automatic downloads leave free. Below half of this value, local attachments are deleted if a peer has a copy.
    /// </summary>
    public long FreeMin { get; init; } = 1L << 30;

    /// <summary>Number of consecutive daily checks that must find no reference to an attachment before it is deleted.</summary>
    public int KeepDays { get; init; } = 30;
}
