namespace Hhs.Replicas;

/// <summary>One run of a query. It chooses the columns of the index that the query needs, and scans that index.</summary>
/// <remarks>
/// The index starts with the properties that are compared for equality, followed by the sort keys.
/// Without sort keys, it ends with a property that has a range condition, if there is one.
/// So the result lies in one range of rows, or in one range for each value of an "in" list. The other conditions are evaluated on those rows.
/// </remarks>
internal sealed class IndexSearch
{
    private readonly ItemQuery _query;
    private readonly List<ItemCondition> _equal = [];
    private readonly List<ItemCondition> _bounds = [];
    private readonly ItemCondition? _list;
    private readonly ItemCondition[] _others;
    private readonly TextSieve? _sieve;
    private readonly int _wanted;
    private readonly SortKey _scratch = new();
    private IndexRow? _last;   // The last row of the result so far. It is set once the result has enough rows.

    public IndexSearch(ItemQuery query)
    {
        _query = query;
        _wanted = (int)Math.Min((long)query.Skip + query.Take, int.MaxValue);
        var bounded = query.OrderBy.Length > 0 ? query.OrderBy[0].Field : Array.Find(query.Where, static condition => condition.IsRange)?.Field;
        _list = Array.Find(query.Where, static condition => condition.Test == ItemTest.In);
        var others = new List<ItemCondition>();
        foreach (var condition in query.Where)
        {
            if (condition.Test == ItemTest.Equal || condition == _list) _equal.Add(condition);
            else if (condition.IsRange && condition.Field.Id == bounded!.Id) _bounds.Add(condition);
            else others.Add(condition);
        }
        _others = [.. others];
        _sieve = TextSieve.For(_others);
        // Sort the conditions, so that the same conditions in another order use the same index.
        _equal.Sort(static (a, b) => string.CompareOrdinal(a.Field.Id, b.Field.Id));
        var columns = _equal.ConvertAll(static condition => new ItemOrder(condition.Field));
        columns.AddRange(query.OrderBy);
        if (!IsInOrder) columns.Add(new(bounded!));
        Columns = [.. columns];
    }

    /// <summary>The columns of the index that the query needs.</summary>
    public ItemOrder[] Columns { get; }

    /// <summary>The matching rows, in order.</summary>
    public List<IndexRow> Found { get; } = [];

    /// <summary>The rows that may match, but whose JSON alone does not decide it. The caller must deserialize these items and check them.</summary>
    public List<IndexRow> Undecided { get; } = [];

    // True if the rows of a scanned range are already in the order of the result.
    private bool IsInOrder => _query.OrderBy.Length > 0 || _bounds.Count == 0;

    private bool IsMerged => _list is not null || !IsInOrder;

    /// <summary>Returns true if another index begins with the properties that the query compares with one value each.</summary>
    public bool IsNarrowedBy(ItemIndex other) => _list is null && _equal.Count > 0 && other.BeginsWith(Columns.AsSpan(0, _equal.Count));

    /// <summary>Returns the items that such an index does not rule out, or null if they are more than <paramref name="countMax"/>.</summary>
    public Queue<(string Key, byte[] Text)>? CandidatesIn(ItemIndex other, int countMax)
    {
        if (other.Undecided.Count > countMax) return null;
        Queue<(string, byte[])> items = [];
        foreach (var (key, text) in other.Undecided) items.Enqueue((key, text!));
        byte[] equal = PrefixFor(listed: []);
        var rows = other.Rows;
        for (long position = rows.Seek(equal, isPast: false), end = rows.Seek(equal, isPast: true); position < end; position = rows.Next(position))
        {
            if (items.Count == countMax) return null;
            items.Enqueue((rows[position].Key, rows[position].Text));
        }
        return items;
    }

    public void Run(ItemIndex index)
    {
        if (_query.Take == 0) return;
        foreach (var (key, text) in index.Undecided)
            if (ItemCondition.AllHold(_query.Where, text!, _scratch) != false) Undecided.Add(new([], key, text!));
        foreach (byte[] listed in _list?.Values ?? [[]]) Scan(index.Rows, PrefixFor(listed));
        if (IsMerged) SortAndTrim();
        Found.RemoveRange(0, Math.Min(_query.Skip, Found.Count));
    }

    private byte[] PrefixFor(byte[] listed)
    {
        _scratch.Clear();
        foreach (var condition in _equal) _scratch.Add(condition == _list ? listed : condition.Values[0]);
        return _scratch.Bytes.ToArray();
    }

    private void Scan(SortedRows rows, byte[] equal)
    {
        var (start, end) = RangeOf(rows, equal);
        if (_query.After is { } after && IsInOrder) start = Math.Max(start, rows.SeekAfter(new([.. equal, .. after.Sort], after.Key, [])));
        int taken = 0;
        for (long position = start; position < end; position = rows.Next(position))
        {
            var row = rows[position];
            if (_sieve?.MayBeIn(row.Text) == false) continue;
            if (IsMerged) row = new(IsInOrder ? row.Sort[equal.Length..] : [], row.Key, row.Text);
            if (!IsInOrder && !_query.Follows(row)) continue;
            if (_last is not null && IndexRow.Compare(row, _last) > 0)
            {
                if (IsInOrder) return;
                continue;
            }
            bool? holds = ItemCondition.AllHold(_others, row.Text, _scratch);
            if (holds is null) Undecided.Add(row);
            if (holds != true) continue;
            Found.Add(row);
            if (Found.Count / 2 >= _wanted) SortAndTrim();
            if (++taken == _wanted && IsInOrder) return;
        }
    }

    private (long Start, long End) RangeOf(SortedRows rows, byte[] equal)
    {
        long start = rows.Seek(equal, isPast: false), end = rows.Seek(equal, isPast: true);
        bool isDescending = _query.OrderBy is [{ IsDescending: true }, ..];
        foreach (var range in _bounds)
        {
            bool excludesFirst = range.Test == (isDescending ? ItemTest.Less : ItemTest.Greater);
            bool excludesLast = range.Test == (isDescending ? ItemTest.Greater : ItemTest.Less);
            start = Math.Max(start, rows.Seek(Bound(isDescending ? range.High : range.Low), isPast: excludesFirst));
            end = Math.Min(end, rows.Seek(Bound(isDescending ? range.Low : range.High), isPast: !excludesLast));
        }
        return (start, end);

        byte[] Bound(ReadOnlySpan<byte> value)
        {
            _scratch.Clear();
            _scratch.Add(equal);
            _scratch.Add(value);
            if (isDescending) _scratch.Invert(equal.Length);
            return _scratch.Bytes.ToArray();
        }
    }

    private void SortAndTrim()
    {
        Found.Sort(IndexRow.Compare);
        if (Found.Count < _wanted) return;
        Found.RemoveRange(_wanted, Found.Count - _wanted);
        _last = Found[^1];
    }
}
