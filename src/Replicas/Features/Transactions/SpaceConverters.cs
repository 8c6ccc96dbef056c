using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Actors.Spaces;

/// <summary>The JSON converter for a member of a space. Reading returns the subclass that matches the member's type id.</summary>
public sealed class SpaceMemberConverter : FormConverter<SpaceMember>
{
    /// <inheritdoc/>
    protected override Literal ToLiteral(SpaceMember value, FieldNames names) => Literal.Map.Of(
        (names[nameof(SpaceMember.Id)], value.Id.ToString()), (names[nameof(SpaceMember.Name)], value.Name), (names[nameof(SpaceMember.TypeId)], value.TypeId));

    /// <inheritdoc/>
    protected override SpaceMember FromLiteral(Literal literal, FieldNames names) => literal is Literal.Map map
        ? SpaceMember.Of(names.Hash(map, nameof(SpaceMember.Id)), names.Text(map, nameof(SpaceMember.Name)), names.Text(map, nameof(SpaceMember.TypeId)))
        : throw new JsonException("an object was expected");
}

/// <summary>
/// The JSON converter for a <see cref="SpaceSnapshot"/>. It writes each member with its value. It cannot read, because a snapshot is a view of a local space.
/// </summary>
public sealed class SpaceSnapshotConverter : JsonConverter<SpaceSnapshot>
{
    /// <summary>Always throws, because a snapshot cannot be read from JSON.</summary>
    /// <exception cref="NotSupportedException">Always.</exception>
    public override SpaceSnapshot Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        throw new NotSupportedException("a snapshot cannot be read from JSON: read it from the space");

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, SpaceSnapshot value, JsonSerializerOptions options)
    {
        var names = new FieldNames(options);
        writer.WriteStartObject();
        writer.WriteStartArray(names[nameof(SpaceSnapshot.Version)]);
        foreach (var entry in value.Version) Ids.Write(writer, entry, options);
        writer.WriteEndArray();
        writer.WriteNumber(names[nameof(SpaceSnapshot.OpenCount)], value.OpenCount);
        writer.WriteStartArray(names[nameof(SpaceSnapshot.Members)]);
        foreach (var member in value.Members)
        {
            writer.WriteStartObject();
            writer.WritePropertyName(names[nameof(SpaceMember.Id)]);
            Ids.Write(writer, member.Id, options);
            writer.WriteString(names[nameof(SpaceMember.Name)], member.Name);
            writer.WriteString(names[nameof(SpaceMember.TypeId)], member.TypeId);
            writer.WritePropertyName(names["Value"]);
            // Write a counter's digits directly into the JSON. Converting the total to a double first could lose precision.
            if (member is CounterMember counter) writer.WriteRawValue(value.ValueOf(counter).ToString(CultureInfo.InvariantCulture));
            else if (value.ValueOf(member) is { } held) Literals.Write(writer, held, options);
            else writer.WriteNullValue();
            writer.WriteEndObject();
        }
        writer.WriteEndArray();
        writer.WriteEndObject();
    }

    private static readonly ContentHashConverter Ids = new();
    private static readonly LiteralConverter<Literal> Literals = new();
}
