using System.Numerics;

namespace Hhs.Model;

/// <summary>Assigns the numbers 0, 1, 2, ... to distinct values in order of first appearance, and maps in both directions.</summary>
/// <remarks>
/// An open-addressing hash table stores only indexes into the array of values, which takes about a third of the memory of a
/// <see cref="Dictionary{TKey, TValue}"/>. The values' hash codes are seeded per process, so a peer cannot force collisions.
/// One thread may add while other threads look up. That is safe because a value is written before its slot,
/// and a resized table is filled before it is published.
/// </remarks>
internal sealed class InternTable<T>
    where T : IEquatable<T>
{
    private T[] _values;
    private int[] _slots;   // Each slot holds a value's number plus 1, or 0 if the slot is free.

    public InternTable() => (_values, _slots) = (new T[8], new int[16]);

    /// <summary>Takes ownership of an array whose first <paramref name="count"/> items are the initial values.</summary>
    /// <exception cref="ArgumentException">Two of the values are equal.</exception>
    public InternTable(T[] values, int count)
    {
        _values = values;
        int[] slots = new int[Math.Max(16, (int)BitOperations.RoundUpToPowerOf2((uint)values.Length * 2))];
        int mask = slots.Length - 1;
        for (int number = 0; number < count; number++)
        {
            int slot = values[number].GetHashCode() & mask;
            for (; slots[slot] != 0; slot = (slot + 1) & mask)
                if (values[slots[slot] - 1].Equals(values[number])) throw new ArgumentException("a value occurs twice", nameof(values));
            slots[slot] = number + 1;
        }
        (_slots, Count) = (slots, count);
    }

    public int Count { get; private set; }

    public ref readonly T this[int number] => ref _values[number];

    public ReadOnlySpan<T> Values => _values.AsSpan(0, Count);

    public bool TryFind(T value, out int number)
    {
        int[] slots = Volatile.Read(ref _slots);
        number = slots[SlotOf(slots, value)] - 1;
        return number >= 0;
    }

    /// <summary>Returns the value's number, and assigns the next number if the value is new.</summary>
    public int Add(T value, out bool isNew)
    {
        int slot = SlotOf(_slots, value);
        isNew = _slots[slot] == 0;
        if (!isNew) return _slots[slot] - 1;
        if (Count == _values.Length) Array.Resize(ref _values, Math.Max(8, IntList.NextCapacity(Count)));
        _values[Count] = value;
        Volatile.Write(ref _slots[slot], ++Count);
        if (Count * 2L > _slots.Length) Rehash(_slots.Length * 2);
        return Count - 1;
    }

    /// <summary>Ensures capacity for <paramref name="count"/> values in total.</summary>
    public void Reserve(int count)
    {
        if (count > _values.Length) Array.Resize(ref _values, count);
        if (count * 2L > _slots.Length) Rehash((int)BitOperations.RoundUpToPowerOf2((uint)count * 2));
    }

    // Returns the value's slot, or the free slot where it would be inserted. Uses linear probing, and the table is at most half full.
    private int SlotOf(int[] slots, T value)
    {
        int mask = slots.Length - 1, slot = value.GetHashCode() & mask;
        while (Volatile.Read(ref slots[slot]) is var taken && taken != 0 && !_values[taken - 1].Equals(value)) slot = (slot + 1) & mask;
        return slot;
    }

    private void Rehash(int length)
    {
        int[] slots = new int[length];
        int mask = slots.Length - 1;
        for (int number = 0; number < Count; number++)
        {
            int slot = _values[number].GetHashCode() & mask;
            while (slots[slot] != 0) slot = (slot + 1) & mask;
            slots[slot] = number + 1;
        }
        Volatile.Write(ref _slots, slots);
    }
}
