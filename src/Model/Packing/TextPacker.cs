using System.Buffers;
using System.Buffers.Text;

namespace Hhs.Model.Packing;

/// <summary>Compressor for the JSON texts of one log, for a message or a block of the store.</summary>
/// <remarks>
/// Payloads say the same things over and over, but for names of entries and keys, nonces and signatures, which no compression makes
/// smaller. So these are taken out as bytes, each name once, and the rest is deflated.
/// Shape: varints (number of texts, length of the marked text, its length as it is here: 0 for "not compressed"), the marked text, raw bytes.
/// In the marked text a byte below 8 is a <see cref="TextMark"/>: JSON has none.
/// </remarks>
/// <param name="names">How many names it will be told, if that is known.</param>
internal sealed class TextPacker(int names = 0)
{
    private readonly JsonBuffer _text = new(), _raw = new();
    private readonly Dictionary<ContentHash, int> _mentioned = new(names);   // by what is mentioned: when it was last
    private byte[] _lastPiece = [];   // follows the raw bytes; most pieces come alone, and are never copied there
    private int _mentions;

    /// <summary>Says how many names came between a hash and the first text, where both sides can tell from elsewhere; less than 0 for others.</summary>
    public Func<ContentHash, int>? Earlier { get; init; }

    /// <summary>Number of texts.</summary>
    public int Count { get; private set; }

    /// <summary>Length of the texts as they were added.</summary>
    public int TextBytes { get; private set; }

    /// <summary>Makes a hash known, which later texts are likely to mention: there it takes a byte or two. The unpacker has to be told the same.</summary>
    public void Know(ContentHash name) => _mentioned[name] = _mentions++;

    /// <summary>Makes room for texts of so many bytes at once.</summary>
    public void Reserve(int textBytes) => _text.Room(textBytes);

    /// <summary>Adds a text, which will come back byte for byte.</summary>
    public void Add(ReadOnlyMemory<byte> text)
    {
        Count++;
        TextBytes += text.Length;
        _raw.Add(_lastPiece);
        _lastPiece = [];
        if (PieceJson.BoxOf(text) is { } box && TryAddPiece(box)) return;
        var json = text.Span;
        while (json.IndexOf((byte)'"') is >= 0 and var quote)
        {
            AddPlain(json[..(quote + 1)]);
            json = json[(quote + 1)..];
            int length = json.IndexOf((byte)'"');
            if (length >= MarkedDigitsMin && length % 4 == 0 && TryMark(json[..length])) json = json[length..];
        }
        AddPlain(json);
        _text.Add((byte)TextMark.End);
    }

    /// <summary>All texts so far, packed.</summary>
    public byte[] ToArray()
    {
        // Of one short text little would be won, and both sides would do more for that than for all else in a message.
        byte[] deflated = _text.Length < WorthDeflating ? [] : Deflate.Compress(_text.Written);
        bool isSmaller = deflated.Length > 0 && deflated.Length < _text.Length;
        var packed = new JsonBuffer();
        Varint.Write(Count, packed);
        Varint.Write(_text.Length, packed);
        Varint.Write(isSmaller ? deflated.Length : 0, packed);
        packed.Add(isSmaller ? deflated : _text.Written);
        return [.. packed.Written, .. _raw.Written, .. _lastPiece];
    }

    // Gives what its text would give, so it decides by the same first digits as TryMark.
    private bool TryAddPiece(byte[] box)
    {
        Span<byte> first = stackalloc byte[LookedAtMax];
        Base64.EncodeToUtf8(box.AsSpan(0, Math.Min(box.Length, LookedAtMax / 4 * 3)), first, out _, out int digits);
        if (digits < LookedAtMax || !LooksRandom(first)) return false;
        _text.Add(PieceOpening);
        Varint.Write(box.Length, _text);
        _text.Add(PieceClosing);
        _lastPiece = box;
        return true;
    }

    private void AddPlain(ReadOnlySpan<byte> json)
    {
        while (json.IndexOfAnyInRange((byte)0, (byte)(TextMark.Count - 1)) is >= 0 and var at)
        {
            _text.Add(json[..at]);
            _text.Add((byte)TextMark.Byte);
            _text.Add(json[at]);
            json = json[(at + 1)..];
        }
        _text.Add(json);
    }

    private bool TryMark(ReadOnlySpan<byte> digits)
    {
        var first = digits[..Math.Min(digits.Length, LookedAtMax)];
        if (first.ContainsAnyExcept(Digits)) return false;
        if (ContentHash.TryParse(digits, out var hash))
        {
            int ago = -1;
            if (_mentioned.TryGetValue(hash, out int last)) ago = _mentions - 1 - last;
            else if (Earlier?.Invoke(hash) is >= 0 and var before) ago = _mentions + before;
            if (ago >= 0)
            {
                _text.Add((byte)TextMark.Known);
                Varint.Write(ago, _text);
            }
            else
            {
                _text.Add((byte)TextMark.Hash);
                _raw.AddHash(hash);
            }
            Know(hash);   // again, so that an author who is named in each text is always equally far back
            return true;
        }
        if (!LooksRandom(first)) return false;
        var bytes = _raw.Room(digits.Length / 4 * 3);
        if (Base64.DecodeFromUtf8(digits, bytes, out _, out int length) != OperationStatus.Done) return false;
        if (!Base64Spelling.IsCanonical(digits, bytes[..length])) return false;   // only that one comes back
        _raw.Advance(length);
        _text.Add((byte)TextMark.Bytes);
        Varint.Write(length, _text);
        return true;
    }

    // A word is better left to compression. Any answer is right.
    private static bool LooksRandom(ReadOnlySpan<byte> digits) =>
        digits.ContainsAnyInRange((byte)'A', (byte)'Z') && digits.ContainsAnyInRange((byte)'a', (byte)'z') && digits.ContainsAny("+/0123456789"u8);

    /// <summary>Marked text of an attachment's piece, before and after its length.</summary>
    public static readonly byte[] PieceOpening = [.. PieceJson.Opening, (byte)TextMark.Bytes], PieceClosing = [.. PieceJson.Closing, (byte)TextMark.End];

    private const int LookedAtMax = 64;   // the decoder checks the rest
    private const int MarkedDigitsMin = 16;   // a nonce
    private const int WorthDeflating = 256;   // bytes

    private static readonly SearchValues<byte> Digits = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/="u8);
}
