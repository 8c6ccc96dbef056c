using System.Text.Json;

namespace Hhs.Model.Json.Converters;

/// <summary>Converts a <see cref="Position"/> to and from a JSON array of entry hashes.</summary>
public sealed class PositionConverter : FormConverter<Position>
{
    /// <inheritdoc/>
    protected override Literal ToLiteral(Position value, FieldNames names) => Write(value);

    /// <inheritdoc/>
    protected override Position FromLiteral(Literal literal, FieldNames names) => Read(FieldNames.As<Literal.Array>(literal, "a list of ids"));

    internal static Literal.Array Write(Position value) => new([.. value.Select(hash => (Literal)hash.ToString())]);

    internal static Position Read(Literal.Array list) => Position.Of([.. list.Items.ToArray().Select(FieldNames.HashOf)]);
}

/// <summary>Converts a <see cref="Header"/> to and from a JSON object. Reading verifies the header's hash.</summary>
public sealed class HeaderConverter : FormConverter<Header>
{
    /// <inheritdoc/>
    protected override Literal ToLiteral(Header value, FieldNames names) => Write(value, names);

    /// <inheritdoc/>
    protected override Header FromLiteral(Literal literal, FieldNames names) => Read(FieldNames.As<Literal.Map>(literal, "an object"), names);

    internal static Literal.Map Write(Header value, FieldNames names) => Literal.Map.Of(
        (names[nameof(Header.Hash)], value.Hash.ToString()), (names[nameof(Header.PayloadHash)], value.PayloadHash.ToString()),
        (names[nameof(Header.PrevEntryHashes)], PositionConverter.Write(value.PrevEntryHashes)));

    internal static Header Read(Literal.Map map, FieldNames names)
    {
        var header = new Header(
            names.Hash(map, nameof(Header.PayloadHash)),
            PositionConverter.Read(names.Get<Literal.Array>(map, nameof(Header.PrevEntryHashes))));
        return header.Hash == names.Hash(map, nameof(Header.Hash)) ? header : throw new JsonException("the header does not match its hash");
    }
}

/// <summary>Converts an <see cref="Entry"/> to and from a JSON object. Reading verifies that the payload matches the header.</summary>
public sealed class EntryConverter : FormConverter<Entry>
{
    /// <inheritdoc/>
    protected override Literal ToLiteral(Entry value, FieldNames names) => Literal.Map.Of(
        (names[nameof(Entry.Header)], HeaderConverter.Write(value.Header, names)), (names[nameof(Entry.Payload)], value.Payload));

    /// <inheritdoc/>
    protected override Entry FromLiteral(Literal literal, FieldNames names)
    {
        var map = FieldNames.As<Literal.Map>(literal, "an object");
        var header = HeaderConverter.Read(names.Get<Literal.Map>(map, nameof(Entry.Header)), names);
        return Entry.TryMake(header, names.Get<Literal>(map, nameof(Entry.Payload)), out var entry, out var why) ? entry : throw new JsonException(why.Detail);
    }
}
