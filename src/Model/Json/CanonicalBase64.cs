using System.Buffers.Text;

namespace Hhs.Model.Json;

/// <summary>
/// Checks that Base64 text is canonical. Several texts can decode to the same bytes, because decoders skip white space and may ignore spare bits.
/// </summary>
internal static class CanonicalBase64
{
    /// <summary>
    /// Returns true if encoding <paramref name="decoded"/> reproduces the text that it was decoded from. Only the length and the last four digits can differ.
    /// </summary>
    public static bool IsCanonical(ReadOnlySpan<byte> text, ReadOnlySpan<byte> decoded)
    {
        if (Base64.GetMaxEncodedToUtf8Length(decoded.Length) != text.Length) return false;
        Span<byte> last = stackalloc byte[4];
        Base64.EncodeToUtf8(decoded[((decoded.Length - 1) / 3 * 3)..], last, out _, out int written);
        return text.EndsWith(last[..written]);
    }
}
