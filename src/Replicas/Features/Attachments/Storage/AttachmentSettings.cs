namespace Hhs.Actors.Attachments;

/// <summary>Rules for fetching and deleting attachments. HOCON: <c>hhs.attachments</c>.</summary>
public sealed record AttachmentSettings
{
    /// <summary>Attachments of up to so many bytes are fetched unasked; 0 for none. Larger ones are fetched when they are opened.</summary>
    public long FetchMax { get; init; } = 10 << 20;

    /// <summary>Bytes that are fetched unasked for one object.</summary>
    public long ObjectBytesMax { get; init; } = 4L << 30;

    /// <summary>Bytes of the disk that fetching unasked leaves free. Below half of it, attachments that a peer has are deleted here.</summary>
    public long FreeMin { get; init; } = 1L << 30;

    /// <summary>An attachment is deleted after so many daily checks in a row found no reference to it.</summary>
    public int KeepDays { get; init; } = 30;
}
