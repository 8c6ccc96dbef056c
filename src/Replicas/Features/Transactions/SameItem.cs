using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Spaces;

/// <summary>The condition that an item of a map is as in a form, in all its properties.</summary>
/// <remarks>
/// An earlier version of the app may have stored the item without a property, or under another name. As for <see cref="EqualValues"/>, the writer
/// puts the fields into the condition as the space has them, where they mean the wanted value.
/// </remarks>
internal static class SameItem
{
    /// <summary>One property of the form.</summary>
    /// <param name="names">Its name, then those that it had before.</param>
    /// <param name="value">Its value.</param>
    /// <param name="pattern">See <see cref="EqualValues"/>.</param>
    /// <param name="isDefault">Whether an item that lacks the property is read with this value.</param>
    public static Literal Property(IEnumerable<string> names, Literal value, Literal? pattern, bool isDefault) => Literal.Map.Of(
        ("names", new Literal.Array([.. names.Select(name => (Literal)name)])), ("value", value), ("pattern", pattern ?? value), ("isDefault", isDefault));

    /// <summary>The condition.</summary>
    /// <param name="map">The map.</param>
    /// <param name="key">The item's key.</param>
    /// <param name="itself">True for an item with properties, the value for one without.</param>
    /// <param name="properties">See <see cref="Property"/>.</param>
    /// <param name="isWhole">Whether the item has no other properties, as a dictionary.</param>
    public static Requirement Of(RecordMember map, string key, Literal itself, IReadOnlyList<Literal> properties, bool isWhole)
    {
        var values = properties.Cast<Literal.Map>().Select(each => KeyValuePair.Create(ItemLayout.Field(key, NamesOf(each)[0]), each["value"]!));
        var plain = Condition(map, [new(ItemLayout.Field(key, ""), itself), .. values], []);
        var item = Literal.Map.Of(
            ("member", map.Id.ToString()), ("key", key), ("itself", itself), ("properties", new Literal.Array([.. properties])), ("isWhole", isWhole));
        return plain with { ByValue = new(Literal.Map.Of(("condition", plain.Literal), ("item", item))) };
    }

    /// <summary>The condition for an entry.</summary>
    /// <param name="item">The note that <see cref="Of"/> has made.</param>
    /// <param name="now">The space.</param>
    /// <returns>Null if the space has no such map.</returns>
    public static Literal? Spelled(Literal.Map item, Settlement now)
    {
        var map = new RecordMember(ContentHash.Parse(item.Text("member")!), "");
        if (now.Member(map.Id) is not RecordState stored) return null;
        string key = item.Text("key")!, own = ItemLayout.Field(key, "");
        var equal = new Dictionary<string, Literal>(StringComparer.Ordinal) { [own] = stored.Value(own) as Literal.Map ?? item["itself"]! };
        var absent = new List<string>();
        var values = ValuesOf(stored, key);
        var others = values.Keys.ToHashSet(StringComparer.Ordinal);
        bool isWhole = item["isWhole"]!.Equals(Literal.Boolean.True);
        foreach (var property in ((Literal.Array)item["properties"]!).Items.ToArray().Cast<Literal.Map>())
        {
            string[] names = NamesOf(property);
            string? name = names.SelectMany(SpellingsOf).FirstOrDefault();
            var (field, value) = (own + (name ?? names[0]), name is null ? null : values[name]);
            bool isSame = value is null || value.Equals(ItemLayout.Absent)
                ? property["isDefault"]!.Equals(Literal.Boolean.True)
                : EqualValues.Are(property["value"]!, property["pattern"], value);
            if (name is not null) others.Remove(name);
            if (!isSame) equal[field] = property["value"]!;
            else if (stored.Value(field) is { } written) equal[field] = written;
            // Another app would write a property that has no field yet.
            if (isSame && stored.Value(own + names[0]) is null) absent.Add(own + names[0]);
        }
        if (isWhole) foreach (string other in others) equal[own + other] = ItemLayout.Absent;
        return Condition(map, equal, absent).Literal;

        IEnumerable<string> SpellingsOf(string name) =>
            values.ContainsKey(name) ? [name] : values.Keys.Where(other => !isWhole && other.Equals(name, StringComparison.OrdinalIgnoreCase));
    }

    // The properties as the item was added, then those that have fields.
    private static Dictionary<string, Literal> ValuesOf(RecordState stored, string key)
    {
        var added = stored.Value(ItemLayout.Field(key, "")) as Literal.Map ?? Literal.Map.Empty;
        var values = added.Entries.ToArray().ToDictionary(StringComparer.Ordinal);
        foreach (string field in stored.Fields())
            if (ItemLayout.Of(field) is (var of, { Length: > 0 } property) && of == key && stored.Value(field) is { } value) values[property] = value;
        return values;
    }

    private static Requirement Condition(RecordMember map, IEnumerable<KeyValuePair<string, Literal>> equal, IEnumerable<string> absent) => Requirement.AllOf(
    [
        .. equal.Chunk(RecordPayloads.FieldsMax).Select(fields => map.Condition("equals", Literal.Map.FromPairs(fields))),
        .. absent.Select(field => map.IsAbsent(field)),
    ]);

    private static string[] NamesOf(Literal.Map property) =>
        [.. ((Literal.Array)property["names"]!).Items.ToArray().Cast<Literal.String>().Select(name => name.Value)];
}
