using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Json;
using Hhs.Model.Types.Log;

namespace Hhs.Actors.Collections;

internal sealed partial class ItemSerializer<T>
{
    private readonly VersionProperty? _version;

    /// <summary>The JSON name of the <see cref="VersionAttribute"/> property, or null if the type has none.</summary>
    public string? VersionName => _version?.Name;

    /// <summary>Returns the version in an item's version property, or null if there is none.</summary>
    public string? VersionOf(T value) => _version?.In(value ?? throw new ArgumentNullException(nameof(value)));

    /// <summary>Wraps a query so that its items come with their versions, if the type has a version property.</summary>
    public IObjectQuery Versioned(IObjectQuery query) => _version is null ? query : new FormMessages.WithVersions(query);

    /// <summary>Wraps a delta so that its items come with their versions, if the type has a version property.</summary>
    public IObjectDelta Versioned(IObjectDelta delta) => _version is null ? delta : new FormMessages.ChangesWithVersions(delta);

    /// <summary>Returns a log item with its version property filled. The version is the hash of the entry that appended the item.</summary>
    public Literal Versioned(LogRecord record) => _version is not null && record.Value is Literal.Map item && !item.Equals(ItemJson.Null)
        ? item.With(_version.Name, ItemVersions.TextOf(record.Entry))
        : record.Value;

    /// <summary>Returns this serializer if the type suits a list in a space. Such a list cannot provide versions for its items.</summary>
    /// <exception cref="HhsException">The type has a version property.</exception>
    public ItemSerializer<T> ForListOfSpace() => _version is null ? this : throw _version.Refused("a list of a space cannot fill: take a map");

    /// <summary>Returns the property values that the type gives to an empty stored item. The map is empty if the type cannot read such an item.</summary>
    public Literal.Map Defaults()
    {
        try
        {
            return ToLiteral(Read(Literal.Map.Empty)) as Literal.Map ?? Literal.Map.Empty;
        }
        // A computed property can throw any exception.
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return Literal.Map.Empty;
        }
    }

    /// <summary>Returns the names under which a property may be stored, the current name first.</summary>
    public IEnumerable<string> NamesOf(string property) => [property, .. _formerNames.GetValueOrDefault(property, [])];

    private ReadOnlySpan<byte> WithVersion(ReadOnlySpan<byte> item, string? version) =>
        _version is null || JsonMembers.IsNull(item) ? item : _version.Into(item, version);
}
