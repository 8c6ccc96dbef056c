using System.Runtime.Serialization;
using System.Text;

namespace Hhs.Model;

/// <summary>Packs several strings into one, as a JSON array. Values use it to pass through a serializer that cannot write their members.</summary>
/// <remarks>
/// Akka.NET's default serializer, Newtonsoft.Json, calls <see cref="ISerializable"/>. It rewrites each string there that looks like a date,
/// and a packed string never does.
/// </remarks>
internal static class TextTuple
{
    public static string Pack(params IEnumerable<string?> texts) =>
        new Literal.Array([.. texts.Select(text => text is null ? Literal.Boolean.False : (Literal)text)]).ToString();

    // Each exception's message comes from here, so it does not call Parse<T>.
    // If a process loads this assembly twice, the runtime can run the precompiled generic method of the other copy, whose cast then fails.
    public static string?[] Unpack(string packed) => ParseAny(packed) is Literal.Array texts
        ? [.. texts.Items.ToArray().Select(item => (item as Literal.String)?.Value)]
        : throw new SerializationException("an array of texts was expected");

    public static void Write(SerializationInfo info, params IEnumerable<string?> texts) => info.AddValue(Name, Pack(texts));

    public static string?[] Read(SerializationInfo info) => Unpack(info.GetString(Name)!);

    /// <summary>Parses the text of <see cref="Literal.ToString"/>.</summary>
    /// <exception cref="SerializationException">The text is not a literal of that kind.</exception>
    public static T Parse<T>(string? json) where T : Literal =>
        ParseAny(json) as T ?? throw new SerializationException($"a literal {typeof(T).Name} was expected");

    private static Literal ParseAny(string? json) => LiteralReader.TryRead(Encoding.UTF8.GetBytes(json ?? ""), int.MaxValue, out var literal, out var why)
        ? literal
        : throw new SerializationException(why.Detail);

    private const string Name = "Texts";
}
