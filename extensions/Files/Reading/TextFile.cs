using System.Text;
using System.Text.Unicode;

namespace Hhs.Files.Reading;

/// <summary>Strict text decoder for an import file. Invalid bytes are never replaced: they cause an error, which for UTF-8 names the line.</summary>
internal sealed class TextFile
{
    private readonly Func<Stream> _open;
    private readonly Encoding _encoding;

    /// <summary>Creates the decoder for a file.</summary>
    /// <param name="open">Opens the file at its start.</param>
    /// <param name="encoding">The name of the encoding. Null for UTF-8, or for UTF-16 if the first bytes indicate that.</param>
    public TextFile(Func<Stream> open, string? encoding) => (_open, _encoding) = (open, encoding is null ? DetectEncoding(open) : EncodingByName(encoding));

    /// <summary>Opens a reader at the start of the file.</summary>
    public TextReader Open() => new StrictReader(this, new StreamReader(_open(), _encoding, detectEncodingFromByteOrderMarks: true, BufferBytes));

    /// <summary>Opens the file as a UTF-8 stream, transcoding it if necessary.</summary>
    public Stream OpenUtf8()
    {
        var stream = _open();
        Span<byte> start = stackalloc byte[3];
        int length = stream.ReadAtLeast(start, 3, throwOnEndOfStream: false);
        var marked = start[..length] switch
        {
            [0xff, 0xfe, ..] => Encoding.Unicode,
            [0xfe, 0xff, ..] => Encoding.BigEndianUnicode,
            _ => _encoding,
        };
        // Skip the byte order mark.
        if (marked is UnicodeEncoding && start[0] is 0xff or 0xfe) stream.Position = 2;
        else stream.Position = start is [0xef, 0xbb, 0xbf] ? 3 : 0;
        return marked is UTF8Encoding ? stream : Encoding.CreateTranscodingStream(stream, marked, Encoding.UTF8);
    }

    /// <summary>Creates the exception for bytes that are invalid in the file's encoding.</summary>
    public ImportException DecodingError()
    {
        if (_encoding is not UTF8Encoding) return new($"it is not {_encoding.WebName}", nameof(ImportOptions.Encoding));
        using var stream = _open();
        var line = new List<byte>();
        int number = 1;
        for (int next = stream.ReadByte(); ; next = stream.ReadByte())
        {
            if (next is not (-1 or '\n'))
            {
                if (line.Count < LineBytesMax) line.Add((byte)next);
                continue;
            }
            byte[] bytes = [.. line];
            if (!Utf8.IsValid(bytes) || next < 0)
            {
                return new(
                    $"line {number} is not UTF-8. As windows-1252 it reads: {Excerpt(bytes)}",
                    nameof(ImportOptions.Encoding),
                    "windows-1252 if that is right",
                    "windows-1250, windows-1251, shift_jis, gbk or another one if not");
            }
            line.Clear();
            number++;
        }
    }

    // Returns the text around the first non-ASCII byte, decoded as windows-1252.
    private static string Excerpt(byte[] line)
    {
        int bad = 0;
        while (bad < line.Length && line[bad] < 0x80) bad++;
        int from = Math.Max(0, bad - ExcerptBytes);
        return Western.GetString(line, from, Math.Min(line.Length - from, 2 * ExcerptBytes)).Trim();
    }

    private static Encoding EncodingByName(string name)
    {
        try
        {
            var known = CodePagesEncodingProvider.Instance.GetEncoding(name) ?? Encoding.GetEncoding(name);
            if (known is UTF8Encoding) return Strict;
            return CodePagesEncodingProvider.Instance.GetEncoding(known.CodePage, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback)
                ?? Encoding.GetEncoding(known.CodePage, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
        }
        catch (Exception unknown) when (unknown is ArgumentException or NotSupportedException)
        {
            string[] common = ["utf-8", "utf-16", "windows-1252", "windows-1250", "shift_jis"];
            throw new ImportException($"there is no encoding '{name}'", nameof(ImportOptions.Encoding), common);
        }
    }

    // Detects UTF-16 without a byte order mark by its zero bytes, which do not occur at the start of other text files.
    private static Encoding DetectEncoding(Func<Stream> open)
    {
        using var stream = open();
        Span<byte> start = stackalloc byte[4];
        stream.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        return start switch
        {
            [not 0, 0, not 0, 0] => Encoding.Unicode,
            [0, not 0, 0, not 0] => Encoding.BigEndianUnicode,
            _ => Strict,
        };
    }

    private static readonly Encoding Western = CodePagesEncodingProvider.Instance.GetEncoding(1252)!;

    // A UTF-8 encoding that throws on invalid bytes. The first argument must be true.
    // Otherwise StreamReader would replace this encoding with a lenient one whenever a file starts with a byte order mark.
    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    // StreamReader allocates a character buffer of twice this size. A much larger buffer would go to the large object heap each time the file is opened.
    private const int BufferBytes = 16 * 1024;
    private const int LineBytesMax = 1 << 20;
    private const int ExcerptBytes = 20;

    private sealed class StrictReader(TextFile file, StreamReader text) : TextReader
    {
        private readonly StringBuilder _line = new();

        public override int Peek() => Decoded(text, t => t.Peek());

        public override int Read() => Decoded(text, t => t.Read());

        public override int Read(char[] buffer, int index, int count) =>
            Decoded((text, buffer, index, count), static r => r.text.Read(r.buffer, r.index, r.count));

        /// <summary>Reads the next line. A line that exceeds the size limit of a row is truncated.</summary>
        public override string? ReadLine() => Decoded(this, reader => reader.Line());

        private string? Line()
        {
            _line.Clear();
            int next = text.Read();
            if (next < 0) return null;
            for (; next is not (-1 or '\r' or '\n'); next = text.Read()) if (_line.Length <= SheetRow.BytesMax) _line.Append((char)next);
            if (next == '\r' && text.Peek() == '\n') text.Read();
            return _line.ToString();
        }

        private T Decoded<TFrom, T>(TFrom from, Func<TFrom, T> read)
        {
            try
            {
                return read(from);
            }
            catch (DecoderFallbackException)
            {
                throw file.DecodingError();
            }
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing) text.Dispose();
            base.Dispose(disposing);
        }
    }
}
