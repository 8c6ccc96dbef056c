using System.Text.RegularExpressions;

namespace Hhs.Files;

/// <summary>Rows that earlier releases imported with a positive amount, because they overlooked the minus sign in cells such as –£5 and 5 €-.</summary>
internal static partial class UnsignedRows
{
    /// <summary>The error message for a row that is already stored in that way.</summary>
    public const string Reason = "it is stored without its minus, which earlier releases overlooked: correct the stored row";

    /// <summary>Returns the row as those releases imported it, or null if they imported it correctly.</summary>
    public static ImportRow? AsImportedEarlier(ImportRow row)
    {
        if (row is not { Fields: { } fields, Texts: { } texts }) return null;
        KeyValuePair<string, Literal?>[] unsigned = [.. fields.Select((field, i) =>
            field.Value is Literal.Number { Value: < 0 and var value } && !PlainMinus().IsMatch(texts[i]) ? new(field.Key, -value) : field)];
        if (unsigned.SequenceEqual(fields)) return null;
        return row with { Fields = unsigned, Value = unsigned.Length == 1 ? unsigned[0].Value : null };
    }

    [GeneratedRegex("^[^0-9]*[-−(]|[0-9][-−]")]
    private static partial Regex PlainMinus();
}
