using System.Text.Json.Serialization.Metadata;

namespace Hhs.Actors.Collections;

/// <summary>The properties that items hold, for readers that have no type: typed tables note them.</summary>
internal sealed partial class ItemSerializer<T>
{
    /// <summary>The properties that are written.</summary>
    public IEnumerable<JsonPropertyInfo> StoredProperties =>
        _type.Properties.Where(property => property is { Get: not null, IsExtensionData: false } && !_derived.Contains(property.Name));

    /// <summary>The names that a property had before.</summary>
    public IReadOnlyList<string> FormerNamesOf(string property) => _formerNames.GetValueOrDefault(property, []);
}
