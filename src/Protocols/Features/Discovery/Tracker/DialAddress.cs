namespace Hhs.Protocols;

/// <summary>Syntax checks for the addresses that trackers exchange, which have the form <c>scheme://rest</c>.</summary>
/// <remarks>
/// An address has a lower-case RFC 3986 scheme, and at least one printable ASCII character after the separator.
/// These checks do not test whether the address is reachable. Source: docs/protocol/trackers.md.
/// </remarks>
internal static class DialAddress
{
    /// <summary>Returns true if the text is a well-formed address that may be stored, forwarded or dialled.</summary>
    public static bool IsValid(string text)
    {
        int end = text.IndexOf(Separator, StringComparison.Ordinal);
        if (end < 1 || text.Length > TrackerLimits.AddressCharsMax || text.Length == end + Separator.Length) return false;
        if (!IsScheme(text.AsSpan(0, end))) return false;
        foreach (char c in text) if (c is <= ' ' or > '~') return false;
        return true;
    }

    /// <summary>Returns true if the text is a valid scheme, such as <c>ws</c>.</summary>
    public static bool IsScheme(ReadOnlySpan<char> text)
    {
        if (text.Length is 0 or > TrackerLimits.SchemeCharsMax || !char.IsAsciiLetterLower(text[0])) return false;
        foreach (char c in text) if (!char.IsAsciiLetterLower(c) && !char.IsAsciiDigit(c) && c is not ('+' or '-' or '.')) return false;
        return true;
    }

    /// <summary>Returns true if the address has one of the given schemes.</summary>
    public static bool HasScheme(string address, IReadOnlyCollection<string> schemes)
    {
        foreach (string scheme in schemes)
        {
            if (address.Length > scheme.Length && address.StartsWith(scheme, StringComparison.Ordinal)
                && address.AsSpan(scheme.Length).StartsWith(Separator, StringComparison.Ordinal)) return true;
        }
        return false;
    }

    private const string Separator = "://";
}
