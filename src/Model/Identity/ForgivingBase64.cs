using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model;

/// <summary>Decodes Base64 as leniently as browsers do, because the TypeScript version decodes keys and signatures that way.</summary>
/// <remarks>
/// ASCII white space (tab, LF, FF, CR, space) is skipped, padding is optional, and the spare bits of the last digit are ignored.
/// So many texts decode to the same bytes, and a payload's hash covers the text that was actually sent. Anything else is refused,
/// including the URL-safe alphabet. Source: WHATWG Infra "forgiving-base64 decode"; docs/protocol/identities.md#base64-of-keys-and-signatures.
/// </remarks>
internal static class ForgivingBase64
{
    /// <summary>Decodes untrusted text. Returns false if the text is invalid or too long. Never throws.</summary>
    /// <param name="text">The Base64 text.</param>
    /// <param name="bytesMax">The maximum decoded length. Longer input is refused before any memory is allocated.</param>
    /// <param name="bytes">The decoded bytes, if the result is true.</param>
    public static bool TryDecode(ReadOnlySpan<char> text, int bytesMax, [NotNullWhen(true)] out byte[]? bytes)
    {
        bytes = null;
        long symbols = 0;
        foreach (char c in text) if (!IsSpace(c)) symbols++;

        // At most two trailing '=' count as padding, and only if they complete a group of four.
        int padding = 0;
        if (symbols % 4 == 0)
        {
            for (int i = text.Length - 1; i >= 0 && padding < 2; i--)
            {
                if (IsSpace(text[i])) continue;
                if (text[i] != '=') break;
                padding++;
            }
        }
        long digits = symbols - padding;
        long length = digits * 6 / 8;
        if (digits % 4 == 1 || length > bytesMax) return false;

        var decoded = new byte[length];
        int at = 0, bits = 0, buffer = 0;
        foreach (char c in text)
        {
            if (IsSpace(c)) continue;
            if (digits-- == 0) break;   // Only the padding remains.
            int digit = Digit(c);
            if (digit < 0) return false;
            buffer = ((buffer << 6) | digit) & 0xFFFF;
            bits += 6;
            if (bits < 8) continue;
            bits -= 8;
            decoded[at++] = (byte)(buffer >> bits);
        }
        bytes = decoded;
        return true;
    }

    private static bool IsSpace(char c) => c is '\t' or '\n' or '\f' or '\r' or ' ';

    private static int Digit(char c) => c switch
    {
        >= 'A' and <= 'Z' => c - 'A',
        >= 'a' and <= 'z' => c - 'a' + 26,
        >= '0' and <= '9' => c - '0' + 52,
        '+' => 62,
        '/' => 63,
        _ => -1,
    };
}
