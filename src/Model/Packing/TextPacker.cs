using System.Buffers;
using System.Buffers.Text;

namespace Hhs.Model;

/// <summary>Compresses the JSON payloads of one log, for a message or for a block in the store.</summary>
/// <remarks>
/// Payloads are very repetitive, except for hashes, keys, nonces and signatures, which do not compress. So these Base64 strings are replaced
/// by markers and moved to a raw section, where each distinct hash is stored once. The remaining marked text is compressed with Deflate.
/// The output starts with three varints: the number of texts, the marked text's length, and its compressed length (0 if it is not compressed).
/// The marked text and the raw section follow. In the marked text, a byte below 8 is a <see cref="TextMark"/>, because JSON has no such bytes.
/// </remarks>
/// <param name="expectedHashes">The expected number of hashes, as an initial capacity.</param>
internal sealed class TextPacker(int expectedHashes = 0)
{
    private readonly JsonBuffer _text = new(), _raw = new();
    private readonly Dictionary<ContentHash, int> _lastOccurrence = new(expectedHashes);   // Maps each hash to the sequence number of its latest occurrence.
    // The bytes of the last added text, if that text is a chunk of a file attachment. They are output after _raw.
    // Most chunks are packed alone, so holding the array here avoids copying it into _raw.
    private byte[] _lastPiece = [];
    private int _occurrences;

    /// <summary>
    /// An optional lookup for hashes that precede the packed texts and that the reader already knows.
    /// Such a hash is written as a short back-reference.
    /// The function returns the number of hashes between the given hash and the first text, or a negative number if the hash is unknown.
    /// </summary>
    public Func<ContentHash, int>? FindEarlier { get; init; }

    /// <summary>The number of texts added.</summary>
    public int Count { get; private set; }

    /// <summary>The total length of the added texts before compression, in bytes.</summary>
    public int TextBytes { get; private set; }

    /// <summary>
    /// Registers a hash, so that later texts can refer to it in one or two bytes. The unpacker must register the same hash at the same point.
    /// </summary>
    public void RegisterHash(ContentHash hash) => _lastOccurrence[hash] = _occurrences++;

    /// <summary>Reserves capacity for <paramref name="textBytes"/> more bytes of text.</summary>
    public void Reserve(int textBytes) => _text.Room(textBytes);

    /// <summary>Adds a text. Unpacking restores it byte for byte.</summary>
    public void Add(ReadOnlyMemory<byte> text)
    {
        Count++;
        TextBytes += text.Length;
        _raw.Add(_lastPiece);
        _lastPiece = [];
        if (PieceJson.CiphertextOf(text) is { } ciphertext && TryAddPiece(ciphertext)) return;
        var json = text.Span;
        int added = 0, start = json.IndexOf((byte)'"') + 1;
        while (json[start..].IndexOf((byte)'"') is >= 0 and var length)
        {
            if (length >= MarkedDigitsMin && length % 4 == 0 && StartsLikeBase64(json.Slice(start, length)))
            {
                AddPlain(json[added..start]);
                added = TryMark(json.Slice(start, length)) ? start + length : start;
            }
            start += length + 1;
        }
        AddPlain(json[added..]);
        _text.Add((byte)TextMark.End);
    }

    /// <summary>Returns the packed form of all texts added so far.</summary>
    /// <param name="deflates">False if the caller compresses the result itself.</param>
    public byte[] ToArray(bool deflates = true)
    {
        // Short input is not deflated, because that saves little and would dominate the cost of handling the message on both sides.
        byte[] deflated = !deflates || _text.Length < DeflateBytesMin ? [] : Deflate.Compress(_text.Written);
        bool isSmaller = deflated.Length > 0 && deflated.Length < _text.Length;
        var packed = new JsonBuffer();
        Varint.Write(Count, packed);
        Varint.Write(_text.Length, packed);
        Varint.Write(isSmaller ? deflated.Length : 0, packed);
        packed.Add(isSmaller ? deflated : _text.Written);
        return [.. packed.Written, .. _raw.Written, .. _lastPiece];
    }

    // A fast path that packs a chunk of a file attachment directly from its bytes, without building its Base64 text.
    // The output must be the same as if the text had been packed.
    // TryMark stores Base64 as binary only if its start looks random, so this method applies the same test. It returns false if the test fails.
    private bool TryAddPiece(byte[] ciphertext)
    {
        Span<byte> first = stackalloc byte[InspectedDigitsMax];
        Base64.EncodeToUtf8(ciphertext.AsSpan(0, Math.Min(ciphertext.Length, InspectedDigitsMax / 4 * 3)), first, out _, out int digits);
        if (digits < InspectedDigitsMax || !LooksRandom(first)) return false;
        _text.Add(PieceOpening);
        Varint.Write(ciphertext.Length, _text);
        _text.Add(PieceClosing);
        _lastPiece = ciphertext;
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

    private static bool StartsLikeBase64(ReadOnlySpan<byte> text) => !FirstDigits(text).ContainsAnyExcept(Digits);

    private static ReadOnlySpan<byte> FirstDigits(ReadOnlySpan<byte> text) => text[..Math.Min(text.Length, InspectedDigitsMax)];

    private bool TryMark(ReadOnlySpan<byte> digits)
    {
        if (ContentHash.TryParse(digits, out var hash))
        {
            int distance = -1;
            if (_lastOccurrence.TryGetValue(hash, out int last)) distance = _occurrences - 1 - last;
            else if (FindEarlier?.Invoke(hash) is >= 0 and var before) distance = _occurrences + before;
            if (distance >= 0)
            {
                _text.Add((byte)TextMark.Known);
                Varint.Write(distance, _text);
            }
            else
            {
                _text.Add((byte)TextMark.Hash);
                _raw.AddHash(hash);
            }
            // Make this the most recent hash. References count back to a hash's latest occurrence, so a hash that is in every payload, such
            // as the author's id, gets the same reference each time. That compresses well.
            RegisterHash(hash);
            return true;
        }
        if (!LooksRandom(FirstDigits(digits))) return false;
        var bytes = _raw.Room(digits.Length / 4 * 3);
        if (Base64.DecodeFromUtf8(digits, bytes, out _, out int length) != OperationStatus.Done) return false;
        if (!CanonicalBase64.IsCanonical(digits, bytes[..length])) return false;   // Only canonical Base64 can be restored exactly.
        _raw.Advance(length);
        _text.Add((byte)TextMark.Bytes);
        Varint.Write(length, _text);
        return true;
    }

    // Guesses whether the text is random Base64 rather than a word, which Deflate handles better. A wrong guess affects only the size.
    private static bool LooksRandom(ReadOnlySpan<byte> digits) =>
        digits.ContainsAnyInRange((byte)'A', (byte)'Z') && digits.ContainsAnyInRange((byte)'a', (byte)'z') && digits.ContainsAny("+/0123456789"u8);

    /// <summary>
    /// The fixed bytes in the packed form of a file attachment's chunk.
    /// <c>PieceOpening</c> comes before the chunk's length, and <c>PieceClosing</c> after it.
    /// </summary>
    public static readonly byte[] PieceOpening = [.. PieceJson.Opening, (byte)TextMark.Bytes], PieceClosing = [.. PieceJson.Closing, (byte)TextMark.End];

    // The number of leading characters that are inspected to guess whether a string is Base64. The decoder validates the rest.
    private const int InspectedDigitsMax = 64;
    // The minimum length of a Base64 string that is stored as binary instead of as text. It equals the length of a nonce.
    private const int MarkedDigitsMin = 16;
    private const int DeflateBytesMin = 256;   // Text shorter than this many bytes is not compressed with Deflate.

    private static readonly SearchValues<byte> Digits = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/="u8);
}
