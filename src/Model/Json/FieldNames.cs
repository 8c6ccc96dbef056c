using System.Text.Json;

namespace Hhs.Model.Json.Converters;

/// <summary>Field names in JSON, by the options that it is written with.</summary>
/// <param name="options">Whose naming policy counts.</param>
[EditorBrowsable(Never)] public readonly struct FieldNames(JsonSerializerOptions options)
{
    /// <summary>The name of a field that C# calls this.</summary>
    public string this[string name] => options.PropertyNamingPolicy?.ConvertName(name) ?? name;

    /// <summary>What a field holds; null for nothing.</summary>
    public Literal? Find(Literal.Map map, string name)
    {
        string called = this[name];
        if (map.TryGet(called, out var value) || !options.PropertyNameCaseInsensitive) return value;
        foreach (var (key, other) in map.Entries)
        {
            if (key.Equals(called, StringComparison.OrdinalIgnoreCase)) return other;
        }
        return null;
    }

    /// <summary>What a field holds.</summary>
    /// <exception cref="JsonException">Nothing, or something else.</exception>
    public T Get<T>(Literal.Map map, string name) where T : Literal =>
        As<T>(Find(map, name) ?? throw new JsonException($"'{this[name]}' is missing"), $"a literal {typeof(T).Name} as '{this[name]}'");

    /// <summary>The text that a field holds.</summary>
    /// <exception cref="JsonException">Nothing, or something else.</exception>
    public string Text(Literal.Map map, string name) => Get<Literal.String>(map, name).Value;

    /// <summary>The id that a field holds.</summary>
    /// <exception cref="JsonException">Nothing, or something else.</exception>
    public ContentHash Hash(Literal.Map map, string name) =>
        ContentHash.TryParse(Text(map, name), out var hash)
            ? hash
            : throw new JsonException($"'{this[name]}' is not an id: 44 characters of padded Base64 expected");

    /// <summary>The whole number, from 0 up, that a field holds.</summary>
    /// <exception cref="JsonException">Nothing, or something else.</exception>
    public int Whole(Literal.Map map, string name)
    {
        double number = Get<Literal.Number>(map, name).Value;
        bool isWhole = number is >= 0 and <= int.MaxValue && number == Math.Truncate(number);
        return isWhole ? (int)number : throw new JsonException($"'{this[name]}' is no whole number");
    }

    internal static ContentHash HashOf(Literal literal) =>
        literal is Literal.String text && ContentHash.TryParse(text.Value, out var hash)
            ? hash
            : throw new JsonException("an id was expected: 44 characters of padded Base64");

    internal static IEnumerable<Literal.Map> ObjectsIn(Literal list) =>
        As<Literal.Array>(list, "a list").Items.ToArray().Select(item => As<Literal.Map>(item, "an object"));

    internal static T As<T>(Literal literal, string what) where T : Literal => literal as T ?? throw new JsonException($"{what} was expected");
}
