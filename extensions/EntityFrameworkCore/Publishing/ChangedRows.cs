namespace Hhs.EntityFrameworkCore;

/// <summary>The part of one scope that a comparison must cover: some rows and items, or the whole scope. It is not thread-safe.</summary>
internal sealed class ChangedRows
{
    private readonly HashSet<(RowTable Table, string Id)> _ids = [];
    private readonly HashSet<string> _keys = [];

    /// <summary>True if any row may have changed. <see cref="Ids"/> and <see cref="Keys"/> are then empty.</summary>
    public bool IsWhole { get; private set; }

    /// <summary>The rows that may have changed, entered the scope, or left it.</summary>
    public IReadOnlySet<(RowTable Table, string Id)> Ids => _ids;

    /// <summary>The keys of the items that may differ from their rows, or have none.</summary>
    public IReadOnlySet<string> Keys => _keys;

    public bool IsEmpty => !IsWhole && _ids.Count == 0 && _keys.Count == 0;

    public static ChangedRows Whole() => new() { IsWhole = true };

    public static ChangedRows Of(IEnumerable<string> keys)
    {
        var rows = new ChangedRows();
        rows.AddKeys(keys);
        return rows;
    }

    public void AddId(RowTable table, string id)
    {
        if (!IsWhole && _ids.Add((table, id)) && _ids.Count > RowsMax) MakeWhole();
    }

    public void AddKeys(IEnumerable<string> keys)
    {
        if (!IsWhole) _keys.UnionWith(keys);
        if (_keys.Count > RowsMax) MakeWhole();
    }

    public void Add(ChangedRows other)
    {
        if (other.IsWhole) MakeWhole();
        foreach (var (table, id) in other._ids) AddId(table, id);
        AddKeys(other._keys);
    }

    public void MakeWhole()
    {
        Clear();
        IsWhole = true;
    }

    public void Clear()
    {
        IsWhole = false;
        _ids.Clear();
        _keys.Clear();
    }

    /// <summary>The most ids, and the most keys. Beyond that, the whole scope is compared.</summary>
    public const int RowsMax = 4000;
}
