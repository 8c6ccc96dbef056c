using System.Runtime.InteropServices;

namespace Hhs.Replicas;

/// <summary>Adjacent rows of <see cref="SortedRows"/>. A row from a snapshot is only a number until it is first read.</summary>
internal sealed class RowBlock(List<IndexRow?> rows, RowBlock.SavedRows? saved = null)
{
    public int Count => saved?.Numbers.Count ?? rows.Count;

    public IndexRow this[int at] => Rows[at] ??= saved!.RowOf(saved.ItemAt(at));

    /// <summary>Returns the item of a row, without computing its sort key.</summary>
    public GroupItem ItemAt(int at) => saved?.Numbers[at] >= 0 ? saved.ItemAt(at) : new(this[at].Key, this[at].Text, ..);

    public void Insert(int at, IndexRow row)
    {
        Rows.Insert(at, row);
        saved?.Numbers.Insert(at, -1);
    }

    public void RemoveAt(int at)
    {
        Rows.RemoveAt(at);
        saved?.Numbers.RemoveAt(at);
        if (rows.Count < rows.Capacity / 4) rows.TrimExcess();
    }

    public RowBlock GetRange(int start, int count) =>
        new(Rows.GetRange(start, count), saved is null ? null : saved with { Numbers = saved.Numbers.GetRange(start, count) });

    private List<IndexRow?> Rows
    {
        get
        {
            if (rows.Count == 0) CollectionsMarshal.SetCount(rows, Count);
            return rows;
        }
    }

    /// <summary>The source of the rows that have not been read.</summary>
    /// <param name="Numbers">For each row, its number in the table, or -1 if it was added later.</param>
    /// <param name="Table">The saved items.</param>
    /// <param name="RowOf">Computes the row of an item.</param>
    public sealed record SavedRows(List<int> Numbers, ItemTable Table, Func<GroupItem, IndexRow> RowOf)
    {
        public GroupItem ItemAt(int at) => Table[Numbers[at]];
    }
}
