using System.Collections;

namespace Hhs.EntityFrameworkCore;

/// <summary>Orders the rows of a batch, so that no constraint of the model fails on the way to a valid result. It is pure.</summary>
/// <remarks>
/// <para>A row needs its new parents first, and a deletion needs the deletions and edits of its children first.</para>
/// <para>A row that frees a unique value precedes the row that takes it, unless that makes a cycle. Only a deferred constraint allows such a swap.</para>
/// <para>Otherwise deletions come first, and then children before their parents. So the rule of an edited order sees its changed lines.</para>
/// </remarks>
internal sealed class WriteOrder
{
    private readonly List<PlannedRow> _rows;
    private readonly Dictionary<PlannedRow, List<PlannedRow>> _needs;
    private readonly Dictionary<PlannedRow, HashSet<PlannedRow>> _allNeeds = [];
    private readonly HashSet<PlannedRow> _visited = [], _path = [];
    private readonly List<PlannedRow> _ordered = [];
    private readonly List<(PlannedRow Row, IReadOnlyList<ColumnPath> Unique)> _freed;

    private WriteOrder(List<PlannedRow> rows)
    {
        (_rows, _needs) = (rows, rows.ToDictionary(row => row, _ => new List<PlannedRow>()));
        _freed = [.. rows.SelectMany(FreedBy, (row, unique) => (row, unique))];
    }

    /// <summary>Returns the rows in order, and fills <see cref="PlannedRow.Links"/>. The tables must be ordered parents first.</summary>
    public static List<PlannedRow> Of(IReadOnlyList<PlannedRow> rows, IReadOnlyList<RowTable> tables)
    {
        bool hasDeletions = rows.Any(row => row.IsDeletion);
        var depths = tables.Index().ToDictionary(table => table.Item, table => table.Index);
        // A row must leave its parent before a cascade can reach it.
        var sorted = rows.OrderByDescending(row => hasDeletions && IsMove(row)).ThenByDescending(row => row.IsDeletion)
            .ThenByDescending(row => depths[row.Table]).ThenBy(row => row.IsAddition);
        var order = new WriteOrder([.. sorted]);
        order.FindNeeds();
        order._rows.ForEach(order.Visit);
        return order._ordered;
    }

    private void FindNeeds()
    {
        var byKey = _rows.ToDictionary(row => row.Write.Change.Key);
        var byTable = _rows.ToLookup(row => row.Table);
        foreach (var row in _rows)
        {
            _needs[row].AddRange(row.NewParents.Values.Select(key => byKey[key]));
            _needs[row].AddRange(row.ImpliedParents.Where(table => table != row.Table).SelectMany(table => byTable[table]).Where(parent => parent.IsAddition));
            if (row.IsDeletion) _needs[row].AddRange(byTable.SelectMany(children => ChildrenOf(row, children)));
        }
        foreach (var row in _rows.Where(row => row.IsAddition))
        {
            foreach (var (column, key) in row.NewParents.Where(parent => parent.Key.Property.IsNullable))
            {
                if (!AllNeedsOf(byKey[key]).Contains(row)) continue;
                _needs[row].Remove(byKey[key]);
                row.Links.Add(column);
            }
        }
    }

    private void Visit(PlannedRow row)
    {
        if (!_visited.Add(row)) return;
        _path.Add(row);
        _needs[row].ForEach(Visit);
        foreach (var (other, _) in _freed.Where(freed => !_visited.Contains(freed.Row) && MayTake(row, freed.Row, freed.Unique)))
        {
            if (!_allNeeds.TryGetValue(other, out var needs)) _allNeeds[other] = needs = AllNeedsOf(other);
            if (!needs.Any(_path.Contains)) Visit(other);
        }
        _path.Remove(row);
        _ordered.Add(row);
    }

    // The result includes the row itself.
    private HashSet<PlannedRow> AllNeedsOf(PlannedRow row)
    {
        HashSet<PlannedRow> found = [row];
        for (Stack<PlannedRow> pending = new([row]); pending.TryPop(out var next);)
        {
            foreach (var need in _needs[next].Where(found.Add)) pending.Push(need);
        }
        return found;
    }

    private static bool IsMove(PlannedRow row) =>
        !row.IsAddition && row.Table.EntityType.GetForeignKeys().SelectMany(key => key.Properties).Any(property => Changes(row, property.Name));

    private static IEnumerable<PlannedRow> ChildrenOf(PlannedRow parent, IGrouping<RowTable, PlannedRow> rows) =>
        from key in rows.Key.EntityType.GetForeignKeys()
        where key.PrincipalEntityType.GetRootType() == parent.Table.EntityType.GetRootType()
        from child in rows
        where child != parent && !child.IsAddition
        where key.Properties.Zip(key.PrincipalKey.Properties).All(pair => AreEqual(StoredIn(child, pair.First.Name), StoredIn(parent, pair.Second.Name)))
        select child;

    // Returns the keys and unique indexes in which a row gives up its value.
    private static IEnumerable<IReadOnlyList<ColumnPath>> FreedBy(PlannedRow row)
    {
        if (row.IsAddition) return [];
        return UniqueKeys.Of(row.Table.EntityType).Where(columns => row.IsDeletion || columns.Any(column => Changes(row, column.Name)));
    }

    // The values that the server chooses for a new row are unknown, so they may be equal.
    private static bool MayTake(PlannedRow taker, PlannedRow giver, IReadOnlyList<ColumnPath> unique)
    {
        if (taker.IsDeletion || giver.Table.EntityType.GetRootType() != taker.Table.EntityType.GetRootType()) return false;
        bool isAnyKnown = false;
        foreach (string name in unique.Select(column => column.Name))
        {
            if (taker.IsAddition && !taker.Written.ContainsKey(name)) continue;
            if (!AreEqual(taker.Written.GetValueOrDefault(name, StoredIn(taker, name)), StoredIn(giver, name))) return false;
            isAnyKnown = true;
        }
        return isAnyKnown;
    }

    private static bool Changes(PlannedRow row, string name) =>
        row.Written.TryGetValue(name, out object? value) && !Equals(value, StoredIn(row, name));

    private static object? StoredIn(PlannedRow row, string name) => row.Stored.GetValueOrDefault(name);

    // A collation can ignore case, and a null equals nothing.
    private static bool AreEqual(object? left, object? right) => (left, right) switch
    {
        (string first, string second) => first.Equals(second, StringComparison.OrdinalIgnoreCase),
        _ => left is not null && StructuralComparisons.StructuralEqualityComparer.Equals(left, right),
    };
}
