using System.Buffers.Binary;
using System.Text;

namespace Hhs.Model;

/// <summary>Encodes an entry's index tags as bytes for the store, so that an object can be loaded without reading its payloads.</summary>
/// <remarks>
/// Each tag starts with the 16-bit length of its key, and the key. A hash value follows as the byte 0xFF and 32 bytes.
/// A text value follows as a 16-bit length below 0xFF00, and the text. Lengths are big-endian.
/// </remarks>
internal static class TagCode
{
    /// <summary>Encodes the tags into a new array.</summary>
    /// <exception cref="ArgumentException">A key has over 65,535 bytes, or a value over 65,279.</exception>
    public static byte[] Encode(IReadOnlyList<Tag> tags)
    {
        Tag[] all = tags as Tag[] ?? [.. tags];
        int length = 0;
        foreach (var tag in all) length += BytesOf(tag);
        byte[] bytes = new byte[length];
        int at = 0;
        foreach (var tag in all)
        {
            at += WriteText(tag.Key, bytes.AsSpan(at), ushort.MaxValue);
            if (tag.ValueAsHash is { } hash)
            {
                bytes[at++] = HashMarker;
                hash.CopyTo(bytes.AsSpan(at));
                at += ContentHash.SizeBytes;
            }
            else
            {
                at += WriteText(tag.Value, bytes.AsSpan(at), (HashMarker << 8) - 1);
            }
        }
        return bytes;
    }

    private static int BytesOf(Tag tag) => 2 + BytesOf(tag.Key) + (tag.Text is { } text ? 2 + BytesOf(text) : 1 + ContentHash.SizeBytes);

    // Most texts are short and ASCII. In a browser, a loop handles them much faster than the encoder.
    private static int BytesOf(string text)
    {
        for (int i = 0; i < text.Length; i++) if (text[i] > 0x7F) return Encoding.UTF8.GetByteCount(text);
        return text.Length;
    }

    /// <summary>Returns true if the tag is short enough for <see cref="Encode"/>.</summary>
    internal static bool CanEncode(Tag tag) =>
        Encoding.UTF8.GetByteCount(tag.Key) <= ushort.MaxValue && (tag.ValueAsHash is not null || Encoding.UTF8.GetByteCount(tag.Value) < HashMarker << 8);

    /// <summary>
    /// Decodes one tag and advances the span. Returns false if the span is empty or corrupt. The caller can tell these cases apart by whether bytes remain.
    /// </summary>
    internal static bool TryReadTag(ref ReadOnlySpan<byte> bytes, KeyPool keys, out Tag tag)
    {
        tag = default;
        var rest = bytes;
        if (!TryReadText(ref rest, out var keyBytes)) return false;
        string key = keys.Get(keyBytes);
        if (rest.Length > ContentHash.SizeBytes && rest[0] == HashMarker)
        {
            tag = new Tag(key, ContentHash.FromDigest(rest.Slice(1, ContentHash.SizeBytes)));
            bytes = rest[(1 + ContentHash.SizeBytes)..];
            return true;
        }
        if (!TryReadText(ref rest, out var value)) return false;
        tag = new Tag(key, Encoding.UTF8.GetString(value));
        bytes = rest;
        return true;
    }

    /// <summary>Decodes tags, reusing the key strings in <paramref name="keys"/>. Returns false if the bytes are corrupt.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, KeyPool keys, out Tag[] tags)
    {
        tags = [];
        var read = new List<Tag>(2);
        while (TryReadTag(ref bytes, keys, out var tag)) read.Add(tag);
        if (bytes.Length > 0) return false;
        tags = [.. read];
        return true;
    }

    private static int WriteText(string text, Span<byte> to, int bytesMax)
    {
        int length = 0;
        for (; length < text.Length && text[length] <= 0x7F; length++) to[2 + length] = (byte)text[length];
        if (length < text.Length) length = Encoding.UTF8.GetBytes(text, to[2..]);
        if (length > bytesMax) throw new ArgumentException($"a tag's key or value of {length} bytes is too long", nameof(text));
        BinaryPrimitives.WriteUInt16BigEndian(to, (ushort)length);
        return 2 + length;
    }

    private static bool TryReadText(ref ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> text)
    {
        text = default;
        if (bytes.Length < 2) return false;
        int length = BinaryPrimitives.ReadUInt16BigEndian(bytes);
        if (bytes.Length < 2 + length) return false;
        text = bytes.Slice(2, length);
        bytes = bytes[(2 + length)..];
        return true;
    }

    internal const byte HashMarker = 0xFF;

    /// <summary>Interns tag keys during decoding. Even a log with a million entries has only a few distinct keys.</summary>
    public sealed class KeyPool
    {
        private readonly Dictionary<string, string>.AlternateLookup<ReadOnlySpan<char>> _known =
            new Dictionary<string, string>(StringComparer.Ordinal).GetAlternateLookup<ReadOnlySpan<char>>();

        private (byte[] Utf8, string Text) _last = ([], ""), _beforeLast = ([], "");

        // Most tags have the key of the previous tag. In a signed log, that key alternates with the author's.
        internal string Get(ReadOnlySpan<byte> utf8)
        {
            if (utf8.SequenceEqual(_last.Utf8)) return _last.Text;
            var found = utf8.SequenceEqual(_beforeLast.Utf8) ? _beforeLast : (utf8.ToArray(), Find(utf8));
            (_last, _beforeLast) = (found, _last);
            return _last.Text;
        }

        private string Find(ReadOnlySpan<byte> utf8)
        {
            Span<char> chars = utf8.Length <= 512 ? stackalloc char[utf8.Length] : new char[utf8.Length];
            chars = chars[..Encoding.UTF8.GetChars(utf8, chars)];
            if (_known.TryGetValue(chars, out var key)) return key;
            key = new string(chars);
            _known.Dictionary.Add(key, key);
            return key;
        }
    }
}
