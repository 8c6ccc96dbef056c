using System.Runtime.CompilerServices;

namespace Hhs.Model;

/// <summary>A growable list of integers. It is a struct to save memory, because a log holds very many short lists.</summary>
internal struct IntList
{
    private int[]? _items;

    public int Count { get; private set; }

    public readonly int this[int index] => _items![index];

    public readonly ReadOnlySpan<int> Span => _items.AsSpan(0, Count);

    /// <summary>
    /// Returns a range of the list. This is safe while another thread appends, provided that the values in the range are already visible to
    /// the calling thread.
    /// </summary>
    public readonly ReadOnlySpan<int> Slice(int start, int length) => _items.AsSpan(start, length);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Add(int value)
    {
        if (_items is null || Count == _items.Length) Grow();
        _items![Count++] = value;
    }

    public void AddRange(ReadOnlySpan<int> values)
    {
        Reserve(Count + values.Length);
        values.CopyTo(_items.AsSpan(Count));
        Count += values.Length;
    }

    /// <summary>Removes all values after the first <paramref name="count"/>.</summary>
    public void Truncate(int count) => Count = count;

    /// <summary>Adds <paramref name="count"/> consecutive integers, starting with <paramref name="first"/>.</summary>
    public void AddRun(int first, int count)
    {
        Reserve(Count + count);
        var items = _items.AsSpan(Count, count);
        for (int i = 0; i < items.Length; i++) items[i] = first + i;
        Count += count;
    }

    /// <summary>Ensures capacity for <paramref name="count"/> values in total.</summary>
    public void Reserve(int count)
    {
        if (count > (_items?.Length ?? 0)) Array.Resize(ref _items, count);
    }

    /// <summary>Returns the next capacity for a full array. Short arrays double, and long arrays grow by a quarter to waste less memory.</summary>
    public static int NextCapacity(int length) => length < SlowGrowthThreshold ? length * 2 : length + (length / 4);

    public readonly void Set(int index, int value) => _items![index] = value;

    public void Insert(int index, int value)
    {
        Add(value);
        Array.Copy(_items!, index, _items!, index + 1, Count - 1 - index);
        _items![index] = value;
    }

    /// <summary>Returns how many values are less than the bound. The list must be sorted.</summary>
    public readonly int CountBelow(int bound)
    {
        int low = 0, high = Count;
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            if (_items![middle] < bound) low = middle + 1; else high = middle;
        }
        return low;
    }

    private void Grow() => Array.Resize(ref _items, Count == 0 ? 2 : NextCapacity(Count));

    private const int SlowGrowthThreshold = 1 << 18;
}
