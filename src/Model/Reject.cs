namespace Hhs.Model;

/// <summary>The reason why input was refused. It is a return value, so that a peer's bad input never causes an exception.</summary>
/// <param name="Code">The kind of error.</param>
/// <param name="Detail">One sentence for the log. It never contains secrets, and quotes at most a short excerpt of the input.</param>
public readonly record struct Reject(RejectCode Code, string Detail)
{
    /// <summary>
    /// Converts an exception about a caller's mistake, such as an invalid argument, to a <c>Reject</c> with the exception's message.
    /// The C# parameter name is removed from the message, because it means nothing to an end user.
    /// </summary>
    public static Reject Of(Exception mistake) => new(RejectCode.InvalidOperation,
        mistake is ArgumentException { ParamName: { } name }
            ? mistake.Message.Replace($" (Parameter '{name}')", "", StringComparison.Ordinal) : mistake.Message);

    /// <summary>
    /// Shortens untrusted text for an error message. Returns at most its first 64 UTF-16 code units, followed by "..." if the text was cut.
    /// </summary>
    internal static string Excerpt(string text)
    {
        if (text.Length <= ExcerptUnitsMax) return text;
        int end = char.IsHighSurrogate(text[ExcerptUnitsMax - 1]) ? ExcerptUnitsMax - 1 : ExcerptUnitsMax;
        return text[..end] + "...";
    }

    /// <summary>Sets <paramref name="why"/> and returns false, so that a <c>Try</c> method can fail in one statement.</summary>
    internal static bool Refuse(RejectCode code, string detail, out Reject why)
    {
        why = new(code, detail);
        return false;
    }

    private const int ExcerptUnitsMax = 64;

    /// <inheritdoc/>
    public override string ToString() => $"{Code}: {Detail}";
}
