using System.Globalization;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Compares stored JSON with the JSON that a converter of the app has written for it. The types of the values inside are unknown.</summary>
internal static class ConvertedJson
{
    /// <summary>Adds the differences that are no spellings. A property that only the converter has written counts as a default.</summary>
    public static void Compare(ReadValue node, Literal written, bool allowUnknownProperties, List<ValueDifference> differences)
    {
        if (written.Equals(node.Stored)) return;
        switch (node.Stored, written)
        {
            case (Literal.Map stored, Literal.Map properties) when !node.IsNull && !written.Equals(ItemJson.Null):
                foreach (var (name, value) in stored.Entries)
                {
                    var child = node.Child(name, value, null, typeof(object));
                    if (Counterpart(name, stored, properties) is { } other) Compare(child, other, allowUnknownProperties, differences);
                    else if (!child.IsNull && !allowUnknownProperties) differences.Add(new(child, "is not a known property"));
                }
                break;
            case (Literal.Array stored, Literal.Array elements) when stored.Items.Length == elements.Items.Length:
                for (int i = 0; i < stored.Items.Length; i++)
                    Compare(node.Child(i, stored.Items[i], null, typeof(object)), elements.Items[i], allowUnknownProperties, differences);
                break;
            default:
                if (!AreSpellings(TextOf(node.Stored), TextOf(written))) differences.Add(new(node, Written: written));
                break;
        }
    }

    /// <summary>Returns the value of a string, and the JSON of any other literal.</summary>
    public static string TextOf(Literal value) => value is Literal.String text ? text.Value : value.ToString();

    // Pages write camelCase, whatever the converter writes.
    private static Literal? Counterpart(string name, Literal.Map stored, Literal.Map written)
    {
        if (written[name] is { } exact) return exact;
        string capitalized = name.Length == 0 ? name : char.ToUpperInvariant(name[0]) + name[1..];
        return stored.Has(capitalized) ? null : written[capitalized];
    }

    private static bool AreSpellings(string stored, string written)
    {
        if (MeaningOf(stored) is not { } meaning || !meaning.Equals(MeaningOf(written))) return false;
        return meaning is not decimal || NumberRounding.IsAllowed(stored, written);
    }

    private static object? MeaningOf(string text)
    {
        var culture = CultureInfo.InvariantCulture;
        if (decimal.TryParse(text, NumberStyles.Float, culture, out decimal number)) return number;
        if (Guid.TryParse(text, out var guid)) return guid;
        if (text is [_, _, _, _, '-', ..] && DateTimeOffset.TryParse(text, culture, DateTimeStyles.AssumeUniversal, out var instant)) return instant;
        return TimeSpan.TryParse(text, culture, out var time) ? time : null;
    }
}
