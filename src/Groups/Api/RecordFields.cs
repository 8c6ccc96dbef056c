using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Fills in the <c>fields</c> that an app's rules leave out, from the classes of the items. The stored rules always have them.</summary>
internal static class RecordFields
{
    /// <summary>Returns the rules with the fields of each map that a class declares. The rest of the text stays as it is.</summary>
    /// <param name="rules">The app's text. A malformed one is returned unchanged, so that the reader of the rules describes the mistake.</param>
    /// <param name="find">Returns the declared map of a name, or null.</param>
    /// <exception cref="HhsException">The JSON type of a property is unknown.</exception>
    public static string AddTo(string rules, Func<string, DeclaredMap?> find) => Insert(rules, name => find(name) is { } map ? FieldsOf(name, map) : null);

    /// <summary>Works like <see cref="AddTo"/>, with a function that gives the names and types of a map's fields, or null to leave them out.</summary>
    public static string Insert(string rules, Func<string, IEnumerable<(string Name, FieldType Type)>?> fieldsOf)
    {
        if (Surrogates.FirstLone(rules) >= 0) return rules;
        byte[] source = Encoding.UTF8.GetBytes(rules.TrimStart(ByteOrderMark));
        List<Gap> gaps;
        try
        {
            gaps = FindGaps(source);
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            return rules;
        }

        var (text, copied) = (new StringBuilder(), 0);
        foreach (var gap in gaps)
        {
            if (fieldsOf(gap.Map)?.Select(field => $"\"{JsonEncodedText.Encode(field.Name)}\": \"{field.Type}\"") is not { } fields) continue;
            text.Append(Encoding.UTF8.GetString(source.AsSpan(copied..gap.Position)));
            text.Append(" \"fields\": { ").AppendJoin(", ", fields).Append(" }").Append(gap.IsEmpty ? ' ' : ',');
            copied = gap.Position;
        }
        return copied == 0 ? rules : text.Append(Encoding.UTF8.GetString(source.AsSpan(copied))).ToString();
    }

    private static List<Gap> FindGaps(byte[] source)
    {
        List<Gap> gaps = [];
        var reader = new Utf8JsonReader(source, new JsonReaderOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true });
        for (var (part, map) = ("", ""); reader.Read();)
        {
            bool isName = reader.TokenType == JsonTokenType.PropertyName;
            if (isName && reader.CurrentDepth == 1) part = reader.GetString()!;
            else if (part != "maps") continue;
            else if (isName && reader.CurrentDepth == 2) map = reader.GetString()!;
            else if (reader is { TokenType: JsonTokenType.StartObject, CurrentDepth: 2 } && ReadMap(ref reader, map) is { } gap) gaps.Add(gap);
        }
        return gaps;
    }

    private static Gap? ReadMap(ref Utf8JsonReader reader, string map)
    {
        var (gap, hasFields) = (new Gap(map, (int)reader.BytesConsumed, IsEmpty: true), false);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            hasFields |= reader.ValueTextEquals("fields");
            gap = gap with { IsEmpty = false };
            reader.Skip();
        }
        return hasFields ? null : gap;
    }

    private static IEnumerable<(string, FieldType)> FieldsOf(string name, DeclaredMap map)
    {
        if (map.Item is not { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null }) throw Unknown(name, $"the properties of {map.Item.Type.Name} vary");
        return map.Properties.Select(FieldOf);

        (string, FieldType) FieldOf(JsonPropertyInfo property)
        {
            string type = ItemClassFit.FieldTypeOf(property) ?? throw Unknown(name, $"the JSON type of the property '{property.Name}' is unknown");
            return (property.Name, new(type, property.IsGetNullable));
        }
    }

    private static HhsException Unknown(string map, string cause) => HhsException.Invalid($"write the 'fields' of {map} in the rules, because {cause}");

    private const char ByteOrderMark = '\ufeff';

    // The place after the opening brace of a map without fields.
    private sealed record Gap(string Map, int Position, bool IsEmpty);
}
