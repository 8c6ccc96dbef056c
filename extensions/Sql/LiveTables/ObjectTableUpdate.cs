using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Types.Sequence;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>
/// Syncs one table with its object, within one database transaction.
/// Objects in a space (a group with shared transactions) use <c>SpaceTableUpdate</c> instead.
/// </summary>
/// <param name="database">The database that contains the table.</param>
/// <param name="definition">The table's definition.</param>
/// <param name="source">The object.</param>
internal sealed class ObjectTableUpdate(TablesDatabase database, TableDefinition definition, ObjectHandle source)
    : TableGroupUpdate(database, [definition], source)
{
    private IObjectRows? _rows;

    /// <inheritdoc/>
    protected override async Task<Position?> WriteEditsAsync(Position shown, CancellationToken cancel)
    {
        var table = Tables[0];
        if (!table.HasPendingEdits) return shown;
        // Ask the object for its kind instead of using the saved kind, which can be outdated.
        // An empty record is detected as a map until it gets its first field.
        EditPlanner planner = (await RowsAsync(cancel).ConfigureAwait(false))?.Kind switch
        {
            null => new ValueEdits(table, Source.TypeId),
            RowKind.Record => new FieldEdits(table),
            RowKind.Log => new LogEdits(table),
            RowKind.Set => new SetEdits(table),
            _ when Source.TypeId == SequenceType.Id => new SequenceEdits(table),
            var kind => new ItemEdits(table, kind == RowKind.List),
        };
        return await new EditWriter(Database, table, planner, Source, shown).WriteAsync(cancel).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    protected override async Task<IReadOnlyList<IObjectRows>> RowsAsync(IReadOnlyList<TableUpdate> tables, Position at, CancellationToken cancel)
    {
        if (await RowsAsync(cancel).ConfigureAwait(false) is not { } rows)
            return [new ValueRows(tables[0].Definition.Name, await ObjectRows.ValueOfAsync(Source.At(at), cancel).ConfigureAwait(false))];
        return [Source.TypeId == SequenceType.Id && UsesStableKeys(tables[0]) ? new StableKeyRows(rows, Source, null) : rows];
    }

    /// <inheritdoc/>
    protected override async Task<IEnumerable<Row>> FindAsync(IObjectRows rows, HashSet<string> keys, Position at, CancellationToken cancel)
    {
        Task<IReadOnlyList<T>> AskAsync<T>(Actors.Objects.IObjectQuery query) => Source.AskAsync<IReadOnlyList<T>>(query, at, cancel);

        return rows.Kind switch
        {
            RowKind.Map when !await IsPartialCopyAsync(cancel).ConfigureAwait(false) =>
                (await AskAsync<StoredItem>(new MapMessages.Get([.. keys])).ConfigureAwait(false)).Select(item => RowOf.Item(item)),
            RowKind.Set => (await AskAsync<Literal>(new TableMessages.FindElements([.. SetEdits.HashesIn(keys)])).ConfigureAwait(false)).Select(RowOf.Element),
            RowKind.Log when !SetEdits.HashesIn(keys).Any() => [],
            _ => await base.FindAsync(rows, keys, at, cancel).ConfigureAwait(false),
        };
    }

    // Returns whether this device has only a part of the object.
    // Rows cannot be looked up by key then, because a partial copy refuses queries for keys outside its part.
    private async Task<bool> IsPartialCopyAsync(CancellationToken cancel) => (await Source.StatusAsync(cancel).ConfigureAwait(false)).Part is not null;

    // Returns the object's rows, or null if the object is shown as a single value in hhs_values.
    // Earlier releases showed a sequence as a single value too. If the table comes from such a release, it keeps that form.
    private async Task<IObjectRows?> RowsAsync(CancellationToken cancel) =>
        Tables[0].Definition.Columns is [{ Property: "name" }, ..] ? null : _rows ??= await ObjectRows.OfAsync(Source, cancel).ConfigureAwait(false);
}
