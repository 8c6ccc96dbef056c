using Hhs.Actors.Spaces;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>Builds the transaction condition that a map item is unchanged: all its properties still have the values that an edit form loaded.</summary>
/// <remarks>
/// An earlier version of the app may have stored the item without a property, or with the property under another name.
/// Such an item must still count as unchanged. So the writer first checks whether the stored item is equivalent to the expected item.
/// If so, the condition requires the fields exactly as they are stored. <see cref="EqualValues"/> works the same way.
/// </remarks>
internal static class UnchangedItemCondition
{
    /// <summary>Describes the value that one property of a map item must have for the item to count as unchanged.</summary>
    /// <param name="names">The property's current name, followed by its former names.</param>
    /// <param name="value">The expected value.</param>
    /// <param name="pattern">Marks the decimals and times in the value, which are compared by value. See <see cref="EqualValues"/>.</param>
    /// <param name="isDefault">True if the expected value is the property's default, so that an item without the property also matches.</param>
    public static Literal Property(IEnumerable<string> names, Literal value, Literal? pattern, bool isDefault) => Literal.Map.Of(
        ("names", new Literal.Array([.. names.Select(name => (Literal)name)])), ("value", value), ("pattern", pattern ?? value), ("isDefault", isDefault));

    /// <summary>Returns the transaction condition that a map item still has the given property values.</summary>
    /// <param name="map">The record that stores the map.</param>
    /// <param name="key">The item's key.</param>
    /// <param name="itself">The expected value if the item is a single value, such as a string. Pass true for an item with properties.</param>
    /// <param name="properties">The expected properties, each created by <see cref="Property"/>.</param>
    /// <param name="isDictionary">Whether the item must have no other properties, as for a dictionary.</param>
    public static Requirement Of(RecordMember map, string key, Literal itself, IReadOnlyList<Literal> properties, bool isDictionary)
    {
        var values = properties.Cast<Literal.Map>().Select(each => KeyValuePair.Create(ItemLayout.Field(key, NamesOf(each)[0]), each["value"]!));
        var plain = Condition(map, [new(ItemLayout.Field(key, ""), itself), .. values], []);
        var item = Literal.Map.Of(
            ("member", map.Id.ToString()), ("key", key), ("itself", itself), ("properties", new Literal.Array([.. properties])), ("isWhole", isDictionary));
        return plain with { ByValue = new(Literal.Map.Of(("condition", plain.Literal), ("item", item))) };
    }

    /// <summary>Returns the condition to write into an entry, using the field names and values that the space stores.</summary>
    /// <param name="item">The annotation that <see cref="Of"/> created.</param>
    /// <param name="state">The current state of the space.</param>
    /// <returns>Null if the space has no such map.</returns>
    public static Literal? WithStoredValues(Literal.Map item, Settlement state)
    {
        var map = new RecordMember(ContentHash.Parse(item.Text("member")!), "");
        if (state.Member(map.Id) is ItemMap items) return InGroupMap(map, item, items);
        if (state.Member(map.Id) is not RecordState stored) return null;
        string key = item.Text("key")!, itemField = ItemLayout.Field(key, "");
        var equal = new Dictionary<string, Literal>(StringComparer.Ordinal) { [itemField] = stored.Value(itemField) as Literal.Map ?? item["itself"]! };
        var absent = new List<string>();
        var values = ValuesOf(stored, key);
        var others = values.Keys.ToHashSet(StringComparer.Ordinal);
        bool isDictionary = item["isWhole"]!.Equals(Literal.Boolean.True);
        foreach (var property in ((Literal.Array)item["properties"]!).Items.ToArray().Cast<Literal.Map>())
        {
            string[] names = NamesOf(property);
            string? name = names.SelectMany(SpellingsOf).FirstOrDefault();
            var (field, value) = (itemField + (name ?? names[0]), name is null ? null : values[name]);
            bool isSame = value is null || value.Equals(ItemLayout.Absent)
                ? property["isDefault"]!.Equals(Literal.Boolean.True)
                : EqualValues.AreEqual(property["value"]!, property["pattern"], value);
            if (name is not null) others.Remove(name);
            if (!isSame) equal[field] = property["value"]!;
            else if (stored.Value(field) is { } written) equal[field] = written;
            // Writing a property creates a separate record field for it. If that field does not exist yet, require it to stay absent.
            // A concurrent write of the property then makes the condition fail.
            if (isSame && stored.Value(itemField + names[0]) is null) absent.Add(itemField + names[0]);
        }
        if (isDictionary) foreach (string other in others) equal[itemField + other] = ItemLayout.Absent;
        return Condition(map, equal, absent).Literal;

        IEnumerable<string> SpellingsOf(string name) =>
            values.ContainsKey(name) ? [name] : values.Keys.Where(other => !isDictionary && other.Equals(name, StringComparison.OrdinalIgnoreCase));
    }

    // In a group, a property has one spelling, and a missing property equals null.
    private static Literal InGroupMap(RecordMember map, Literal.Map item, ItemMap items)
    {
        string key = item.Text("key")!;
        var stored = items[key] ?? Literal.Map.Empty;
        var equal = new Dictionary<string, Literal>(StringComparer.Ordinal) { [ItemLayout.Field(key, "")] = true };
        if (item["isWhole"]!.Equals(Literal.Boolean.True))
            foreach (var (name, _) in stored.Entries) equal[ItemLayout.Field(key, name)] = ItemMap.Null;
        foreach (var property in ((Literal.Array)item["properties"]!).Items.ToArray().Cast<Literal.Map>())
        {
            string name = NamesOf(property)[0];
            var wanted = property["value"]!.Equals(ItemLayout.Absent) ? ItemMap.Null : property["value"]!;
            bool isSame = stored[name] is { } value
                ? EqualValues.AreEqual(wanted, property["pattern"], value)
                : property["isDefault"]!.Equals(Literal.Boolean.True);
            equal[ItemLayout.Field(key, name)] = isSame ? stored[name] ?? ItemMap.Null : wanted;
        }
        return Condition(map, equal, []).Literal;
    }

    // Returns the current properties of a map item. The item's main field holds the properties as first added.
    // A property that was written later has a separate field, which takes precedence.
    private static Dictionary<string, Literal> ValuesOf(RecordState stored, string key)
    {
        var added = stored.Value(ItemLayout.Field(key, "")) as Literal.Map ?? Literal.Map.Empty;
        var values = added.Entries.ToArray().ToDictionary(StringComparer.Ordinal);
        foreach (string property in stored.PropertiesOf(key)) values[property] = stored.Value(ItemLayout.Field(key, property))!;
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
