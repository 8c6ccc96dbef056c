using System.Runtime.Serialization;
using System.Text;

namespace Hhs.Model.Json;

/// <summary>Packs several strings into one, as a JSON array. Values use it to pass through a serializer that cannot write their members.</summary>
/// <remarks>
/// Akka.NET's default serializer, Newtonsoft.Json, calls <see cref="ISerializable"/>. It rewrites each string there that looks like a date,
/// and a packed string never does.
/// </remarks>
internal static class TextTuple
{
    public static string Pack(params IEnumerable<string?> texts) =>
        new Literal.Array([.. texts.Select(text => text is null ? Literal.Boolean.False : (Literal)text)]).ToString();

    public static string?[] Unpack(string packed) => [.. Parse<Literal.Array>(packed).Items.ToArray().Select(item => (item as Literal.String)?.Value)];

    public static void Write(SerializationInfo info, params IEnumerable<string?> texts) => info.AddValue(Name, Pack(texts));

    public static string?[] Read(SerializationInfo info) => Unpack(info.GetString(Name)!);

    /// <summary>Parses the text of <see cref="Literal.ToString"/>.</summary>
    /// <exception cref="SerializationException">The text is not a literal of that kind.</exception>
    public static T Parse<T>(string? json) where T : Literal
    {
        if (!LiteralReader.TryRead(Encoding.UTF8.GetBytes(json ?? ""), int.MaxValue, out var literal, out var why))
            throw new SerializationException(why.Detail);
        return literal as T ?? throw new SerializationException($"a literal {typeof(T).Name} was expected");
    }

    private const string Name = "Texts";
}
