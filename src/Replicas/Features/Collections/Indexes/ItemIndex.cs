using System.Runtime.CompilerServices;

namespace Hhs.Actors.Collections;

/// <summary>The items of a map, sorted by some properties and then by their keys.</summary>
/// <remarks>
/// A change is only noted. The next query that uses the index brings it up to date, so writes do not wait for indexes.
/// The code that makes a row is optimized at once: the first index is done before tiered compilation would get to it.
/// </remarks>
internal sealed class ItemIndex
{
    private readonly ItemOrder[] _columns;
    private readonly SortKey _scratch = new();
    // The texts by which changed items are still sorted, by their keys. Empty: it was not there.
    private readonly Dictionary<string, byte[]?> _outdated = new(StringComparer.Ordinal);

    /// <param name="columns">The properties.</param>
    /// <param name="texts">The text of every item; an empty one for an item that is gone.</param>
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

    /// <summary>The texts of items whose place only the app can tell, by their keys.</summary>
    public Dictionary<string, byte[]?> Undecided { get; } = new(StringComparer.Ordinal);

    /// <summary>Number of items that have changed since the last query.</summary>
    public int OutdatedCount => _outdated.Count;

    public bool IsBy(ItemOrder[] columns)
    {
        if (columns.Length != _columns.Length) return false;
        for (int i = 0; i < columns.Length; i++)
            if (columns[i].Field.Id != _columns[i].Field.Id || columns[i].IsDescending != _columns[i].IsDescending) return false;
        return true;
    }

    /// <summary>Notes that an item changes. The text that it had is null only if it has been noted already.</summary>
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
