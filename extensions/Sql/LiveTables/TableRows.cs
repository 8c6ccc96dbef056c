using System.Runtime.CompilerServices;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>Presents a text, counter or register as a single row. All objects of these types share the table <c>hhs_values</c>.</summary>
/// <param name="name">The name of the row.</param>
/// <param name="value">The object's value at the requested version.</param>
internal sealed class ValueRows(string name, Literal? value) : IObjectRows
{
    /// <summary>The columns of <c>hhs_values</c>.</summary>
    public static readonly IReadOnlyList<TableColumn> SharedColumns =
        [new("name", "name", ColumnValues.Texts) { Role = ColumnRole.Key }, new(TableColumns.Value, TableColumns.Value) { Role = ColumnRole.Item }];

    /// <inheritdoc/>
    public RowKind Kind => RowKind.Value;

    /// <inheritdoc/>
    public IAsyncEnumerable<Row> AllAsync(Position at, CancellationToken cancel) => new[] { RowOf.Single(name, value) }.ToAsyncEnumerable();

    /// <inheritdoc/>
    public Task<(IReadOnlyList<Row>? Changed, Position At)> ChangedSinceAsync(Position version, Position? until, CancellationToken cancel) =>
        Task.FromResult<(IReadOnlyList<Row>?, Position)>((null, until!));

    /// <inheritdoc/>
    public Task<IReadOnlyList<CellConflict>> ConflictsAsync(IReadOnlyList<string>? keys, Position at, CancellationToken cancel) =>
        Task.FromResult<IReadOnlyList<CellConflict>>([]);
}

/// <summary>Rows of a sequence whose table accepts edits. The keys are the stable ids of the items, so a key never refers to another item later.</summary>
/// <param name="byPosition">The same rows with their positions as keys.</param>
/// <param name="source">The sequence, or its space.</param>
/// <param name="member">The id of the sequence inside the space; null if it is not in a space.</param>
internal sealed class StableKeyRows(IObjectRows byPosition, ObjectHandle source, ContentHash? member) : IObjectRows
{
    private IReadOnlyList<string>? _itemIds;

    /// <inheritdoc/>
    public RowKind Kind => RowKind.List;

    /// <summary>Returns the ids of the items in order. The result is cached, so use each instance for only one version.</summary>
    public async Task<IReadOnlyList<string>> ItemIdsAsync(Position at, CancellationToken cancel) =>
        _itemIds ??= await source.AskAsync<IReadOnlyList<string>>(new TableMessages.GetItemNames(member), at, cancel).ConfigureAwait(false);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Row> AllAsync(Position at, [EnumeratorCancellation] CancellationToken cancel)
    {
        var itemIds = await ItemIdsAsync(at, cancel).ConfigureAwait(false);
        await foreach (var (index, row) in byPosition.AllAsync(at, cancel).Index().ConfigureAwait(false))
            yield return new(itemIds[index], row.Cells!.Select(cell => cell.Role == ColumnRole.Key ? cell with { Value = itemIds[index] } : cell));
    }

    /// <inheritdoc/>
    public Task<(IReadOnlyList<Row>? Changed, Position At)> ChangedSinceAsync(Position version, Position? until, CancellationToken cancel) =>
        Task.FromResult<(IReadOnlyList<Row>?, Position)>((null, until!));

    /// <inheritdoc/>
    public Task<IReadOnlyList<CellConflict>> ConflictsAsync(IReadOnlyList<string>? keys, Position at, CancellationToken cancel) =>
        byPosition.ConflictsAsync(keys, at, cancel);
}
