namespace Hhs.Model.Packing;

/// <summary>The marker bytes that <see cref="TextPacker"/> inserts into the text.</summary>
internal enum TextMark : byte
{
    /// <summary>An escape: the next byte is literal, although its value is in the range of markers.</summary>
    Byte,

    /// <summary>The end of one text.</summary>
    End,

    /// <summary>A hash that occurred earlier. A varint follows that counts back through the earlier hashes, where 0 is the most recent.</summary>
    Known,

    /// <summary>A new hash, which is the next 32 bytes of the raw section.</summary>
    Hash,

    /// <summary>A Base64 string. A varint follows with the number of bytes to take from the raw section.</summary>
    Bytes,

    /// <summary>The number of byte values that are reserved for markers, including unused values.</summary>
    Count = 8,
}
