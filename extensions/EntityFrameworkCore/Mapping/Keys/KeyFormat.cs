using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;

namespace Hhs.EntityFrameworkCore;

/// <summary>Converts a table's primary key to an id and back.</summary>
/// <remarks>
/// The id of a composite key has its parts with commas between them. A backslash comes before each comma and backslash within a part.
/// Such a key has no C# value, so its id also stands for its value.
/// </remarks>
internal sealed class KeyFormat(IReadOnlyList<IdFormat> parts)
{
    public bool IsComposite => parts.Count > 1;

    public bool IsNumber => !IsComposite && parts[0].IsNumber;

    /// <inheritdoc cref="IdFormat.IsText"/>
    public bool IsText => IsComposite || parts[0].IsText;

    /// <inheritdoc cref="IdFormat.Sample"/>
    public string Sample => string.Join(',', parts.Select(part => part.Sample));

    /// <summary>Returns the id of a reference's value.</summary>
    public string ToText(object value) => IsComposite ? (string)value : parts[0].ToText(value);

    /// <summary>Returns a reference's value for a hostile id, or null if the id is not the spelling of a key.</summary>
    public object? Parse(string id) => Split(id) switch
    {
        null => null,
        [var value] => value,
        _ => id,
    };

    /// <summary>Returns the id for the values of the key's columns.</summary>
    public string Join(ReadOnlySpan<object?> values)
    {
        if (!IsComposite) return parts[0].ToText(values[0]!);
        return string.Join(',', parts.Zip(values.ToArray(), (part, value) => Escape(part.ToText(value!))));
    }

    /// <summary>Returns the values of the key's columns, or null if a hostile id is not the spelling of a key.</summary>
    public object[]? Split(string id)
    {
        if (!IsComposite) return parts[0].Parse(id) is { } value ? [value] : null;
        object[] values = [.. parts.Zip(TextsIn(id), (part, text) => part.Parse(text)).OfType<object>()];
        return values.Length == parts.Count && Join(values) == id ? values : null;
    }

    /// <summary>Returns the value of an item's property <c>id</c>.</summary>
    public JsonNode ToJson(string id)
    {
        if (!IsNumber) return JsonValue.Create(string.Concat(id.EnumerateRunes()));
        if (long.TryParse(id, CultureInfo.InvariantCulture, out long number)) return JsonValue.Create(number);
        return JsonValue.Create(ulong.Parse(id, CultureInfo.InvariantCulture));
    }

    private static string Escape(string text) => text.Replace(@"\", @"\\", StringComparison.Ordinal).Replace(",", @"\,", StringComparison.Ordinal);

    private static IEnumerable<string> TextsIn(string id)
    {
        var text = new StringBuilder();
        for (int at = 0; at < id.Length; at++)
        {
            if (id[at] == ',')
            {
                yield return text.ToString();
                text.Clear();
                continue;
            }
            if (id[at] == '\\' && at + 1 < id.Length) at++;
            text.Append(id[at]);
        }
        yield return text.ToString();
    }
}
