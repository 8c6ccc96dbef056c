using System.Numerics;
using System.Runtime.CompilerServices;

namespace Hhs.Model;

/// <summary>Numbers the distinct pairs of a key's number and a text, in order of first appearance.</summary>
/// <remarks>
/// A lookup in a <see cref="Dictionary{TKey, TValue}"/> makes several calls, which a browser's interpreter pays dearly for. This hash table makes none.
/// Its hash is a polynomial modulo a prime, at a point that is secret and differs in each process. So a peer cannot force collisions.
/// </remarks>
internal sealed class TextTags
{
    private Pair[] _items = [];
    private int[] _slots = new int[2];   // Each slot holds an item's number plus 1, or 0 if the slot is free. At most half of them are used.

    public int Count { get; private set; }

    public string this[int number] => _items[number].Text;

    /// <summary>Returns the pair's number, or -1.</summary>
    public int Find(int key, ReadOnlySpan<char> text) => _slots[SlotOf(key, text, HashOf(key, text))] - 1;

    /// <summary>Returns the pair's number, and assigns the next number if the pair is new.</summary>
    /// <param name="key">The number of the key.</param>
    /// <param name="text">The text.</param>
    /// <param name="whole">The same text as a string, if the caller has one.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Add(int key, ReadOnlySpan<char> text, string? whole)
    {
        int hash = HashOf(key, text), slot = SlotOf(key, text, hash);
        if (_slots[slot] != 0) return _slots[slot] - 1;
        if (Count == _items.Length) Array.Resize(ref _items, Math.Max(4, IntList.NextCapacity(Count)));
        ref var item = ref _items[Count];
        (item.Text, item.Key, item.Hash) = (whole ?? new string(text), key, hash);
        _slots[slot] = ++Count;
        if (Count * 2L > _slots.Length) Rehash(_slots.Length * 2);
        return Count - 1;
    }

    /// <summary>Ensures capacity for <paramref name="count"/> pairs in total.</summary>
    public void Reserve(int count)
    {
        if (count > _items.Length) Array.Resize(ref _items, count);
        if (count * 2L > _slots.Length) Rehash((int)BitOperations.RoundUpToPowerOf2((uint)count * 2));
    }

    // Returns the pair's slot, or the free slot where it would be inserted.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int SlotOf(int key, ReadOnlySpan<char> text, int hash)
    {
        int[] slots = _slots;
        int mask = slots.Length - 1, slot = hash & mask;
        for (; slots[slot] != 0; slot = (slot + 1) & mask)
        {
            ref var item = ref _items[slots[slot] - 1];
            string other = item.Text;
            if (item.Hash != hash || item.Key != key || other.Length != text.Length) continue;
            int same = 0;
            while (same < text.Length && text[same] == other[same]) same++;
            if (same == text.Length) break;
        }
        return slot;
    }

    private void Rehash(int length)
    {
        int[] slots = new int[length];
        int mask = length - 1;
        for (int number = 0; number < Count; number++)
        {
            int slot = _items[number].Hash & mask;
            while (slots[slot] != 0) slot = (slot + 1) & mask;
            slots[slot] = number + 1;
        }
        _slots = slots;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int HashOf(int key, ReadOnlySpan<char> text)
    {
        // The first coefficient is never 0, so texts of different lengths are different polynomials. The sum stays below 2^33.
        ulong sum = (ulong)key + 1, point = SecretPoint;
        for (int i = 0; i < text.Length; i++)
        {
            sum = (sum * point) + text[i];
            sum = (sum & Prime) + (sum >> PrimeBits);
        }
        // Mix once more, because the evenly spaced sums of similar texts would form clusters in a table with linear probing.
        sum *= point | (1UL << 32) | 1;
        return (int)(((sum ^ (sum >> 32)) * 0x9E3779B97F4A7C15) >> 32);
    }

    private struct Pair
    {
        public string Text;
        public int Key, Hash;
    }

    private const int PrimeBits = 31;
    private const ulong Prime = (1UL << PrimeBits) - 1;

    // .NET seeds the hashes of strings randomly in each process. The point lies between 2^29 and 2^30.
    private static readonly ulong SecretPoint = ((uint)string.GetHashCode("point") >> 3) | (1U << 29);
}
