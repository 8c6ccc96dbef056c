using System.Runtime.CompilerServices;

namespace Hhs.Replicas;

/// <summary>An index of a map's items, sorted by some properties and then by key.</summary>
/// <remarks>
/// A change only marks its item as outdated. The next query that uses the index updates it, so writes never wait for indexes.
/// The methods that build a row use <c>AggressiveOptimization</c>.
/// Otherwise the first index would be built entirely by unoptimized code, before tiered compilation starts.
/// </remarks>
internal sealed class ItemIndex
{
    private readonly TimeZoneInfo? _zone;
    private readonly SortKey _scratch = new();
    // The items that changed since the index was last refreshed: each key with the item's old JSON text, which is needed to find its old
    // row. An empty text means that the item did not exist.
    private readonly Dictionary<string, byte[]?> _outdated = new(StringComparer.Ordinal);
    // Until the first refresh: the items as they were when the index was created, and the rows that have been made of them so far.
    private Queue<(string Key, byte[] Text)>? _unplaced;
    private List<IndexRow>? _unsorted;

    /// <param name="columns">The properties to sort by.</param>
    /// <param name="items">All existing items. The index empties the queue.</param>
    public ItemIndex(ItemOrder[] columns, Queue<(string Key, byte[] Text)> items) : this(columns) => (_unplaced, _unsorted) = (items, new(items.Count));

    /// <summary>Continues a saved index. Its unsorted items count as new ones.</summary>
    public ItemIndex(ItemOrder[] columns, SavedIndex saved) : this(columns)
    {
        Rows = new(saved, item => RowOf(item.Key, item.TextToArray())!);
        foreach (var item in saved.Unsorted) Outdate(item.Key, []);
    }

    private ItemIndex(ItemOrder[] columns) => (Columns, _zone) = (columns, ZoneOf(columns));

    public ItemOrder[] Columns { get; }

    /// <summary>True if the rows depend on a time zone that this machine no longer has.</summary>
    public bool HasZoneChanged => !ReferenceEquals(_zone, ZoneOf(Columns));

    /// <summary>The number of rows that were sorted into the index, instead of being taken from a snapshot.</summary>
    public long PlacedCount { get; private set; }

    /// <summary>The rows, as of the last <see cref="Refresh"/>.</summary>
    public SortedRows Rows { get; private set; } = null!;

    /// <summary>
    /// The items that have no row, because their sort values are known only after deserializing them into the app's type.
    /// It maps each key to the item's JSON text.
    /// </summary>
    public Dictionary<string, byte[]?> Undecided { get; } = new(StringComparer.Ordinal);

    /// <summary>The number of items that have changed since the last query that used this index.</summary>
    public int OutdatedCount => _outdated.Count;

    /// <summary>Returns this machine's time zone if the order of some columns can depend on it.</summary>
    public static TimeZoneInfo? ZoneOf(ItemOrder[] columns) => Array.Exists(columns, column => column.Field.ReadsTimes) ? TimeZoneInfo.Local : null;

    public bool HasColumns(ItemOrder[] columns) => columns.Length == Columns.Length && BeginsWith(columns);

    public bool BeginsWith(ReadOnlySpan<ItemOrder> columns)
    {
        if (columns.Length > Columns.Length) return false;
        for (int i = 0; i < columns.Length; i++)
            if (columns[i].Field.Id != Columns[i].Field.Id || columns[i].IsDescending != Columns[i].IsDescending) return false;
        return true;
    }

    /// <summary>
    /// Marks an item as changed, and remembers its old JSON text <paramref name="before"/>.
    /// If the item is already marked, the call does nothing. Only then may the text be null.
    /// </summary>
    public void Outdate(string key, byte[]? before) => _outdated.TryAdd(key, before);

    /// <summary>Makes some of the first rows. Returns false, and does nothing, if the rest is at most so many.</summary>
    public bool BuildStep(int rows)
    {
        if (_unplaced is null || _unplaced.Count <= rows) return false;
        MakeRows(rows);
        return true;
    }

    public void Refresh(Func<string, byte[]> textOf)
    {
        if (_unplaced is not null)
        {
            MakeRows(_unplaced.Count);
            PlacedCount = _unsorted!.Count;
            (Rows, _unplaced, _unsorted) = (new(_unsorted), null, null);
        }
        if (_outdated.Count == 0) return;
        foreach (var (key, before) in _outdated)
        {
            if (before!.Length > 0 && !Undecided.Remove(key)) Rows.Remove(RowOf(key, before)!);
            byte[] now = textOf(key);
            if (now.Length == 0) continue;
            if (RowOf(key, now) is { } row) Place(row);
            else Undecided.Add(key, now);
        }
        _outdated.Clear();
    }

    private void Place(IndexRow row)
    {
        Rows.Add(row);
        PlacedCount++;
    }

    private void MakeRows(int count)
    {
        for (int i = 0; i < count; i++)
        {
            var (key, text) = _unplaced!.Dequeue();
            if (RowOf(key, text) is { } row) _unsorted!.Add(row);
            else Undecided.Add(key, text);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private IndexRow? RowOf(string key, byte[] text)
    {
        _scratch.Clear();
        foreach (var column in Columns)
        {
            int start = _scratch.Length;
            if (!column.Field.TryAdd(text, _scratch)) return null;
            if (column.IsDescending) _scratch.Invert(start);
        }
        return new(_scratch.Bytes.ToArray(), key, text);
    }
}
