using System.Text.Json;
using System.Text.Json.Serialization;

namespace Hhs.Model.Json.Converters;

/// <summary>Base class of JSON converters that convert through a <see cref="Literal"/>, for types that the serializer cannot construct itself.</summary>
/// <remarks>Invalid input causes a <see cref="JsonException"/> that says which part is wrong or missing.</remarks>
/// <typeparam name="T">The type to convert.</typeparam>
public abstract class FormConverter<T> : JsonConverter<T> where T : class
{
    /// <summary>Converts the value to a literal.</summary>
    protected abstract Literal ToLiteral(T value, FieldNames names);

    /// <summary>Converts a literal back to a value.</summary>
    /// <exception cref="JsonException">The literal does not describe a valid value.</exception>
    protected abstract T FromLiteral(Literal literal, FieldNames names);

    /// <inheritdoc/>
    public sealed override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        FromLiteral(LiteralJsonAdapter.Read(ref reader, isInput: false), new(options));

    /// <inheritdoc/>
    public sealed override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
        LiteralJsonAdapter.Write(writer, ToLiteral(value, new(options)));
}

/// <summary>Converts a list of tuples to and from an array of JSON objects. By default, the serializer would write each tuple as an empty object.</summary>
/// <typeparam name="T">The tuple type.</typeparam>
public abstract class TuplesConverter<T> : FormConverter<IReadOnlyList<T>>
{
    /// <summary>Converts a tuple to a JSON object.</summary>
    protected abstract Literal.Map ToMap(T tuple, FieldNames names);

    /// <summary>Converts a JSON object to a tuple.</summary>
    /// <exception cref="JsonException">A part is missing or of another type.</exception>
    protected abstract T FromMap(Literal.Map map, FieldNames names);

    /// <inheritdoc/>
    protected sealed override Literal ToLiteral(IReadOnlyList<T> value, FieldNames names) =>
        new Literal.Array([.. value.Select(tuple => (Literal)ToMap(tuple, names))]);

    /// <inheritdoc/>
    protected sealed override IReadOnlyList<T> FromLiteral(Literal literal, FieldNames names)
    {
        var tuples = new List<T>();
        foreach (var item in FieldNames.As<Literal.Array>(literal, "a list").Items) tuples.Add(FromMap(FieldNames.As<Literal.Map>(item, "an object"), names));
        return tuples;
    }
}
