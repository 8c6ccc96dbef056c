using Hhs.Actors.Objects;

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

    private ReadOnlySpan<byte> WithVersion(ReadOnlySpan<byte> item, string? version) => _version is null ? item : _version.Into(item, version);
}
