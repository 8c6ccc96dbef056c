using System.Text;
using System.Text.Unicode;

namespace Hhs.Files.Reading;

/// <summary>A file as text. What is not in the encoding that it should be in is refused, by line, and never replaced.</summary>
internal sealed class TextFile
{
    private readonly Func<Stream> _open;
    private readonly Encoding _encoding;

    /// <param name="open">Opens the file from its beginning.</param>
    /// <param name="encoding">The name of its encoding; null for UTF-8, or UTF-16 where it shows.</param>
    public TextFile(Func<Stream> open, string? encoding) => (_open, _encoding) = (open, encoding is null ? Show(open) : Named(encoding));

    /// <summary>Reads it from its beginning.</summary>
    public TextReader Open() => new Checked(this, new StreamReader(_open(), _encoding, detectEncodingFromByteOrderMarks: true, BufferBytes));

    /// <summary>Its bytes as UTF-8.</summary>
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
        // A byte order mark is passed over.
        if (marked is UnicodeEncoding && start[0] is 0xff or 0xfe) stream.Position = 2;
        else stream.Position = start is [0xef, 0xbb, 0xbf] ? 3 : 0;
        return marked is UTF8Encoding ? stream : Encoding.CreateTranscodingStream(stream, marked, Encoding.UTF8);
    }

    /// <summary>What is wrong with a text that is not what its encoding asks for.</summary>
    public ImportException NotReadable()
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

    // The words around the first byte that is none of UTF-8.
    private static string Excerpt(byte[] line)
    {
        int bad = 0;
        while (bad < line.Length && line[bad] < 0x80) bad++;
        int from = Math.Max(0, bad - ExcerptBytes);
        return Western.GetString(line, from, Math.Min(line.Length - from, 2 * ExcerptBytes)).Trim();
    }

    private static Encoding Named(string name)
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

    // UTF-16 without a mark shows by its zeros: no text of this kind begins with one.
    private static Encoding Show(Func<Stream> open)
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

    // With its mark: the reader would go on with a lenient encoding where it finds one that was not announced.
    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    // The reader makes twice as many bytes of characters of it: more would be an array that only a whole collection frees, and a file is opened several times.
    private const int BufferBytes = 16 * 1024;
    private const int LineBytesMax = 1 << 20;
    private const int ExcerptBytes = 20;

    private sealed class Checked(TextFile file, StreamReader text) : TextReader
    {
        private readonly StringBuilder _line = new();

        public override int Peek() => Decoded(text, t => t.Peek());

        public override int Read() => Decoded(text, t => t.Read());

        public override int Read(char[] buffer, int index, int count) =>
            Decoded((text, buffer, index, count), static r => r.text.Read(r.buffer, r.index, r.count));

        /// <summary>The next line; of a very long one its beginning.</summary>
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
                throw file.NotReadable();
            }
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing) text.Dispose();
            base.Dispose(disposing);
        }
    }
}
