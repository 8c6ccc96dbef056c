using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Keeps an old offline edit from hitting another row, when restored tables give out an id for the second time.</summary>
/// <remarks>
/// An id that a map got after the backup gets a new key in <see cref="HhsKey"/>, even if no row has it yet. Edits of the former key are then refused.
/// But an old row can also enter a map, and must keep its key. A row counts as old if the tables have it as the map got it,
/// or if the map had a higher id before the backup.
/// </remarks>
internal static class ReusedIds
{
    /// <summary>Returns a scope's <see cref="HhsScope.HighestIds"/> after changes that the tables have.</summary>
    public static string? RaiseHighest(RowFamily family, string? stored, IEnumerable<Change<JsonObject>> changes)
    {
        var highest = Parse(stored);
        foreach (var (table, id, _) in AddedRows(family, changes))
        {
            if (HasCounter(table) && !IsCoveredBy(highest, table, id)) highest[table.Name] = decimal.Parse(id, CultureInfo.InvariantCulture);
        }
        return highest.Count == 0 ? null : highest.ToJsonString();
    }

    /// <summary>Gives new keys to the rows that came after the backup. Call it in a transaction, with changes that the tables have lost.</summary>
    public static async Task RetireKeysAsync(RowFamily family, DbContext db, HhsScope scope, IEnumerable<Change<JsonObject>> changes, CancellationToken cancel)
    {
        var highest = Parse(scope.HighestIds);
        var byTable = AddedRows(family, changes).ToLookup(row => row.Table);
        // Parents come first, so that a child of a reused id differs even if its own values are the same.
        foreach (var (table, id, item) in family.Tables.SelectMany(table => byTable[table]))
        {
            if (await family.Keys.KeyOfAsync(db, table, id, cancel).ConfigureAwait(false) != ItemKeys.Of(table, id)) continue;
            var stored = await ReadItemAsync(family, db, table, id, cancel).ConfigureAwait(false);
            if (stored is not null && (IsCoveredBy(highest, table, id) || RowItems.AreSame(stored, item))) continue;
            await family.Keys.MapAsync(db, table, id, ItemKeys.New(table), cancel).ConfigureAwait(false);
            await db.SaveChangesAsync(cancel).ConfigureAwait(false);
            db.ChangeTracker.Clear();
        }
    }

    // Neither a random Guid nor a device's key is ever reused.
    private static IEnumerable<(RowTable Table, string Id, JsonObject Item)> AddedRows(RowFamily family, IEnumerable<Change<JsonObject>> changes)
    {
        foreach (var change in changes)
        {
            if (change is not { IsAdded: true, WriteId: null, After: { } item } || family.TableOf(change.Key) is not { } table) continue;
            if (!table.CanIdReturn) continue;
            string? id = ItemKeys.IsHashed(table, change.Key) ? item[RowTable.IdName]?.ToString() : ItemKeys.IdIn(table, change.Key);
            if (id is not null) yield return (table, id, item);
        }
    }

    // Returns null if no scope has the row.
    private static async Task<JsonObject?> ReadItemAsync(RowFamily family, DbContext db, RowTable table, string id, CancellationToken cancel)
    {
        if (await ReturnedRows.ReadAsync(db, table, id, cancel).ConfigureAwait(false) is not { } row) return null;
        return (await RowItems.CreateAsync(family.Keys, db, [row], cancel).ConfigureAwait(false))[0].Value;
    }

    private static bool IsCoveredBy(JsonObject highest, RowTable table, string id) =>
        HasCounter(table) && decimal.Parse(id, CultureInfo.InvariantCulture) <= (decimal?)highest[table.Name];

    private static bool HasCounter(RowTable table) => table.Ids.IsNumber && !table.HasParentsId;

    private static JsonObject Parse(string? highestIds) => highestIds is null ? [] : JsonNode.Parse(highestIds)!.AsObject();
}
