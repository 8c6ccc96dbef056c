namespace Hhs.Model;

/// <summary>The reasons why a value's canonical JSON differs between this library's own format and RFC 8785.</summary>
[Flags]
internal enum TextDifference
{
    /// <summary>Both forms give the same text. This is true of most literals.</summary>
    None = 0,
    /// <summary>
    /// The value has a control character, or a key with a lone surrogate.
    /// Only RFC 8785 escapes these characters, so the text shows which form of canonical JSON was used.
    /// </summary>
    Escapes = 1,
    /// <summary>
    /// The value has an array of more than ten items.
    /// The two forms of canonical JSON write such items in different orders, so one text could stand for two different arrays.
    /// The text shows which form was used only if <see cref="Escapes"/> is set too.
    /// </summary>
    Order = 2,
}

/// <summary>Finds the features of a literal that make its canonical JSON depend on the <see cref="Spelling"/>.</summary>
/// <remarks>Source: docs/protocol/canonical-text.md#the-two-spellings.</remarks>
internal static class SpellingDifferences
{
    public static TextDifference Of(Literal literal)
    {
        var found = TextDifference.None;
        switch (literal)
        {
            case Literal.Array array:
                if (array.Items.Length > SameOrderMax) found = TextDifference.Order;
                foreach (var item in array.Items) found |= Of(item);
                break;
            case Literal.Map { UnparsedText: null } map:
                foreach (var (key, value) in map.Entries) found |= Of(value) | OfText(key);
                break;
            case Literal.String { Bytes: null } text: return OfText(text.Value);
        }
        return found;
    }

    private static TextDifference OfText(string text) => JsonText.HasEscapes(text) ? TextDifference.Escapes : TextDifference.None;

    /// <summary>The length of the longest array whose items have the same order in both forms.</summary>
    public const int SameOrderMax = 10;
}
