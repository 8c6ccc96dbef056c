using System.Text.Json;
using Hhs.Model.Types.Space;

namespace Hhs.Model.Json.Converters;

/// <summary>The JSON converter for operations on the members of a space, each with its member's definition.</summary>
/// <remarks>A member's type is written as its type id. Only built-in types can be read back.</remarks>
public sealed class MemberOperationsConverter : TuplesConverter<(MemberDefinition Member, Literal.Map Payload)>
{
    /// <inheritdoc/>
    protected override Literal.Map ToMap((MemberDefinition Member, Literal.Map Payload) tuple, FieldNames names) => Literal.Map.Of(
        (names[nameof(tuple.Member)], MemberDefinitionConverter.Write(tuple.Member, names)), (names[nameof(tuple.Payload)], tuple.Payload));

    /// <inheritdoc/>
    protected override (MemberDefinition Member, Literal.Map Payload) FromMap(Literal.Map map, FieldNames names) =>
        (MemberDefinitionConverter.Read(names.Get<Literal.Map>(map, "Member"), names), names.Get<Literal.Map>(map, "Payload"));
}

/// <summary>The JSON converter for the definition of a member, which is an object inside a space. The member's type is written as its type id.</summary>
public sealed class MemberDefinitionConverter : FormConverter<MemberDefinition>
{
    /// <inheritdoc/>
    protected override Literal ToLiteral(MemberDefinition value, FieldNames names) => Write(value, names);

    /// <inheritdoc/>
    protected override MemberDefinition FromLiteral(Literal literal, FieldNames names) => Read(FieldNames.As<Literal.Map>(literal, "an object"), names);

    internal static Literal.Map Write(MemberDefinition value, FieldNames names) => Literal.Map.Of(
        (names[nameof(MemberDefinition.Entry)], value.Entry),
        (names[nameof(MemberDefinition.Id)], value.Id.ToString()),
        (names[nameof(MemberDefinition.Name)], value.Name),
        (names[nameof(MemberDefinition.Type)], value.Type.TypeId),
        (names[nameof(MemberDefinition.Create)], value.Create),
        (names[nameof(MemberDefinition.Requires)], Literal.Map.FromPairs([.. value.Requires.Select(r => KeyValuePair.Create(r.Key, (Literal)r.Value))])));

    internal static MemberDefinition Read(Literal.Map map, FieldNames names)
    {
        string type = names.Text(map, nameof(MemberDefinition.Type));
        var requires = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (action, capability) in names.Get<Literal.Map>(map, nameof(MemberDefinition.Requires)).Entries)
            requires.Add(action, FieldNames.As<Literal.String>(capability, "a capability's name").Value);
        return new(
            names.Whole(map, nameof(MemberDefinition.Entry)),
            names.Hash(map, nameof(MemberDefinition.Id)),
            names.Text(map, nameof(MemberDefinition.Name)),
            TypeRegistry.BuiltIn.TryGet(type, out var known) ? known : throw new JsonException($"the type '{Reject.Excerpt(type)}' is not known here"),
            names.Get<Literal.Map>(map, nameof(MemberDefinition.Create)),
            requires);
    }
}
