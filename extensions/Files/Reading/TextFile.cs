using System.Text;

namespace Hhs.Files;

/// <summary>An import file that is read as text. Invalid bytes cause an error that names the line.</summary>
/// <param name="open">Opens the file at its start.</param>
/// <param name="encoding">The name of the encoding of a file without a byte order mark. Null for UTF-8.</param>
internal sealed class TextFile(Func<Stream> open, string? encoding)
{
    private readonly Encoding _unmarked = encoding is null ? StrictReader.Utf8 : EncodingByName(encoding);

    /// <summary>Opens a reader at the start of the file.</summary>
    public TextReader Open() => new Reader(open, _unmarked);

    /// <summary>Opens the file as UTF-8 without a mark. This does not validate it, so first read all of it with <see cref="Open"/>.</summary>
    public Stream OpenUtf8()
    {
        var stream = open();
        Span<byte> start = stackalloc byte[StrictReader.MarkBytesMax];
        int length = stream.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        var marked = StrictReader.EncodingOfMark(start[..length]);
        stream.Position = marked?.Preamble.Length ?? 0;
        var actual = marked ?? _unmarked;
        return actual is UTF8Encoding ? stream : Encoding.CreateTranscodingStream(stream, actual, Encoding.UTF8);
    }

    private static Encoding EncodingByName(string name)
    {
        try
        {
            var known = CodePagesEncodingProvider.Instance.GetEncoding(name) ?? Encoding.GetEncoding(name);
            return CodePagesEncodingProvider.Instance.GetEncoding(known.CodePage, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback)
                ?? Encoding.GetEncoding(known.CodePage, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
        }
        catch (Exception unknown) when (unknown is ArgumentException or NotSupportedException)
        {
            string[] common = ["utf-8", "utf-16", "windows-1252", "windows-1250", "shift_jis"];
            throw new ImportException($"there is no encoding '{name}'", nameof(ImportOptions.Encoding), common);
        }
    }

    private sealed class Reader(Func<Stream> open, Encoding unmarked) : StrictReader(open, unmarked, BlockBytes)
    {
        // One more than a row may have, so that the caller notices a line that is too long.
        protected override int LineUnitsMax => SheetRow.BytesMax + 1;

        // A value may contain NUL, and an export writes it as it is.
        protected override bool AllowsLaterNul => true;

        protected override Exception Error(string cause, ReadOnlySpan<byte> invalidUtf8)
        {
            if (invalidUtf8.IsEmpty) return new ImportException(cause, nameof(ImportOptions.Encoding));
            string western = CodePagesEncodingProvider.Instance.GetEncoding(1252)!.GetString(invalidUtf8).Trim();
            return new ImportException(
                $"{cause}. As windows-1252 it reads: {western}",
                nameof(ImportOptions.Encoding),
                "windows-1252 if that is right",
                "windows-1250, windows-1251, shift_jis, gbk or another one if not");
        }
    }

    // The reader's characters take twice as much. A much larger block would go to the large object heap each time the file is opened.
    private const int BlockBytes = 16 * 1024;
}
