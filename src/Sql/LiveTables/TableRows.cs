using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Sql.Kept;

/// <summary>The row of an object that is one value: texts, counters and registers share a table.</summary>
/// <param name="name">Its name there.</param>
/// <param name="value">Its value at the version that is asked for.</param>
internal sealed class ValueRows(string name, Literal? value) : IObjectRows
{
    /// <summary>The columns of that table.</summary>
    public static readonly IReadOnlyList<TableColumn> Shared =
        [new("name", "name", ColumnValues.Texts) { Role = ColumnRole.Key }, new(TableColumns.Value, TableColumns.Value) { Role = ColumnRole.Item }];

    /// <inheritdoc/>
    public RowKind Kind => RowKind.Value;

    /// <inheritdoc/>
    public IAsyncEnumerable<Row> AllAsync(Position at, CancellationToken cancel) => new[] { RowOf.Single(name, value) }.ToAsyncEnumerable();

    /// <inheritdoc/>
    public Task<(IReadOnlyList<Row>? Changed, Position At)> SinceAsync(Position version, Position? until, CancellationToken cancel) =>
        Task.FromResult<(IReadOnlyList<Row>?, Position)>((null, until!));

    /// <inheritdoc/>
    public Task<IReadOnlyList<Disputed>> DisputedAsync(IReadOnlyList<string>? keys, Position at, CancellationToken cancel) =>
        Task.FromResult<IReadOnlyList<Disputed>>([]);
}

/// <summary>Rows of a sequence whose table takes edits. Their keys are the lasting names of the items, so a key never means another item.</summary>
/// <param name="placed">The same rows with their places as keys.</param>
/// <param name="source">The sequence, or its space.</param>
/// <param name="member">The member of the space.</param>
internal sealed class NamedRows(IObjectRows placed, ObjectHandle source, ContentHash? member) : IObjectRows
{
    private IReadOnlyList<string>? _names;

    /// <inheritdoc/>
    public RowKind Kind => RowKind.List;

    /// <summary>The names in their order. Each instance is asked about one version.</summary>
    public async Task<IReadOnlyList<string>> NamesAsync(Position at, CancellationToken cancel) =>
        _names ??= await source.AskAsync<IReadOnlyList<string>>(new TableMessages.GetItemNames(member), at, cancel).ConfigureAwait(false);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Row> AllAsync(Position at, [EnumeratorCancellation] CancellationToken cancel)
    {
        var names = await NamesAsync(at, cancel).ConfigureAwait(false);
        await foreach (var (index, row) in placed.AllAsync(at, cancel).Index().ConfigureAwait(false))
            yield return new(names[index], row.Cells!.Select(cell => cell.Role == ColumnRole.Key ? cell with { Value = names[index] } : cell));
    }

    /// <inheritdoc/>
    public Task<(IReadOnlyList<Row>? Changed, Position At)> SinceAsync(Position version, Position? until, CancellationToken cancel) =>
        Task.FromResult<(IReadOnlyList<Row>?, Position)>((null, until!));

    /// <inheritdoc/>
    public Task<IReadOnlyList<Disputed>> DisputedAsync(IReadOnlyList<string>? keys, Position at, CancellationToken cancel) =>
        placed.DisputedAsync(keys, at, cancel);
}
