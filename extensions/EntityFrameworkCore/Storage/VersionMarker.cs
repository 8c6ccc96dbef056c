using System.Globalization;
using System.Text.Json.Nodes;

namespace Hhs.EntityFrameworkCore;

/// <summary>The item in which a map has the <see cref="HhsScope.Version"/> of its last publication. Its key belongs to no table.</summary>
internal static class VersionMarker
{
    public static JsonObject Create(long version) => new() { [Property] = version };

    /// <summary>Returns the version in a marker, or 0 if the map has none.</summary>
    public static long VersionOf(JsonObject? marker) =>
        long.TryParse(marker?[Property]?.ToString(), CultureInfo.InvariantCulture, out long version) ? version : 0;

    public const string Key = "#version";
    private const string Property = "version";
}
