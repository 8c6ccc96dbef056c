using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Json;
using Hhs.Model.Types.Log;

namespace Hhs.Actors.Collections;

internal sealed partial class ItemSerializer<T>
{
    private readonly VersionProperty? _version;

    /// <summary>The JSON name of the <see cref="VersionAttribute"/> property; null if the type has none.</summary>
    public string? VersionName => _version?.Name;

    /// <summary>The version that a value has; null for none.</summary>
    public string? VersionOf(T value) => _version?.In(value ?? throw new ArgumentNullException(nameof(value)));

    /// <summary>A question for items that also answers their versions, if the type has room for one.</summary>
    public IObjectQuery Versioned(IObjectQuery query) => _version is null ? query : new FormMessages.WithVersions(query);

    /// <summary>The same for a delta.</summary>
    public IObjectDelta Versioned(IObjectDelta delta) => _version is null ? delta : new FormMessages.ChangesWithVersions(delta);

    /// <summary>An item of a log with its version, which is the entry that has appended it.</summary>
    public Literal Versioned(LogRecord record) => _version is not null && record.Value is Literal.Map item && !item.Equals(ItemJson.Null)
        ? item.With(_version.Name, ItemVersions.TextOf(record.Entry))
        : record.Value;

    /// <summary>This one, if the type suits a list of a space, which does not tell the entries of its items.</summary>
    /// <exception cref="HhsException">The type has a version.</exception>
    public ItemSerializer<T> ForListOfSpace() => _version is null ? this : throw _version.Refused("a list of a space cannot fill: take a map");

    /// <summary>The properties of an item that has none stored; none where the type cannot read that.</summary>
    public Literal.Map Defaults()
    {
        try
        {
            return ToLiteral(Read(Literal.Map.Empty)) as Literal.Map ?? Literal.Map.Empty;
        }
        // A property that the type works out from the others can fail in any way.
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return Literal.Map.Empty;
        }
    }

    /// <summary>The names that items have a property under, the present one first.</summary>
    public IEnumerable<string> NamesOf(string property) => [property, .. _formerNames.GetValueOrDefault(property, [])];

    private ReadOnlySpan<byte> WithVersion(ReadOnlySpan<byte> item, string? version) =>
        _version is null || JsonMembers.IsNull(item) ? item : _version.Into(item, version);
}
