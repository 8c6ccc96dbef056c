using System.Runtime.CompilerServices;

namespace Hhs.Actors.Collections;

/// <summary>An index of a map's items, sorted by some properties and then by key.</summary>
/// <remarks>
/// A change only marks its item as outdated. The next query that uses the index updates it, so writes never wait for indexes.
/// The code that builds a row is optimized immediately, because the first index is complete before tiered compilation would optimize that code.
/// </remarks>
internal sealed class ItemIndex
{
    private readonly ItemOrder[] _columns;
    private readonly SortKey _scratch = new();
    // The old JSON text by which each changed item is still sorted, by key. An empty text means that the item did not exist.
    private readonly Dictionary<string, byte[]?> _outdated = new(StringComparer.Ordinal);

    /// <param name="columns">The properties to sort by.</param>
    /// <param name="texts">The JSON text of every item by key. The text of a removed item is empty.</param>
    public ItemIndex(ItemOrder[] columns, Dictionary<string, byte[]?> texts)
    {
        _columns = columns;
        var rows = new List<IndexRow>(texts.Count);
        foreach (var item in texts)
        {
            if (item.Value!.Length == 0) continue;
            if (RowOf(item.Key, item.Value) is { } row) rows.Add(row);
            else Undecided.Add(item.Key, item.Value);
        }
        Rows = new(rows);
    }

    public SortedRows Rows { get; }

    /// <summary>The JSON texts of the items whose sort position only the app can determine, by key.</summary>
    public Dictionary<string, byte[]?> Undecided { get; } = new(StringComparer.Ordinal);

    /// <summary>The number of items that have changed since the last query that used this index.</summary>
    public int OutdatedCount => _outdated.Count;

    public bool HasColumns(ItemOrder[] columns)
    {
        if (columns.Length != _columns.Length) return false;
        for (int i = 0; i < columns.Length; i++)
            if (columns[i].Field.Id != _columns[i].Field.Id || columns[i].IsDescending != _columns[i].IsDescending) return false;
        return true;
    }

    /// <summary>Marks an item as changed. Its previous text may be null only if the item is already marked.</summary>
    public void Outdate(string key, byte[]? before) => _outdated.TryAdd(key, before);

    public void Refresh(Func<string, byte[]> textOf)
    {
        if (_outdated.Count == 0) return;
        foreach (var (key, before) in _outdated)
        {
            if (before!.Length > 0 && !Undecided.Remove(key)) Rows.Remove(RowOf(key, before)!);
            byte[] now = textOf(key);
            if (now.Length == 0) continue;
            if (RowOf(key, now) is { } row) Rows.Add(row);
            else Undecided.Add(key, now);
        }
        _outdated.Clear();
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private IndexRow? RowOf(string key, byte[] text)
    {
        _scratch.Clear();
        foreach (var column in _columns)
        {
            int start = _scratch.Length;
            if (!column.Field.TryAdd(text, _scratch)) return null;
            if (column.IsDescending) _scratch.Invert(start);
        }
        return new(_scratch.Bytes.ToArray(), key, text);
    }
}
