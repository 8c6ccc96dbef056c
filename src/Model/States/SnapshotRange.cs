using System.Text;

namespace Hhs.Model;

/// <summary>All items in one range of a collection, as they were in the snapshot that a partial copy starts from.</summary>
/// <param name="Collection">The collection's name.</param>
/// <param name="Range">The requested range.</param>
/// <param name="Items">The items in order, with their values.</param>
/// <param name="Before">The number of elements before the first item.</param>
/// <param name="Size">The number of elements in the whole collection.</param>
internal sealed record SnapshotRange(string Collection, StateRange Range, IReadOnlyList<StateItem> Items, int Before, int Size)
{
    private readonly bool _isAtEnd = Before + Items.Sum(item => (long)item.Size) >= Size;

    /// <summary>Returns true if the key falls within the range, whether or not an item with that key exists.</summary>
    public bool Covers(ReadOnlyMemory<byte> key)
    {
        if (Range is StateRange.Keys(var from, var upTo)) return StateTree.Compare(key, from) >= 0 && StateTree.Compare(key, upTo) <= 0;
        if (Items.Count == 0) return _isAtEnd;
        return (Before == 0 || StateTree.Compare(key, Items[0].Key) >= 0) && (_isAtEnd || StateTree.Compare(key, Items[^1].Key) <= 0);
    }

    /// <summary>Parses an item's value.</summary>
    /// <exception cref="InvalidDataException">The value is not canonical JSON, so the snapshot's signer built an invalid snapshot.</exception>
    public static Literal ValueOf(in StateItem item) =>
        LiteralReader.TryReadCanonical(item.Value.Span, out var literal, out _) ? literal
            : throw new InvalidDataException($"the snapshot has an invalid JSON value under '{Reject.Excerpt(Encoding.UTF8.GetString(item.Key.Span))}'");
}
