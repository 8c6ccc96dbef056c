using System.Text.Json.Serialization.Metadata;

namespace Hhs.Actors.Collections;

/// <summary>The properties that items hold, for readers that have no type: typed tables note them.</summary>
internal sealed partial class ItemSerializer<T>
{
    /// <summary>The properties that are stored, which excludes computed properties and the version.</summary>
    public IEnumerable<JsonPropertyInfo> StoredProperties =>
        _type.Properties.Where(property => property is { Get: not null, IsExtensionData: false } && !_derived.Contains(property.Name));

    /// <summary>Returns the former names of a property, the latest first.</summary>
    public IReadOnlyList<string> FormerNamesOf(string property) => _formerNames.GetValueOrDefault(property, []);
}
