using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>The rows and files that a batch of several rows may use, by the scope as it is before the first row is saved.</summary>
/// <remarks>While a batch is saved, its scope can have rows that it has neither before nor after. So a step must ask this class, and not the tables.</remarks>
internal sealed class Lookahead(IReadOnlyList<DeviceWrite> writes, BatchContext context)
{
    private readonly DbContext _db = context.Db;
    private readonly OrderedDictionary<string, PlannedRow> _rows = [];
    private readonly Dictionary<string, Change<JsonObject>> _changes = writes.ToDictionary(row => row.Change.Key, row => row.Change);
    // The id is null if the user may not refer to the row.
    private readonly Dictionary<string, string?> _referable = [];
    private readonly Dictionary<RowTable, HashSet<string>> _idsInScope = [];
    private readonly HashSet<(string Type, string Id)> _saved = [], _added = [];

    public IReadOnlyList<PlannedRow> Rows => _rows.Values;

    /// <summary>The ids of the files in the scope's rows. They are read only if the batch writes a file.</summary>
    public HashSet<string>? Files { get; private set; }

    public PlannedRow this[string key] => _rows[key];

    /// <summary>Returns the id of a row that the scope had, or that the batch has added by now. Returns null for any other key.</summary>
    public string? ReferableIdOf(string key) => _referable.GetValueOrDefault(key);

    /// <summary>Returns true if a part that two references share may lead to a row, because the scope had it, or the batch has added it.</summary>
    public bool IsReferable(RowTable table, string id) => _idsInScope.GetValueOrDefault(table)?.Contains(id) == true;

    /// <summary>Returns true if a new row of the batch has an id. A former row with that id is gone then.</summary>
    public bool HasAdded(RowTable table, string id) => _added.Contains(NameOf(table, id));

    /// <summary>Returns a row, unless it is new, and its former and new parents that exist by now.</summary>
    public IEnumerable<EntityKey> RelatedTo(string key)
    {
        var row = _rows[key];
        var values = new Dictionary<string, object?>(row.Stored);
        foreach (var (name, value) in row.Written) values[name] = value;
        foreach (var (column, parent) in row.NewParents)
        {
            foreach (var (name, value) in column.Split(ReferableIdOf(parent) is { } id ? column.Target!.Ids.Parse(id) : null)) values[name] = value;
        }
        var parents = new[] { row.Stored, values }.SelectMany(each => EntityKey.ParentsOf(row.Table.EntityType, part => each.GetValueOrDefault(part.Name)));
        return row.Identity is { } own ? parents.Prepend(own.Key) : parents;
    }

    /// <summary>Notes an added or edited row. Returns false if it has the id of an earlier one, which a cascade must have deleted meanwhile.</summary>
    /// <remarks>The new row would otherwise hide that loss, and with it a cascade that has reached other rows by way of the lost one.</remarks>
    public bool TryNoteSaved(string key, RowTable table, string id)
    {
        bool isFirst = _saved.Add(NameOf(table, id));
        if (!_rows[key].IsAddition) return true;
        _added.Add(NameOf(table, id));
        _referable[key] = id;
        _idsInScope.GetValueOrDefault(table)?.Add(id);
        return isFirst;
    }

    /// <summary>Finds the scope's rows that the batch refers to, with a few queries for all. It only saves <see cref="ReadAsync"/> a query for each.</summary>
    public async Task ReadParentsAsync()
    {
        var (family, scope, cancel) = (writes[0].Family, writes[0].Scope, writes[0].Cancel);
        var named = from write in writes
                    let table = family.TableOf(write.Change.Key)
                    from written in write.Change.Written
                    where table?.FindColumn(written.Name)?.Target is not null
                    select References.KeyIn(written.Value);
        foreach (var keys in named.OfType<string>().Where(key => !_changes.ContainsKey(key)).GroupBy(family.TableOf))
        {
            if (keys.Key is not { } target) continue;
            var ids = await family.Keys.IdsOfAsync(_db, target, scope, keys, cancel).ConfigureAwait(false);
            var inScope = await target.Queries.IdsInScopeAsync(_db, scope, ids.Values, cancel).ConfigureAwait(false);
            foreach (var (key, id) in ids.Where(pair => inScope.Contains(pair.Value))) _referable[key] = id;
            await context.Effects.WatchAsync(inScope.Select(id => EntityKey.Of(target.EntityType, target.Ids.Split(id)!))).ConfigureAwait(false);
        }
    }

    /// <summary>Reads the facts about one row, or throws <see cref="WriteRefusedException"/> if the scope lacks a row that is edited or deleted.</summary>
    public async Task ReadAsync(DeviceWrite write, RowTable table)
    {
        var row = new PlannedRow(write, table);
        _rows.Add(write.Change.Key, row);
        if (!row.IsAddition) await ReadStoredAsync(row).ConfigureAwait(false);
        foreach (var written in write.Change.Written)
        {
            var column = written.Name == RowTable.IdName ? table.SettableId : table.FindColumn(written.Name);
            if (column is null) continue;
            if (column.Target is not null) await ReadReferenceAsync(row, column, written).ConfigureAwait(false);
            else await ReadValueAsync(row, column, written).ConfigureAwait(false);
            if (!column.FollowsReference) await ReadImpliedParentsAsync(row, column).ConfigureAwait(false);
        }
    }

    private static (string Type, string Id) NameOf(RowTable table, string id) => (table.EntityType.GetRootType().Name, id);

    // A column can also change a reference that the write does not name. Its new parent is known only when the row is set.
    private async Task ReadImpliedParentsAsync(PlannedRow row, RowColumn column)
    {
        var named = row.Write.Change.Written.Select(written => row.Table.FindColumn(written.Name)?.Reference?.ForeignKey);
        var others = row.Table.SettableReferences.Where(other => column.Parts.Any(part => other.ForeignKey.Properties.Contains(part.Property)));
        row.ImpliedParents.UnionWith(others.Where(other => !named.Contains(other.ForeignKey)).Select(other => other.Target));
        foreach (var target in row.ImpliedParents.Where(target => !_idsInScope.ContainsKey(target)))
            _idsInScope[target] = await target.Queries.IdsAsync(_db, row.Write.Scope, row.Write.Cancel).ConfigureAwait(false);
    }

    private async Task ReadStoredAsync(PlannedRow row)
    {
        if (await new RowLoader(row.Write, row.Table, _db).LoadAsync().ConfigureAwait(false) is not { } entry) return;
        if (!row.IsDeletion) await context.Effects.WatchAsync(row.Table, entry).ConfigureAwait(false);
        row.Identity = RowIdentity.Of(row.Table, entry);
        foreach (var property in entry.Properties) row.Stored[property.Metadata.Name] = property.CurrentValue;
        // The properties above lack the members of complex types.
        foreach (var column in UniqueKeys.Of(row.Table.EntityType).SelectMany(key => key)) row.Stored[column.Name] = column.ValueIn(entry);
        if (row.IsDeletion)
        {
            if (!row.Table.CanDelete) throw Refuse.Deleting(row.Table);
            (row.Copy, row.Cascade) = (new(entry), new(row.Write, _db, entry));
            await row.Cascade.FindRowsOutsideAsync().ConfigureAwait(false);
        }
        _db.ChangeTracker.Clear();
    }

    private async Task ReadValueAsync(PlannedRow row, RowColumn column, WrittenProperty written)
    {
        if (!column.Format.TryConvert(written.Value, out object? value)) return;
        row.Written[column.Path.Name] = value;
        if (Files is null && FileKeeper.FilesIn(value).Any()) Files = await row.Write.Family.Files.KeysInScopeAsync(row.Write, _db).ConfigureAwait(false);
    }

    private async Task ReadReferenceAsync(PlannedRow row, RowColumn column, WrittenProperty written)
    {
        row.Written[column.Path.Name] = null;
        if (References.KeyIn(written.Value) is not { } key || row.Write.Family.TableOf(key) is not { } target) return;
        var change = _changes.GetValueOrDefault(key);
        if (change is { IsRemoved: true }) return;
        if (change is { IsEdit: false })
        {
            (row.NewParents[column], row.Written[column.Path.Name]) = (key, change);
            return;
        }
        if (!_referable.TryGetValue(key, out string? id))
            _referable[key] = id = await new References(row.Write, _db).FindReferableAsync(target, key).ConfigureAwait(false);
        if (id is null || !References.Accepts(column, target)) return;
        foreach (var (path, value) in column.Split(target.Ids.Parse(id))) row.Written[path] = value;
    }
}
