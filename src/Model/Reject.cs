namespace Hhs.Model;

/// <summary>A refusal as a value: a peer's mistake never becomes an exception.</summary>
/// <param name="Code">What kind of fault it is.</param>
/// <param name="Detail">One sentence for a log; never holds secrets, may quote at most a short piece of the input.</param>
public readonly record struct Reject(RejectCode Code, string Detail)
{
    /// <summary>The refusal of a caller's mistake, without the name of the parameter: who reads it knows none.</summary>
    public static Reject Of(Exception mistake) => new(RejectCode.InvalidOperation,
        mistake is ArgumentException { ParamName: { } name }
            ? mistake.Message.Replace($" (Parameter '{name}')", "", StringComparison.Ordinal) : mistake.Message);

    /// <summary>What of a peer's text may be quoted in a detail: its first 64 UTF-16 units, and dots where more follows.</summary>
    public static string Excerpt(string text)
    {
        if (text.Length <= ExcerptUnitsMax) return text;
        int end = char.IsHighSurrogate(text[ExcerptUnitsMax - 1]) ? ExcerptUnitsMax - 1 : ExcerptUnitsMax;
        return text[..end] + "...";
    }

    /// <summary>The end of a method that tries something and refuses: gives the reason, and answers false.</summary>
    internal static bool Refuse(RejectCode code, string detail, out Reject why)
    {
        why = new(code, detail);
        return false;
    }

    private const int ExcerptUnitsMax = 64;

    /// <inheritdoc/>
    public override string ToString() => $"{Code}: {Detail}";
}
