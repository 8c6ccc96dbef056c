using System.Buffers.Text;

namespace Hhs.Model;

/// <summary>
/// Checks that Base64 text is canonical. Several texts can decode to the same bytes, because decoders skip white space and may ignore spare bits.
/// </summary>
internal static class CanonicalBase64
{
    /// <summary>Returns true if <paramref name="text"/> is exactly what a Base64 encoder writes for <paramref name="decoded"/>.</summary>
    /// <remarks>
    /// The bytes must have been decoded from that text.
    /// Comparing the length and the last four characters is then enough: white space changes the length, and unused bits occur only at the end.
    /// </remarks>
    public static bool IsCanonical(ReadOnlySpan<byte> text, ReadOnlySpan<byte> decoded)
    {
        if (Base64.GetMaxEncodedToUtf8Length(decoded.Length) != text.Length) return false;
        Span<byte> last = stackalloc byte[4];
        Base64.EncodeToUtf8(decoded[((decoded.Length - 1) / 3 * 3)..], last, out _, out int written);
        return text.EndsWith(last[..written]);
    }
}
