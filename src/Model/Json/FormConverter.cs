using System.Text.Json;
using System.Text.Json.Serialization;

namespace Hhs.Model.Json.Converters;

/// <summary>A value that a serializer cannot put together from its parts, as plain JSON, by way of a <see cref="Literal"/>.</summary>
/// <remarks>Errors: <see cref="JsonException"/> says what is wrong or missing.</remarks>
/// <typeparam name="T">The type.</typeparam>
[EditorBrowsable(Never)] public abstract class FormConverter<T> : JsonConverter<T> where T : class
{
    /// <summary>The value as a literal.</summary>
    protected abstract Literal ToLiteral(T value, FieldNames names);

    /// <summary>The value that a literal stands for.</summary>
    /// <exception cref="JsonException">It stands for none.</exception>
    protected abstract T FromLiteral(Literal literal, FieldNames names);

    /// <inheritdoc/>
    public sealed override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        FromLiteral(LiteralText.Read(ref reader, isInput: false), new(options));

    /// <inheritdoc/>
    public sealed override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
        LiteralText.Write(writer, ToLiteral(value, new(options)));
}

/// <summary>A list of tuples as a list of plain objects: a serializer makes empty ones of them.</summary>
/// <typeparam name="T">The tuple.</typeparam>
[EditorBrowsable(Never)] public abstract class TuplesConverter<T> : FormConverter<IReadOnlyList<T>>
{
    /// <summary>The object for a tuple.</summary>
    protected abstract Literal.Map ToMap(T tuple, FieldNames names);

    /// <summary>The tuple of an object.</summary>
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
