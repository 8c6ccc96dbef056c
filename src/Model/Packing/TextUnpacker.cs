using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model.Packing;

/// <summary>Decompressor of what <see cref="TextPacker"/> packed, also when a peer sent it.</summary>
/// <remarks>Text by text, since later ones can mention the names of earlier ones.</remarks>
internal sealed class TextUnpacker
{
    private readonly List<ContentHash> _mentioned;
    private readonly JsonBuffer _json = new();
    private readonly ReadOnlyMemory<byte> _text;
    private readonly int _textBytesMax;
    private ReadOnlyMemory<byte> _raw;
    private int _at;
    private int _taken;
    private long _textBytes;

    private TextUnpacker(int count, ReadOnlyMemory<byte> text, ReadOnlyMemory<byte> raw, int textBytesMax) =>
        (Count, _text, _raw, _textBytesMax, _mentioned) = (count, text, raw, textBytesMax, new(Math.Min(count, BelievedNames)));

    /// <summary>The hash that <see cref="TextPacker.Earlier"/> answered a number for; null if there is none.</summary>
    public Func<int, ContentHash?>? Earlier { get; set; }

    /// <summary>Number of texts.</summary>
    public int Count { get; }

    /// <summary>Begins to read. Errors: <see cref="RejectCode.Malformed"/>, <see cref="RejectCode.OverLimit"/>.</summary>
    /// <param name="packed">What was packed; it is read from until the end.</param>
    /// <param name="textBytesMax">Most bytes that the texts may have together.</param>
    /// <param name="texts">The texts.</param>
    /// <param name="why">The reason, when the answer is false.</param>
    public static bool TryOpen(ReadOnlyMemory<byte> packed, int textBytesMax, [NotNullWhen(true)] out TextUnpacker? texts, out Reject why)
    {
        texts = null;
        why = Broken;
        var rest = packed.Span;
        if (!Varint.TryTake(ref rest, out int count) || !Varint.TryTake(ref rest, out int length) || !Varint.TryTake(ref rest, out int deflated)) return false;
        if (length > (textBytesMax * 2L) + count || count > length)   // a byte can take two, and each text has an end
        {
            why = count > length ? Broken : TooLong(textBytesMax);
            return false;
        }
        int stored = deflated == 0 ? length : deflated;
        if (stored > rest.Length) return false;
        var text = packed.Slice(packed.Length - rest.Length, stored);
        if (deflated > 0)
        {
            if (!Deflate.TryExpand(text, length, out byte[] expanded)) return false;
            text = expanded;
        }
        texts = new(count, text, packed[(packed.Length - rest.Length + stored)..], textBytesMax);
        why = default;
        return true;
    }

    /// <summary>Makes a hash known, as the packer was told at this point.</summary>
    public void Know(ContentHash name) => _mentioned.Add(name);

    /// <summary>The next text; false at a fault, and when all <see cref="Count"/> have been read. Errors: as <see cref="TryOpen"/>.</summary>
    public bool TryNext(out ReadOnlyMemory<byte> json, out Reject why)
    {
        json = default;
        why = Broken;
        if (_taken == Count) return false;
        _json.Clear();
        var text = _text.Span[_at..];
        var piece = TakePiece(ref text);
        while (piece.IsEmpty)
        {
            int mark = text.IndexOfAnyInRange((byte)0, (byte)(TextMark.Count - 1));
            if (mark < 0) return false;
            _json.Add(text[..mark]);
            var what = (TextMark)text[mark];
            text = text[(mark + 1)..];
            if (what == TextMark.End) break;
            if (!TryTake(what, ref text)) return false;
            if (_textBytes + _json.Length > _textBytesMax)
            {
                why = TooLong(_textBytesMax);
                return false;
            }
        }
        _textBytes += _json.Length + piece.Length;
        if (_textBytes > _textBytesMax)
        {
            why = TooLong(_textBytesMax);
            return false;
        }
        _at = _text.Length - text.Length;
        _taken++;
        if (!piece.IsEmpty) json = piece;
        else json = _taken == Count ? _json.WrittenMemory : _json.Written.ToArray();   // nothing overwrites the last
        why = default;
        return true;
    }

    // Empty unless the next text is an attachment's piece. Its bytes are copied, or a short piece could keep a long message alive.
    private ReadOnlyMemory<byte> TakePiece(ref ReadOnlySpan<byte> text)
    {
        if (!text.StartsWith(TextPacker.PieceOpening)) return default;
        var rest = text[TextPacker.PieceOpening.Length..];
        if (!Varint.TryTake(ref rest, out int length) || length > Math.Min(_raw.Length, PieceBytesMax)) return default;
        if (!rest.StartsWith(TextPacker.PieceClosing)) return default;
        text = rest[TextPacker.PieceClosing.Length..];
        var piece = PieceJson.Of(_raw[..length].ToArray());
        _raw = _raw[length..];
        return piece;
    }

    private bool TryTake(TextMark what, ref ReadOnlySpan<byte> text)
    {
        switch (what)
        {
            case TextMark.Byte when text.Length > 0:
                _json.Add(text[0]);
                text = text[1..];
                return true;
            case TextMark.Known when Varint.TryTake(ref text, out int ago) && Mentioned(ago) is { } known: return Mention(known);
            case TextMark.Hash when _raw.Length >= ContentHash.SizeBytes:
                var hash = ContentHash.FromDigest(_raw.Span[..ContentHash.SizeBytes]);
                _raw = _raw[ContentHash.SizeBytes..];
                return Mention(hash);
            case TextMark.Bytes when Varint.TryTake(ref text, out int length) && length <= _raw.Length:
                _json.AddBase64(_raw.Span[..length]);
                _raw = _raw[length..];
                return true;
            default: return false;
        }
    }

    private ContentHash? Mentioned(int ago) => ago < _mentioned.Count ? _mentioned[^(ago + 1)] : Earlier?.Invoke(ago - _mentioned.Count);

    private bool Mention(ContentHash hash)
    {
        hash.FormatTo(_json.Room(ContentHash.TextLength));
        _json.Advance(ContentHash.TextLength);
        _mentioned.Add(hash);
        return true;
    }

    private const int PieceBytesMax = Limits.PayloadBytesMax / 2;   // so its text is within the limit of a payload, without being measured
    private const int BelievedNames = 1_024;   // room for so many is made before they come

    private static Reject TooLong(int max) => new(RejectCode.OverLimit, $"packed texts of more than {max} bytes");

    private static readonly Reject Broken = new(RejectCode.Malformed, "packed texts that are not well formed");
}
