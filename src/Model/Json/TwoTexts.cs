namespace Hhs.Model.Json;

/// <summary>Differences between the canonical texts of one literal in the two spellings.</summary>
[Flags]
internal enum TextDifference
{
    /// <summary>It has one text, as most literals.</summary>
    None = 0,
    /// <summary>A control character, or half a surrogate pair in a key. Such a text is that of no other literal in the other spelling.</summary>
    Escapes = 1,
    /// <summary>An array of more than ten items. Alone, it has a text that is another literal's in the other spelling.</summary>
    Order = 2,
}

/// <summary>Finds what makes the canonical text of a literal depend on its <see cref="Spelling"/>.</summary>
/// <remarks>Source: docs/protocol/canonical-text.md#the-two-spellings.</remarks>
internal static class TwoTexts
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
