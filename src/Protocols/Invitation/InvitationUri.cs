using System.Buffers.Text;

namespace Hhs.Protocols;

/// <summary>The URI form of an invitation: <c>hhs:</c> followed by its bytes in URL-safe Base64 (RFC 4648 section 5), without padding.</summary>
internal static class InvitationUri
{
    /// <summary>The prefix of every invitation URI.</summary>
    public const string Prefix = "hhs:";

    /// <summary>Returns the URI for the bytes of an invitation.</summary>
    public static string Write(ReadOnlySpan<byte> bytes) => Prefix + Base64Url.EncodeToString(bytes);

    /// <summary>Returns true if the text starts like an invitation URI, as opposed to invitation words or an object id.</summary>
    public static bool LooksLike(string text) => RemoveIgnoredChars(text).StartsWith(Prefix, StringComparison.OrdinalIgnoreCase);

    /// <summary>Decodes an invitation URI into bytes. Returns false and the reason if the URI is malformed.</summary>
    /// <remarks>
    /// Line breaks, <c>&gt;</c>, brackets, quotes and full stops are ignored, because mail programs and people add them to links.
    /// Use <see cref="InvitationCodec"/> to check that the bytes are a valid invitation.
    /// </remarks>
    public static bool TryRead(string text, out byte[] bytes, out Reject why)
    {
        text = RemoveIgnoredChars(text);
        bytes = [];
        why = default;
        if (!text.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase))
            why = new(RejectCode.Malformed, $"an invitation begins with {Prefix}");
        else if (text.Length > Prefix.Length + CharsMax)
            why = new(RejectCode.OverLimit, $"an invitation has at most {Prefix.Length + CharsMax} characters");
        else if (IndexOfInvalidChar(text.AsSpan(Prefix.Length)) is >= 0 and var at)
            why = new(RejectCode.Malformed, $"character {Prefix.Length + at + 1} of the invitation is not valid");
        else if ((text.Length - Prefix.Length) % 4 != 0)
            why = new(RejectCode.Malformed, "the invitation is mistyped or incomplete: characters are missing, or too many");
        else bytes = Base64Url.DecodeFromChars(text.AsSpan(Prefix.Length));
        return why == default;
    }

    private static string RemoveIgnoredChars(string text) => string.Concat(text.Split(IgnoredChars));

    private static int IndexOfInvalidChar(ReadOnlySpan<char> text) => text.IndexOfAnyExcept("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_");

    /// <summary>The characters to ignore, because mail programs and people add them in and around an invitation. No invitation contains them.</summary>
    internal static readonly char[] IgnoredChars = [.. " \t\r\n<>()[]\"'.,;=", '\u00a0', '\u00ad', '\u200b', '\ufeff', '\u201c', '\u201d', '\u201e'];

    // Three bytes take four characters, and the size of an invitation is a multiple of three.
    private const int CharsMax = InvitationCodec.BytesMax / 3 * 4;
}
