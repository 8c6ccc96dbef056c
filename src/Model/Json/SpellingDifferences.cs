namespace Hhs.Model.Json;

/// <summary>The reasons why the two forms of canonical JSON give different texts for one literal.</summary>
[Flags]
internal enum TextDifference
{
    /// <summary>Both forms give the same text. This is true of most literals.</summary>
    None = 0,
    /// <summary>
    /// The literal has a control character, or a key with a lone surrogate. Its text cannot be mistaken for another literal in the other form.
    /// </summary>
    Escapes = 1,
    /// <summary>
    /// The literal has an array of over ten items. Without <see cref="Escapes"/>, its text in one form equals another literal's text in the other form.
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
            case Literal.Map map:
                foreach (var (key, value) in map.Entries) found |= Of(value) | OfText(key);
                break;
            case Literal.String { Bytes: null } text: return OfText(text.Value);
        }
        return found;
    }

    private static TextDifference OfText(string text) => JsonText.HasEscapes(text) ? TextDifference.Escapes : TextDifference.None;

    private const int SameOrderMax = 10;
}
