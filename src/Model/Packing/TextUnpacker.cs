using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model;

/// <summary>Decompresses the output of <see cref="TextPacker"/>. It is safe for untrusted input.</summary>
/// <remarks>The texts are read one at a time, because a text can refer to the hash of an earlier entry, which the caller registers in between.</remarks>
internal sealed class TextUnpacker
{
    private readonly List<ContentHash> _hashes;
    private readonly JsonBuffer _json = new();
    private readonly ReadOnlyMemory<byte> _text;
    private readonly int _textBytesMax;
    private ReadOnlyMemory<byte> _raw;
    private int _at;
    private int _readCount;
    private long _textBytes;

    private TextUnpacker(int count, ReadOnlyMemory<byte> text, ReadOnlyMemory<byte> raw, int textBytesMax) =>
        (Count, _text, _raw, _textBytesMax, _hashes) = (count, text, raw, textBytesMax, new(Math.Min(count, InitialCapacityMax)));

    /// <summary>
    /// An optional lookup for hashes that come before the packed texts.
    /// The packer refers to such a hash by a number, which it got from <see cref="TextPacker.FindEarlier"/>.
    /// This function turns that number back into the hash, or returns null if there is none.
    /// </summary>
    public Func<int, ContentHash?>? FindEarlier { get; set; }

    /// <summary>The number of packed texts.</summary>
    public int Count { get; }

    /// <summary>Reads the header of packed texts. Errors: <see cref="RejectCode.Malformed"/>, <see cref="RejectCode.OverLimit"/>.</summary>
    /// <param name="packed">The packed bytes. They must stay unchanged until the last text has been read.</param>
    /// <param name="textBytesMax">The maximum total length of the unpacked texts, in bytes.</param>
    /// <param name="texts">The unpacker, if the result is true.</param>
    /// <param name="why">The reason, if the result is false.</param>
    public static bool TryOpen(ReadOnlyMemory<byte> packed, int textBytesMax, [NotNullWhen(true)] out TextUnpacker? texts, out Reject why)
    {
        texts = null;
        why = MalformedError;
        var rest = packed.Span;
        if (!Varint.TryTake(ref rest, out int count) || !Varint.TryTake(ref rest, out int length) || !Varint.TryTake(ref rest, out int deflated)) return false;
        // Refuse impossible lengths. Before compression, the packed text has one end marker per text, and at most two bytes per original byte.
        if (length > (textBytesMax * 2L) + count || count > length)
        {
            why = count > length ? MalformedError : TooLong(textBytesMax);
            return false;
        }
        int stored = deflated == 0 ? length : deflated;
        if (stored > rest.Length) return false;
        var text = packed.Slice(packed.Length - rest.Length, stored);
        if (deflated > 0)
        {
            if (!Deflate.TryDecompress(text, length, out byte[] expanded)) return false;
            text = expanded;
        }
        texts = new(count, text, packed[(packed.Length - rest.Length + stored)..], textBytesMax);
        why = default;
        return true;
    }

    /// <summary>
    /// Adds a hash that later texts may refer back to. The calls must mirror those on the packer.
    /// If the packer registered a hash after its second text, call this method after reading the second text.
    /// </summary>
    public void RegisterHash(ContentHash hash) => _hashes.Add(hash);

    /// <summary>Reads the next text. Returns false if the data is corrupt or over the limit, or if all <see cref="Count"/> texts have been read.</summary>
    public bool TryReadNext(out ReadOnlyMemory<byte> json, out Reject why)
    {
        json = default;
        why = MalformedError;
        if (_readCount == Count) return false;
        _json.Clear();
        var text = _text.Span[_at..];
        var piece = ReadPiece(ref text);
        while (piece.IsEmpty)
        {
            int mark = text.IndexOfAnyInRange((byte)0, (byte)(TextMark.Count - 1));
            if (mark < 0) return false;
            _json.Add(text[..mark]);
            var marker = (TextMark)text[mark];
            text = text[(mark + 1)..];
            if (marker == TextMark.End) break;
            if (!TryExpandMarker(marker, ref text)) return false;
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
        _readCount++;
        if (!piece.IsEmpty) json = piece;
        // Copy the text out of the buffer, which the next read overwrites. The last text needs no copy, because no read follows.
        else json = _readCount == Count ? _json.WrittenMemory : _json.Written.ToArray();
        why = default;
        return true;
    }

    // Returns the next text if it is a chunk of a file attachment, and otherwise empty memory. The chunk's bytes are copied.
    // A slice would keep the whole message from being garbage-collected.
    private ReadOnlyMemory<byte> ReadPiece(ref ReadOnlySpan<byte> text)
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

    private bool TryExpandMarker(TextMark marker, ref ReadOnlySpan<byte> text)
    {
        switch (marker)
        {
            case TextMark.Byte when text.Length > 0:
                _json.Add(text[0]);
                text = text[1..];
                return true;
            case TextMark.Known when Varint.TryTake(ref text, out int distance) && HashAtDistance(distance) is { } known: return WriteHash(known);
            case TextMark.Hash when _raw.Length >= ContentHash.SizeBytes:
                var hash = ContentHash.FromDigest(_raw.Span[..ContentHash.SizeBytes]);
                _raw = _raw[ContentHash.SizeBytes..];
                return WriteHash(hash);
            case TextMark.Bytes when Varint.TryTake(ref text, out int length) && length <= _raw.Length:
                _json.AddBase64(_raw.Span[..length]);
                _raw = _raw[length..];
                return true;
            default: return false;
        }
    }

    private ContentHash? HashAtDistance(int distance) => distance < _hashes.Count ? _hashes[^(distance + 1)] : FindEarlier?.Invoke(distance - _hashes.Count);

    private bool WriteHash(ContentHash hash)
    {
        hash.FormatTo(_json.Room(ContentHash.TextLength));
        _json.Advance(ContentHash.TextLength);
        _hashes.Add(hash);
        return true;
    }

    // The largest attachment chunk that ReadPiece handles.
    // Even as Base64 in JSON, such a chunk is below the payload size limit, so that limit needs no check.
    private const int PieceBytesMax = Limits.PayloadBytesMax / 2;
    private const int InitialCapacityMax = 1_024;   // Caps the initial capacity, because the declared number of texts is untrusted.

    private static Reject TooLong(int max) => new(RejectCode.OverLimit, $"packed texts of more than {max} bytes");

    private static readonly Reject MalformedError = new(RejectCode.Malformed, "packed texts that are not well formed");
}
