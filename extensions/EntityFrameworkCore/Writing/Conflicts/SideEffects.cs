using System.Text.Json.Nodes;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Hhs.EntityFrameworkCore;

/// <summary>Finds the editable values that a batch changes beside the written ones, by a setter, a rule, a trigger or a cascade.</summary>
/// <remarks>
/// <para>The user's offline device still shows the former values. So her next edits have seen those, which must not count as a conflict.</para>
/// <para>
/// It watches the batch's rows, their parents, the children that a deletion unlinks, and the entities that the app's code saves.
/// A column with a merge function is left out, because that function keeps both changes.
/// </para>
/// </remarks>
internal sealed class SideEffects(DeviceWrite write, DbContext db)
{
    private readonly Dictionary<(RowTable Table, string Id), WatchedRow> _rows = [];
    private readonly List<RowTable> _tables = [.. write.Family.Tables.Where(table => ColumnsOf(table).Any())];
    private int _othersLeft = OtherRowsMax;

    /// <summary>Notes the values of a row that the batch is about to edit.</summary>
    public async Task WatchAsync(RowTable table, EntityEntry row)
    {
        // Devices have null for a member that a JSON document lacks, whatever the entity has.
        if (ColumnsOf(table).Any(column => column.Property.DeclaringType.IsMappedToJson())) await WatchAsync([EntityKey.Of(row)]).ConfigureAwait(false);
        var watched = RowOf(table, table.IdOf(row));
        foreach (var column in ColumnsOf(table)) watched.Former.TryAdd(column, column.ValueIn(row));
        watched.IsWhole = true;
    }

    /// <summary>Notes the values that the device shows after its own write.</summary>
    public void NoteShown(RowTable table, string id, IEnumerable<KeyValuePair<RowColumn, JsonNode?>> shown)
    {
        var watched = RowOf(table, id);
        foreach (var (column, value) in shown.Where(pair => IsWatched(pair.Key))) watched.Shown[column] = value;
        watched.IsWhole = true;
    }

    /// <summary>Notes the original values of an entity that the app's code has just changed.</summary>
    public void WatchModified(EntityEntry row)
    {
        // EF Core keeps no original values for such an entity.
        if (row.Metadata.GetChangeTrackingStrategy() == ChangeTrackingStrategy.ChangingAndChangedNotifications) return;
        foreach (var table in _tables.Where(table => row.Metadata.GetAllBaseTypesInclusive().Any(type => type.Name == table.EntityType.Name)))
        {
            string id = table.IdOf(row);
            if (!HasRoomFor(table, id)) return;
            foreach (var column in ColumnsOf(table).Where(column => column.Parts is [{ Objects.Count: 0 }]))
                RowOf(table, id).Former.TryAdd(column, RowCopy.SnapshotOf(column.Property, row.Property(column.Property.Name).OriginalValue));
        }
    }

    /// <summary>Reads the values of those rows that the scope has, before a trigger or a cascade can change them.</summary>
    public async Task WatchAsync(IEnumerable<EntityKey> rows)
    {
        var byType = rows.ToLookup(row => row.Type);
        foreach (var table in _tables.Where(table => byType.Contains(table.EntityType.GetRootType().Name)))
        {
            var ids = byType[table.EntityType.GetRootType().Name].Select(row => table.Ids.Join(row.Values)).Distinct();
            List<string> unread = [.. ids.Where(id => _rows.GetValueOrDefault((table, id)) is not { IsWhole: true } && HasRoomFor(table, id))];
            foreach (string id in unread) RowOf(table, id).IsWhole = true;
            foreach (var row in await ReadAsync(table, unread).ConfigureAwait(false))
            {
                foreach (var (column, value) in ValuesOf(row)) RowOf(table, row.Id).Former.TryAdd(column, value);
            }
        }
    }

    /// <summary>Gets the value that a column had before the batch.</summary>
    public bool TryGetFormer(RowTable table, string id, RowColumn column, out object? value)
    {
        value = null;
        return _rows.GetValueOrDefault((table, id))?.Former.TryGetValue(column, out value) == true;
    }

    /// <summary>Returns the entries from <see cref="OwnChanges.WordOf"/>, by the keys of their items.</summary>
    /// <param name="saved">The rows that were read after the batch's last change, with their keys. Other rows are read now.</param>
    public async Task<ILookup<string, string>> FindAsync(Dictionary<(RowTable Table, string Id), (string Key, RowData Row)> saved)
    {
        List<RowData> rows = [.. saved.Where(row => _rows.ContainsKey(row.Key)).Select(row => row.Value.Row)];
        foreach (var others in _rows.Keys.Where(row => !saved.ContainsKey(row)).GroupBy(row => row.Table, row => row.Id))
            rows.AddRange(await ReadAsync(others.Key, [.. others]).ConfigureAwait(false));

        List<(string Key, string Word)> words = [];
        foreach (var row in rows)
        {
            string? key = saved.TryGetValue((row.Table, row.Id), out var own) ? own.Key : null;
            foreach (var (column, value) in ValuesOf(row))
            {
                if (await ChangeOfAsync(_rows[(row.Table, row.Id)], column, value).ConfigureAwait(false) is not var (from, to)) continue;
                key ??= await write.Family.Keys.KeyOfAsync(db, row.Table, row.Id, write.Cancel).ConfigureAwait(false);
                words.Add((key, OwnChanges.WordOf(write, key, column, from, to)));
            }
        }
        return words.ToLookup(pair => pair.Key, pair => pair.Word);
    }

    // Returns null if the device shows the stored value.
    private async Task<(JsonNode? From, JsonNode? To)?> ChangeOfAsync(WatchedRow row, RowColumn column, object? stored)
    {
        var references = new References(write, db);
        if (!row.Shown.TryGetValue(column, out var from))
        {
            if (!row.Former.TryGetValue(column, out object? former) || column.Format.AreEqual(former, stored)) return null;
            from = await references.ToJsonAsync(column, former).ConfigureAwait(false);
        }
        var to = await references.ToJsonAsync(column, stored).ConfigureAwait(false);
        return from?.ToJsonString() == to?.ToJsonString() ? null : (from, to);
    }

    // A row that cannot be read must not stop the write of another one.
    private async Task<List<RowData>> ReadAsync(RowTable table, List<string> ids)
    {
        try
        {
            return await table.Queries.ReadManyAsync(db, write.Scope, ids, write.Cancel).ConfigureAwait(false);
        }
        catch (Exception error) when (RowLoader.IsAboutValue(error))
        {
            return [];
        }
    }

    private bool HasRoomFor(RowTable table, string id) => _rows.ContainsKey((table, id)) || _othersLeft-- > 0;

    private WatchedRow RowOf(RowTable table, string id) => _rows.TryGetValue((table, id), out var row) ? row : _rows[(table, id)] = new();

    private static bool IsWatched(RowColumn column) => column is { CanEdit: true, Merge: null };

    private static IEnumerable<RowColumn> ColumnsOf(RowTable table) => table.Columns.Where(IsWatched);

    private static IEnumerable<(RowColumn Column, object? Value)> ValuesOf(RowData row) =>
        row.Table.Columns.Zip(row.Values).Where(pair => IsWatched(pair.First));

    private sealed class WatchedRow
    {
        /// <summary>The values from before the batch.</summary>
        public Dictionary<RowColumn, object?> Former { get; } = [];

        /// <summary>The values that the device has written.</summary>
        public Dictionary<RowColumn, JsonNode?> Shown { get; } = [];

        /// <summary>True if no query could add a former value.</summary>
        public bool IsWhole { get; set; }
    }

    /// <summary>The most rows that are watched beside those of the batch. It bounds the size of a receipt.</summary>
    public const int OtherRowsMax = 1000;
}
