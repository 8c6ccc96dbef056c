using System.Buffers.Text;

namespace Hhs.Model.Json;

/// <summary>Canonical Base64: some bytes have several spellings, since a decoder skips white space and need not look at spare bits.</summary>
internal static class Base64Spelling
{
    /// <summary>Whether text that has been decoded to these bytes is what encoding them gives. Only its length and its last four digits can differ.</summary>
    public static bool IsCanonical(ReadOnlySpan<byte> text, ReadOnlySpan<byte> decoded)
    {
        if (Base64.GetMaxEncodedToUtf8Length(decoded.Length) != text.Length) return false;
        Span<byte> last = stackalloc byte[4];
        Base64.EncodeToUtf8(decoded[((decoded.Length - 1) / 3 * 3)..], last, out _, out int written);
        return text.EndsWith(last[..written]);
    }
}
