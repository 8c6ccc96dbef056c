using System.Runtime.CompilerServices;

namespace Hhs.Model;

/// <summary>Reads the tags of one <see cref="LogBlock"/>, and returns their numbers in a <see cref="TagTable"/>.</summary>
/// <remarks>
/// A page runs this in an interpreter for every tag of a log, so the common cases skip <see cref="TagCode"/>: a hash that came shortly before,
/// such as an author, and a hash or a short ASCII text under the key of the previous one, such as the name of a field.
/// </remarks>
internal ref struct StoredTagReader(ReadOnlySpan<byte> block, TagTable table, TagCode.KeyPool keys)
{
    private readonly ReadOnlySpan<byte> _block = block;
    // The offsets and numbers of recent tags with a hash, by the hash's last byte. No tag is at offset 0, where the block has a length.
    private readonly int[] _recentStarts = new int[RecentHashes], _recentNumbers = new int[RecentHashes];
    private readonly char[] _text = new char[ContentHash.TextLength - 1];   // A text of this length cannot spell a hash.
    private ReadOnlySpan<byte> _textKey;   // The encoded key of the last tag with a text.
    private int _textKeyNumber;
    private ReadOnlySpan<byte> _hashKey;   // The encoded key of the last decoded tag with a hash.
    private string _hashKeyText = "";

    /// <summary>Reads the tag at an offset, and advances the offset. Returns -1 if no whole tag ends by <paramref name="end"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Read(ref int at, int end)
    {
        var block = _block;
        int start = at;
        if (end - start < 2) return -1;
        int value = start + 2 + ((block[start] << 8) | block[start + 1]);
        if (end - value < 2) return -1;
        if (block[value] == TagCode.HashMarker) return ReadHash(ref at, value + 1 + ContentHash.SizeBytes, end);

        char[] text = _text;
        int length = (block[value] << 8) | block[value + 1];
        bool isShort = length <= text.Length && length <= end - value - 2;
        if (!isShort || !IsRepeated(_textKey, start)) return ReadAnyText(ref at, value, end);
        int allBits = 0;
        for (int i = 0; i < length; i++) allBits |= text[i] = (char)block[value + 2 + i];
        if (allBits > 0x7F) return ReadAnyText(ref at, value, end);
        at = value + 2 + length;
        return table.AddText(_textKeyNumber, new ReadOnlySpan<char>(text, 0, length));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int ReadHash(ref int at, int next, int end)
    {
        if (next > end) return -1;
        int slot = _block[next - 1] % RecentHashes, recent = _recentStarts[slot];
        if (recent > 0 && IsRepeated(_block.Slice(recent, next - at), at))
        {
            at = next;
            return _recentNumbers[slot];
        }
        _recentStarts[slot] = at;
        return _recentNumbers[slot] = ReadNewHash(ref at, next);
    }

    private int ReadNewHash(ref int at, int next)
    {
        int digest = next - ContentHash.SizeBytes;
        if (!IsRepeated(_hashKey, at))
        {
            var rest = _block[at..next];
            if (!TagCode.TryReadTag(ref rest, keys, out var tag)) return -1;
            _hashKey = _block[at..(digest - 1)];
            _hashKeyText = tag.Key;
        }
        at = next;
        return table.Add(new(_hashKeyText, ContentHash.FromDigest(_block[digest..next])), out _, out _);
    }

    private int ReadAnyText(ref int at, int value, int end)
    {
        int start = at, number = ReadAny(ref at, end);
        if (number < 0) return number;
        _textKey = _block[start..value];
        _textKeyNumber = table.KeyOf(number);
        return number;
    }

    private readonly int ReadAny(ref int at, int end)
    {
        var rest = _block[at..end];
        if (!TagCode.TryReadTag(ref rest, keys, out var tag)) return -1;
        at = end - rest.Length;
        return table.Add(tag, out _, out _);
    }

    // The loop stays within the tag at `start`, because keys of different lengths differ in their first two bytes.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly bool IsRepeated(ReadOnlySpan<byte> earlier, int start)
    {
        var block = _block;
        for (int i = 0; i < earlier.Length; i++) if (earlier[i] != block[start + i]) return false;
        return earlier.Length > 0;
    }

    private const int RecentHashes = 256;
}
