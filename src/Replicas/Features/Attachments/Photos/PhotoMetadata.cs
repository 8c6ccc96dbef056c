using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>Removes the metadata of a JPEG, PNG, WebP, HEIC or AVIF file, without decoding its picture.</summary>
/// <remarks>
/// A photo can tell its place in EXIF, XMP, IPTC, a comment, an appended picture or an appended video, and formats keep gaining such places.
/// So each format lists the parts that stay: the picture, its colours and its orientation. The format is known by the file's first bytes.
/// One pass finds the <see cref="PhotoEdits"/>, and <see cref="EditedStream"/> applies them while the file is read.
/// </remarks>
internal static class PhotoMetadata
{
    /// <summary>Returns the rest of a seekable stream without metadata. If there is none, returns the same stream at its old position.</summary>
    /// <exception cref="HhsException">The file is a photo whose metadata cannot be located.</exception>
    public static async Task<Stream> RemoveAsync(Stream content, string name, CancellationToken cancel)
    {
        var (start, file, edits) = (content.Position, new PhotoReader(content, cancel), new PhotoEdits());
        try
        {
            var head = await file.ReadAsync(0, HeadBytes).ConfigureAwait(false);
            await FindEditsAsync(head.Span, file, edits).ConfigureAwait(false);
            content.Position = start;
            return edits.Count == 0 ? content : new EditedStream(content, file.Length, edits.InOrder());
        }
        catch (InvalidDataException)
        {
            string why = $"{SafeNames.Sanitize(name)} is a damaged photo, so its metadata, such as its location, cannot be removed";
            throw new HhsException(new(RejectCode.InvalidOperation, $"{why}. {MessageHints.KeepMetadata}"));
        }
    }

    private static Task FindEditsAsync(ReadOnlySpan<byte> head, PhotoReader file, PhotoEdits edits)
    {
        if (JpegMetadata.IsStart(head)) return new JpegMetadata(file, edits).FindAsync();
        if (PngMetadata.IsStart(head)) return PngMetadata.FindAsync(file, edits);
        if (WebpMetadata.IsStart(head)) return WebpMetadata.FindAsync(file, edits);
        return HeifMetadata.IsStart(head) ? new HeifMetadata(file, edits).FindAsync() : Task.CompletedTask;
    }

    private const int HeadBytes = 128;
}
