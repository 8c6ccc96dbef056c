using System.Text;

namespace Hhs.Files;

/// <summary>A text reader that never replaces invalid bytes, but throws an error that names their line.</summary>
/// <remarks>
/// A byte order mark decides the encoding. <see cref="StreamReader"/> is of no use here: after a mark, it switches to an encoding that accepts any bytes.
/// </remarks>
/// <param name="open">Opens the stream. It is called on the first read.</param>
/// <param name="unmarked">The encoding of a text without a mark. It must throw on invalid bytes.</param>
/// <param name="blockBytes">How many bytes are decoded at once. An error in a block comes before any of its text.</param>
internal abstract class StrictReader(Func<Stream> open, Encoding unmarked, int blockBytes) : TextReader
{
    /// <summary>UTF-8 that throws on invalid bytes.</summary>
    public static readonly Encoding Utf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    private readonly byte[] _bytes = new byte[blockBytes];
    private readonly StringBuilder _line = new();
    private Stream? _stream;
    private Encoding _encoding = unmarked;
    private Decoder? _decoder;
    private char[] _chars = [];
    private int _next, _end, _linesBefore;
    private bool _hasEnded;

    /// <summary>Returns the encoding whose byte order mark begins these bytes, or null.</summary>
    public static Encoding? EncodingOfMark(ReadOnlySpan<byte> start)
    {
        foreach (var encoding in Marked) if (start.StartsWith(encoding.Preamble)) return encoding;
        return null;
    }

    public override int Peek() => Fill() ? _chars[_next] : -1;

    public override int Read() => Fill() ? _chars[_next++] : -1;

    public override int Read(char[] buffer, int index, int count) => Read(buffer.AsSpan(index, count));

    public override int Read(Span<char> buffer)
    {
        if (!Fill()) return 0;
        int count = Math.Min(buffer.Length, _end - _next);
        _chars.AsSpan(_next, count).CopyTo(buffer);
        _next += count;
        return count;
    }

    /// <summary>Reads the next line, which ends with LF, CR LF or CR.</summary>
    public override string? ReadLine()
    {
        if (!Fill()) return null;
        _line.Clear();
        int next = Read();
        for (; next is not (-1 or '\r' or '\n'); next = Read()) if (_line.Length < LineUnitsMax) _line.Append((char)next);
        if (next == '\r' && Peek() == '\n') Read();
        return _line.ToString();
    }

    /// <summary><see cref="ReadLine"/> truncates a line to this length.</summary>
    protected virtual int LineUnitsMax => int.MaxValue;

    /// <summary>True if NUL characters are text after the first line. In the first line, they show UTF-16 without a mark, or a binary file.</summary>
    protected virtual bool AllowsLaterNul => false;

    /// <summary>Creates the error for a text that is refused.</summary>
    /// <param name="cause">A phrase such as "line 3 is not UTF-8".</param>
    /// <param name="invalidUtf8">The bytes around the error if the text was read as UTF-8, so that another encoding may help. Otherwise empty.</param>
    protected abstract Exception Error(string cause, ReadOnlySpan<byte> invalidUtf8);

    /// <summary>Reads at least so many bytes, unless the stream ends.</summary>
    protected virtual int ReadBytes(Span<byte> buffer, int countMin) => (_stream ??= open()).ReadAtLeast(buffer, countMin, throwOnEndOfStream: false);

    protected override void Dispose(bool disposing)
    {
        if (disposing) _stream?.Dispose();
        base.Dispose(disposing);
    }

    // Decodes blocks until there is an unread character. Returns false at the end of the text.
    private bool Fill()
    {
        while (_next == _end && !_hasEnded)
        {
            _linesBefore += _chars.AsSpan(0, _end).Count('\n');
            (_next, _end) = (0, 0);
            int count = ReadBytes(_bytes, 1);
            _hasEnded = count == 0;
            _end = Decode(_decoder is null ? Begin(count) : _bytes.AsSpan(0, count));
        }
        return _next < _end;
    }

    // Chooses the encoding, and returns the first block without its mark.
    private Span<byte> Begin(int count)
    {
        // A pipe may deliver a mark in pieces. Any other short block must not wait for more, because its writer may be waiting for an answer.
        bool mayBeCutMark = count is > 0 and < MarkBytesMax && _bytes[0] is 0xef or 0xfe or 0xff;
        if (mayBeCutMark) count += ReadBytes(_bytes.AsSpan(count), MarkBytesMax - count);
        var marked = EncodingOfMark(_bytes.AsSpan(0, count));
        _encoding = marked ?? _encoding;
        _decoder = _encoding.GetDecoder();
        _chars = new char[_encoding.GetMaxCharCount(_bytes.Length)];
        return _bytes.AsSpan((marked?.Preamble.Length ?? 0)..count);
    }

    private int Decode(ReadOnlySpan<byte> block)
    {
        try
        {
            int count = _decoder!.GetChars(block, _chars, flush: _hasEnded);
            RefuseNul(_chars.AsSpan(0, count));
            return count;
        }
        catch (DecoderFallbackException invalid)
        {
            // The index is negative if the invalid sequence began in the previous block.
            int index = Math.Clamp(invalid.Index, 0, block.Length);
            var lenient = (Encoding)_encoding.Clone();
            lenient.DecoderFallback = DecoderFallback.ReplacementFallback;
            RefuseNul(lenient.GetString(block));
            int line = _linesBefore + 1 + lenient.GetString(block[..index]).AsSpan().Count('\n');
            string name = _encoding.WebName.StartsWith("utf", StringComparison.Ordinal) ? _encoding.WebName.ToUpperInvariant() : _encoding.WebName;
            var excerpt = block.IsEmpty ? invalid.BytesUnknown : Around(block, index);
            throw Error($"line {line} is not {name}", _encoding is UTF8Encoding ? excerpt : []);
        }
    }

    private void RefuseNul(ReadOnlySpan<char> block)
    {
        int index = block.IndexOf('\0');
        if (index < 0) return;
        int line = _linesBefore + 1 + block[..index].Count('\n');
        if (line == 1 || !AllowsLaterNul) throw Error($"line {line} has NUL characters, so it is UTF-16 without a byte order mark, or no text", []);
    }

    // Returns the bytes near an index, within its line.
    private static ReadOnlySpan<byte> Around(ReadOnlySpan<byte> block, int index)
    {
        int from = Math.Max(index - ExcerptBytes, block[..index].LastIndexOfAny("\r\n"u8) + 1);
        var near = block[from..Math.Min(block.Length, from + (2 * ExcerptBytes))];
        int end = near.IndexOfAny("\r\n"u8);
        return end < 0 ? near : near[..end];
    }

    // UTF-32 comes before UTF-16, because its mark begins with the same bytes.
    private static readonly Encoding[] Marked =
    [
        Utf8,
        new UTF32Encoding(bigEndian: false, byteOrderMark: true, throwOnInvalidCharacters: true),
        new UnicodeEncoding(bigEndian: false, byteOrderMark: true, throwOnInvalidBytes: true),
        new UnicodeEncoding(bigEndian: true, byteOrderMark: true, throwOnInvalidBytes: true),
    ];

    /// <summary>The length of the longest byte order mark.</summary>
    public const int MarkBytesMax = 4;

    private const int ExcerptBytes = 20;
}
