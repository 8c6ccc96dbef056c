using System.Text.Json;

namespace Hhs.Model.Json.Converters;

/// <summary>Reads the fields of a JSON object for a converter, applying the serializer's naming policy and case sensitivity.</summary>
/// <param name="options">The serializer options to apply.</param>
public readonly struct FieldNames(JsonSerializerOptions options)
{
    /// <summary>Returns the JSON field name for a C# property name.</summary>
    public string this[string name] => options.PropertyNamingPolicy?.ConvertName(name) ?? name;

    /// <summary>Returns the value of the field for a C# property name, or null if the field is missing.</summary>
    public Literal? Find(Literal.Map map, string name)
    {
        string jsonName = this[name];
        if (map.TryGet(jsonName, out var value) || !options.PropertyNameCaseInsensitive) return value;
        foreach (var (key, other) in map.Entries)
        {
            if (key.Equals(jsonName, StringComparison.OrdinalIgnoreCase)) return other;
        }
        return null;
    }

    /// <summary>Returns the value of a required field.</summary>
    /// <exception cref="JsonException">The field is missing or has another type.</exception>
    public T Get<T>(Literal.Map map, string name) where T : Literal =>
        As<T>(Find(map, name) ?? throw new JsonException($"'{this[name]}' is missing"), $"a literal {typeof(T).Name} as '{this[name]}'");

    /// <summary>Returns the value of a required string field.</summary>
    /// <exception cref="JsonException">The field is missing or is not a string.</exception>
    public string Text(Literal.Map map, string name) => Get<Literal.String>(map, name).Value;

    /// <summary>Returns the value of a required field that holds a hash.</summary>
    /// <exception cref="JsonException">The field is missing or is not a hash.</exception>
    public ContentHash Hash(Literal.Map map, string name) =>
        ContentHash.TryParse(Text(map, name), out var hash)
            ? hash
            : throw new JsonException($"'{this[name]}' is not an id: 44 characters of padded Base64 expected");

    /// <summary>Returns the value of a required field that holds a non-negative integer.</summary>
    /// <exception cref="JsonException">The field is missing or is not such an integer.</exception>
    public int Whole(Literal.Map map, string name)
    {
        double number = Get<Literal.Number>(map, name).Value;
        bool isWhole = number is >= 0 and <= int.MaxValue && number == Math.Truncate(number);
        return isWhole ? (int)number : throw new JsonException($"'{this[name]}' is not a non-negative whole number");
    }

    internal static ContentHash HashOf(Literal literal) =>
        literal is Literal.String text && ContentHash.TryParse(text.Value, out var hash)
            ? hash
            : throw new JsonException("an id was expected: 44 characters of padded Base64");

    internal static IEnumerable<Literal.Map> ObjectsIn(Literal list) =>
        As<Literal.Array>(list, "a list").Items.ToArray().Select(item => As<Literal.Map>(item, "an object"));

    internal static T As<T>(Literal literal, string expected) where T : Literal => literal as T ?? throw new JsonException($"{expected} was expected");
}
