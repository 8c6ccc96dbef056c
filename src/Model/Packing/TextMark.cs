namespace Hhs.Model;

/// <summary>The marker bytes that <see cref="TextPacker"/> inserts into the text.</summary>
internal enum TextMark : byte
{
    /// <summary>An escape: the next byte is literal, although its value is in the range of markers.</summary>
    Byte,

    /// <summary>The end of one text.</summary>
    End,

    /// <summary>A hash that occurred earlier. A varint follows that counts back through the earlier hashes, where 0 is the most recent.</summary>
    Known,

    /// <summary>Stands for a hash that has not occurred before. Its 32 bytes come next in the uncompressed binary section of the packed data.</summary>
    Hash,

    /// <summary>
    /// Stands for a Base64 string. A varint with its decoded length follows the marker.
    /// The decoded bytes come next in the uncompressed binary section of the packed data.
    /// </summary>
    Bytes,

    /// <summary>The number of byte values that are reserved for markers, including unused values.</summary>
    Count = 8,
}
