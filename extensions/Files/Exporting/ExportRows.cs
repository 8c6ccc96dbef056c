using System.Runtime.CompilerServices;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;
using Hhs.Replicas;

namespace Hhs.Files;

/// <summary>The rows of an object at one version. Each enumeration yields the same rows, even if the object changes meanwhile.</summary>
/// <param name="ValueName">The name of the single column that is used if the rows are not maps. Null for the items of a map.</param>
/// <param name="Read">Enumerates the rows from the start.</param>
internal sealed record ExportRows(string? ValueName, Func<IAsyncEnumerable<Literal>> Read)
{
    /// <summary>The fields that a group's rules declare. Null for any other object.</summary>
    public IEnumerable<string>? Declared { get; private init; }

    /// <summary>Returns the current rows of an object.</summary>
    /// <exception cref="HhsException">The object's type has no rows.</exception>
    public static async Task<ExportRows> OfAsync(ObjectHandle source, CancellationToken cancel) => source.TypeId switch
    {
        _ when await GroupMapHandle.FindAsync(source, cancel).ConfigureAwait(false) is { } map => await GroupAsync(map, cancel).ConfigureAwait(false),
        RecordType.Id => new(null, Of(Items(await ItemsAsync(source, cancel).ConfigureAwait(false)))),
        LogType.Id => await LogAsync(source, cancel).ConfigureAwait(false),
        SequenceType.Id => new("item", Of(await new SequenceHandle(source).ItemsAsync(cancel: cancel).ConfigureAwait(false))),
        _ => await source.AskAsync<PlainValue>(new ObjectMessages.GetValue(), null, cancel).ConfigureAwait(false) is { Row: { } row, Value: Literal.Array rows }
            ? new(row, Of(rows.Items.ToArray()))
            : throw new HhsException(new(
                RejectCode.InvalidOperation,
                $"a {ObjectFiles.KindOf(source)} cannot be exported: only a map, a set, a log, a list or a text can")),
    };

    private static Func<IAsyncEnumerable<Literal>> Of(IEnumerable<Literal> rows) => rows.ToAsyncEnumerable;

    private static async Task<ExportRows> GroupAsync(GroupMapHandle map, CancellationToken cancel)
    {
        var items = SortedByKey(await map.Items.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.Get(), null, cancel).ConfigureAwait(false));
        if (map.Fields.FirstOrDefault(field => field.Value.Name == "order").Key is { } order)
            items = [.. items.OrderBy(item => item.Properties.Text(order), StringComparer.Ordinal)];
        Literal.Map[] rows = [.. Items(items).Zip(items, (row, item) => row.With(RowVersion.Column, RowVersion.Of(map, item)))];
        return new(null, Of(rows)) { Declared = map.Fields.Keys };
    }

    // Returns the records of a log as rows. A log can be long, so it is read page by page.
    // If this node holds only part of the log, that part is read at once.
    private static async Task<ExportRows> LogAsync(ObjectHandle source, CancellationToken cancel)
    {
        var status = await source.StatusAsync(cancel).ConfigureAwait(false);
        if (status.Part is not null)
        {
            var held = await source.AskAsync<LogMessages.HeldRecords>(new LogMessages.GetHeld(), null, cancel).ConfigureAwait(false);
            return new("record", Of([.. held.Records.Select(record => record.Value)]));
        }
        var at = status.Frontier;
        return new("record", () => PagesAsync(cancel));

        async IAsyncEnumerable<Literal> PagesAsync([EnumeratorCancellation] CancellationToken pageCancel)
        {
            for (int from = 0; ; from += PageRows)
            {
                var page = await source.AskAsync<IReadOnlyList<LogRecord>>(new LogMessages.GetRecords(from, PageRows), at, pageCancel).ConfigureAwait(false);
                foreach (var record in page) yield return record.Value;
                if (page.Count < PageRows) yield break;
            }
        }
    }

    // Returns a list's items in list order. Returns a map's items sorted by key.
    private static async Task<IReadOnlyList<StoredItem>> ItemsAsync(ObjectHandle source, CancellationToken cancel)
    {
        if (await source.AskAsync<bool>(new ListMessages.HasOrder(), null, cancel).ConfigureAwait(false))
            return await source.AskAsync<IReadOnlyList<StoredItem>>(new ListMessages.Get(), null, cancel).ConfigureAwait(false);
        var items = await source.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.Get(), null, cancel).ConfigureAwait(false);
        var fields = items.Count > 0 ? [] : await new RecordHandle(source).FieldsAsync(cancel: cancel).ConfigureAwait(false);
        if (fields.Any(field => StoredItem.Of(field.Name).Key is null))
            throw new HhsException(new(RejectCode.InvalidOperation, "a record with its own fields has no rows: only a map can be exported, not such a record"));
        return SortedByKey(items);
    }

    // Numeric keys come first, and in numeric order.
    private static StoredItem[] SortedByKey(IEnumerable<StoredItem> items) =>
        [.. items.OrderBy(item => item.Key.All(char.IsAsciiDigit) ? item.Key.Length : int.MaxValue).ThenBy(item => item.Key, StringComparer.Ordinal)];

    // Converts a map's items to rows, lazily. Each row gets an extra column with the item's key, unless the items' "id" property already holds their keys.
    private static IEnumerable<Literal.Map> Items(IReadOnlyList<StoredItem> items)
    {
        string? id = items.Count == 0 ? null : items[0].Properties.Entries.ToArray().Select(e => e.Key).FirstOrDefault(MapWriter.IsId);
        bool hasKey = items.Any(item => item.Properties.Has(MapWriter.KeyColumn));
        bool isKey = id is not null && !hasKey && items.All(item => item.Properties[id] is { } value && MapWriter.KeyOf(value) == item.Key);
        string column = hasKey ? MapWriter.KeyBesideKey : MapWriter.KeyColumn;
        return items.Select(item =>
        {
            var row = isKey ? item.Properties : item.Properties.With(column, item.Key);
            return item.Itself!.Equals(Literal.Boolean.True) ? row : row.With(MapWriter.ItselfColumn, item.Itself);
        });
    }

    private const int PageRows = 1024;
}
