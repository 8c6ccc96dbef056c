using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Converts the items of a map between their stored form and the JSON of a page.</summary>
/// <remarks>The argument <c>versionIn</c> names a property for the version of each item. That property is added to results, and is never stored.</remarks>
internal sealed class PageItems(CallArguments call)
{
    /// <summary>The name of the property that carries an item's version; null if the map was opened without versions.</summary>
    public string? VersionProperty { get; } = call.TextOrNull("versionIn");

    /// <summary>True if the map belongs to a group.</summary>
    public bool HasRules => call.Has("groupMap");

    /// <summary>The table in the argument <c>table</c>; null if the call is about the whole map.</summary>
    public MapTable? Table => call.TextOrNull("table") is { } name ? ParseTable(name) : null;

    /// <summary>Returns the argument <c>key</c> of a write. Throws if it is not a key of the call's table.</summary>
    public string ParseKey()
    {
        string key = call.Text("key");
        Table?.Require(key);
        return key;
    }

    /// <summary>Returns the argument <c>item</c> in its stored form, without its version.</summary>
    public StoredItem ParseItem(string key)
    {
        if (StoredItem.ValidateKey(key) is { } error) throw CallArguments.InvalidArgument("key", error);
        return ParseItem(key, call.Value("item"));
    }

    /// <summary>Returns an item in its stored form, without its version. The key must be valid.</summary>
    public StoredItem ParseItem(string key, Literal json)
    {
        if (json is not Literal.Map item) return new(key, json, Literal.Map.Empty);
        foreach (var (name, value) in item.Entries)
        {
            CheckName("item", name);
            if (value.Equals(ItemJson.Absent))
                throw CallArguments.InvalidArgument("item",
                    $"has in '{Reject.Excerpt(name)}' an object with only the property 'absent', which is reserved for missing values");
        }
        bool hasVersion = VersionProperty is not null && item.Has(VersionProperty);
        return new(key, true, hasVersion ? Literal.Map.FromPairs([.. item.Entries.ToArray().Where(property => property.Key != VersionProperty)]) : item);
    }

    /// <summary>Returns the version in the argument <c>item</c>; null if the item has no version.</summary>
    public string? ParseVersion() =>
        VersionProperty is not null && call.Value("item") is Literal.Map item ? new CallArguments(call.Peer, item).TextOrNull(VersionProperty) : null;

    /// <summary>Wraps a query so that its items include their versions, if the page has asked for versions.</summary>
    public IObjectQuery WithVersions(IObjectQuery query) => VersionProperty is null || HasRules ? query : new FormMessages.WithVersions(query);

    /// <summary>
    /// Wraps a delta (a query for the changes between two versions), so that each changed item includes its version.
    /// Returns the delta unchanged if the web page has not asked for versions.
    /// </summary>
    public IObjectDelta WithVersions(IObjectDelta delta) => VersionProperty is null || HasRules ? delta : new FormMessages.ChangesWithVersions(delta);

    /// <summary>Converts items into a JSON array of <c>{ item, key }</c>. A removed item becomes <c>{ key, removed: true }</c>.</summary>
    /// <remarks>The stored JSON is copied where possible, because parsing it would take most of the time.</remarks>
    public Literal ToJson(IReadOnlyList<StoredItem> items)
    {
        var json = new JsonBuffer();
        json.Add((byte)'[');
        foreach (var item in items)
        {
            if (json.Length > 1) json.Add((byte)',');
            bool exists = item.Itself is not null, isAsStored = VersionProperty is null && item.Itself is Literal.Boolean { Value: true };
            if (exists) json.Add("""{"item":"""u8);
            if (exists) json.Add(isAsStored ? item.Text : JsonText.Write(ToJson(item)));
            json.Add(exists ? ""","key":"""u8 : """{"key":"""u8);
            JsonText.WriteString(item.Key, json);
            json.Add(exists ? "}"u8 : ""","removed":true}"""u8);
        }
        json.Add((byte)']');
        return new Literal.Array(json);
    }

    /// <summary>Converts one item into JSON. A missing item becomes JSON null.</summary>
    public Literal ToJson(StoredItem? item)
    {
        if (item?.Itself is not Literal.Boolean { Value: true }) return CallResults.OrNull(item?.Itself);
        var properties = item.Properties;
        if (VersionProperty is null || properties.Equals(ItemJson.Null)) return properties;
        return properties.With(VersionProperty, HasRules ? GroupForms.VersionOf(item.Key, properties.Without(VersionProperty)) : item.Version!);
    }

    /// <summary>Throws if a property name is empty or contains a slash.</summary>
    public static void CheckName(string argument, string name)
    {
        if (name.Length == 0 || name.Contains('/', StringComparison.Ordinal))
            throw CallArguments.InvalidArgument(argument, $"has a property '{Reject.Excerpt(name)}': a name is not empty, and has no '/'");
    }

    private static MapTable ParseTable(string name) => MapTable.WhyInvalid(name) is { } error ? throw HhsException.Invalid(error) : new(name);
}
