using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Replicas;

namespace Hhs.EntityFrameworkCore;

/// <summary>The item in which a map has the <see cref="HhsScope.Version"/> of its last publication, and the names of the tables.</summary>
internal static class VersionMarker
{
    public static JsonObject Create(long version) => new() { [Property] = version };

    /// <summary>Returns the version in a marker, or 0 if the map has none.</summary>
    public static long VersionOf(JsonObject? marker) =>
        long.TryParse(marker?[Property]?.ToString(), CultureInfo.InvariantCulture, out long version) ? version : 0;

    /// <summary>Raises a map's marker to a version, and gives it the names of the family's tables. It writes only the property that differs.</summary>
    /// <param name="family">The family.</param>
    /// <param name="scope">The map's scope.</param>
    /// <param name="shown">The marker as it was last read or written, or null if the map had none.</param>
    /// <param name="version">A version that the tables have committed.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <returns>The marker with that version.</returns>
    public static async Task<JsonObject> WriteAsync(RowFamily family, string scope, JsonObject? shown, long version, CancellationToken cancel)
    {
        string? tables = ServerTables.ListOf(family.Tables.Select(table => table.Name));
        var marker = Create(version, tables);
        if (shown is null) await family.Maps[scope].PutAsync(Key, marker, cancel).ConfigureAwait(false);
        else if (VersionOf(shown) != version || shown[ServerTables.Property]?.ToString() != tables)
            await family.Maps[scope].UpdateAsync(Key, now => Create(Math.Max(VersionOf(now), version), tables), cancel).ConfigureAwait(false);
        return marker;
    }

    private static JsonObject Create(long version, string? tables) =>
        tables is null ? Create(version) : new() { [Property] = version, [ServerTables.Property] = tables };

    public const string Key = ServerTables.Key;
    private const string Property = "version";
}
