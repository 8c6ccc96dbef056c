using System.Text;

namespace Hhs.Model;

/// <summary>
/// Decodes UTF-8 exactly as a browser's TextDecoder does.
/// It is used for names in protocol messages, so that they decode as in the TypeScript implementation of the protocol.
/// </summary>
internal static class BrowserUtf8
{
    /// <summary>Decodes the bytes. Drops one leading byte order mark, and replaces invalid bytes with U+FFFD. Never throws.</summary>
    /// <remarks>Source: WHATWG Encoding "UTF-8 decode"; docs/protocol/topics.md#frames.</remarks>
    public static string Decode(ReadOnlySpan<byte> bytes) =>
        Encoding.UTF8.GetString(bytes.StartsWith(ByteOrderMark) ? bytes[ByteOrderMark.Length..] : bytes);

    private static ReadOnlySpan<byte> ByteOrderMark => [0xEF, 0xBB, 0xBF];
}
