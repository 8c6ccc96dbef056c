using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Peer.Calls;

/// <summary>Items of a map as a call has them. The property that <c>versionIn</c> names has the version of each: it is told, and never stored.</summary>
internal sealed class PageItems(Call call)
{
    /// <summary>Name of that property; null for a map that was opened without one.</summary>
    public string? VersionIn { get; } = call.TextOrNothing("versionIn");

    /// <summary>The argument <c>item</c>, without its version.</summary>
    public StoredItem Given(string key)
    {
        if (StoredItem.WhyNoKey(key) is { } why) throw Call.Wrong("key", why);
        if (call.Value("item") is not Literal.Map item) return new(key, call.Value("item"), Literal.Map.Empty);
        foreach (var (name, value) in item.Entries)
        {
            CheckName("item", name);
            if (value.Equals(ItemJson.Absent))
                throw Call.Wrong("item", $"has in '{Reject.Excerpt(name)}' an object with nothing but 'absent' in it, which stands for what is not there");
        }
        bool hasVersion = VersionIn is not null && item.Has(VersionIn);
        return new(key, true, hasVersion ? Literal.Map.FromPairs([.. item.Entries.ToArray().Where(property => property.Key != VersionIn)]) : item);
    }

    /// <summary>The version in the argument <c>item</c>; null if it has none.</summary>
    public string? GivenVersion() =>
        VersionIn is not null && call.Value("item") is Literal.Map item ? new Call(call.Peer, item).TextOrNothing(VersionIn) : null;

    /// <summary>The same query, whose items have versions if the page wants them.</summary>
    public IObjectQuery Versioned(IObjectQuery query) => VersionIn is null ? query : new FormMessages.WithVersions(query);

    /// <summary>The same for changes.</summary>
    public IObjectDelta Versioned(IObjectDelta delta) => VersionIn is null ? delta : new FormMessages.ChangesWithVersions(delta);

    /// <summary>Items with their keys; without <c>item</c> where one is gone. Their JSON is copied: to parse it would take most of the time.</summary>
    public Literal Tell(IReadOnlyList<StoredItem> items)
    {
        var json = new JsonBuffer();
        json.Add((byte)'[');
        foreach (var item in items)
        {
            if (json.Length > 1) json.Add((byte)',');
            bool isThere = item.Itself is not null, isAsStored = VersionIn is null && item.Itself is Literal.Boolean { Value: true };
            if (isThere) json.Add("""{"item":"""u8);
            if (isThere) json.Add(isAsStored ? item.Text : JsonText.Write(Tell(item)));
            json.Add(isThere ? ""","key":"""u8 : """{"key":"""u8);
            JsonText.WriteString(item.Key, json);
            json.Add(isThere ? "}"u8 : ""","removed":true}"""u8);
        }
        json.Add((byte)']');
        return new Literal.Array(json);
    }

    /// <summary>One item, or null.</summary>
    public Literal Tell(StoredItem? item)
    {
        if (item?.Itself is not Literal.Boolean { Value: true }) return Told.OrNothing(item?.Itself);
        var properties = item.Properties;
        return VersionIn is null || properties.Equals(ItemJson.Null) ? properties : properties.With(VersionIn, item.Version!);
    }

    /// <summary>Refuses what cannot be the name of a property.</summary>
    public static void CheckName(string argument, string name)
    {
        if (name.Length == 0 || name.Contains('/', StringComparison.Ordinal))
            throw Call.Wrong(argument, $"has a property '{Reject.Excerpt(name)}': a name is not empty, and has no '/'");
    }
}
