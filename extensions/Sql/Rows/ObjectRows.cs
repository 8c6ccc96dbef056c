using System.Runtime.CompilerServices;
using System.Text;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>Reads a map, list, record, log or set as table rows.</summary>
internal sealed class ObjectRows : IObjectRows
{
    private readonly ObjectHandle _source;

    private ObjectRows(ObjectHandle source, RowKind kind) => (_source, Kind) = (source, kind);

    /// <inheritdoc/>
    public RowKind Kind { get; }

    /// <summary>Returns the rows of an object; null if the object is a single value.</summary>
    public static async Task<IObjectRows?> OfAsync(ObjectHandle source, CancellationToken cancel) => source.TypeId switch
    {
        RecordType.Id => new ObjectRows(source, await source.AskAsync<bool>(new ListMessages.HasOrder(), null, cancel).ConfigureAwait(false) ? RowKind.List
            : await source.AskAsync<bool>(new MapMessages.HasFields(), null, cancel).ConfigureAwait(false) ? RowKind.Record : RowKind.Map),
        LogType.Id => new ObjectRows(source, RowKind.Log),
        GroupSpace.Id when await GroupWait.IsKnownGroupAsync(source, cancel).ConfigureAwait(false) =>
            throw HhsException.Invalid("a group has no SQL tables: query its maps instead"),
        GroupSpace.Id => throw HhsException.Invalid("a space with rules has no SQL tables: query its maps instead"),
        SequenceType.Id => new ObjectRows(source, RowKind.List),
        _ => await GetValueAsync(source, null, cancel).ConfigureAwait(false) is { Row: not null } ? new ObjectRows(source, RowKind.Set) : null,
    };

    /// <summary>Returns the value of an object that is a single value; null for other objects.</summary>
    public static async Task<Literal?> ValueOfAsync(ObjectHandle source, CancellationToken cancel) =>
        source.TypeId is RecordType.Id or LogType.Id ? null
            : await GetValueAsync(source, null, cancel).ConfigureAwait(false) is not { Row: null, Value: var value } ? null
            : source.TypeId == CounterType.Id ? NumberOf(value) : value;

    /// <summary>
    /// Converts a counter's total from a string to a JSON number; returns the string unchanged if that fails.
    /// Counters report their total as a string, because it can be too large for a number.
    /// </summary>
    public static Literal? NumberOf(Literal? total) =>
        total is Literal.String { Value: var text } && LiteralReader.TryReadInput(Encoding.UTF8.GetBytes(text), out var number, out _) ? number : total;

    /// <inheritdoc/>
    public async IAsyncEnumerable<Row> AllAsync(Position at, [EnumeratorCancellation] CancellationToken cancel)
    {
        switch (Kind)
        {
            case RowKind.Log:
                for (int from = 0; ; from += PageRows)   // Read a log in pages, because it can be long.
                {
                    var records = new LogMessages.GetRecords(from, PageRows);
                    var page = await _source.AskAsync<IReadOnlyList<LogRecord>>(records, at, cancel).ConfigureAwait(false);
                    foreach (var record in page) yield return RowOf.Record(record);
                    if (page.Count < PageRows) yield break;
                }
            case RowKind.Set:
                var elements = (Literal.Array)(await GetValueAsync(_source, at, cancel).ConfigureAwait(false)).Value!;
                foreach (var element in elements.Items.ToArray()) yield return RowOf.Element(element);
                break;
            case RowKind.Record:
                foreach (var field in await _source.AskAsync<IReadOnlyList<RecordField>>(new RecordMessages.GetFields(), at, cancel).ConfigureAwait(false))
                    yield return RowOf.Field(field);
                break;
            case RowKind.List when IsSequence:
                var items = await _source.AskAsync<IReadOnlyList<Literal>>(new SequenceMessages.GetItems(), at, cancel).ConfigureAwait(false);
                foreach (var row in items.Select(RowOf.ByPosition)) yield return row;
                break;
            default:
                IObjectQuery all = Kind == RowKind.List ? new ListMessages.Get() : new MapMessages.Get();
                int position = 0;
                foreach (var item in await _source.AskAsync<IReadOnlyList<StoredItem>>(all, at, cancel).ConfigureAwait(false))
                    yield return RowOf.Item(item, Kind == RowKind.List ? ++position : null);
                break;
        }
    }

    /// <inheritdoc/>
    public async Task<(IReadOnlyList<Row>? Changed, Position At)> ChangedSinceAsync(Position version, Position? until, CancellationToken cancel)
    {
        IObjectDelta delta = Kind switch
        {
            RowKind.Map => new MapMessages.Changes(),
            RowKind.Set when _source.TypeId != GrowSetType.Id => new SetMessages.Changes(),
            _ => new ObjectMessages.Changes(),
        };
        var since = new ObjectMessages.Since(delta, version) { WasFrontier = true };
        var (change, at) = await _source.AskAsync<ObjectMessages.Changed>(since, until, cancel).ConfigureAwait(false);
        return (change switch
        {
            null => [],
            IReadOnlyList<StoredItem> items => [.. items.Select(item => RowOf.Item(item))],
            LogDelta log =>
                [.. log.Removed.Select(each => RowOf.Record(each.Record) with { Cells = null }), .. log.Added.Select(each => RowOf.Record(each.Record))],
            SetChange set => [.. set.Removed.Select(element => RowOf.Element(element) with { Cells = null }), .. set.Added.Select(RowOf.Element)],
            _ => null,   // Null tells the caller to read all rows again. For example, an insert into a list changes the positions of other items.
        }, at);
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<CellConflict>> ConflictsAsync(IReadOnlyList<string>? keys, Position at, CancellationToken cancel)
    {
        if (Kind is RowKind.Log or RowKind.Set || IsSequence || keys is []) return [];
        return CellConflict.From(await _source.AskAsync<IReadOnlyList<Conflict>>(new MapMessages.Apart(keys), at, cancel).ConfigureAwait(false), Kind);
    }

    private bool IsSequence => _source.TypeId == SequenceType.Id;

    private static Task<PlainValue> GetValueAsync(ObjectHandle source, Position? at, CancellationToken cancel) =>
        source.AskAsync<PlainValue>(new ObjectMessages.GetValue(), at, cancel);

    /// <summary>The name of the table that all texts, counters and registers share.</summary>
    public const string ValuesTable = "hhs_values";

    private const int PageRows = 1024;
}
