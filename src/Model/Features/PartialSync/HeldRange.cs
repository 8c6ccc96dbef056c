using System.Text;
using Hhs.Model.States;

namespace Hhs.Model.Parts;

/// <summary>Items of a collection as they were at the base of a part: all that the range had then.</summary>
/// <param name="Collection">The collection's name.</param>
/// <param name="Range">What was asked for.</param>
/// <param name="Items">The items, in order, with their values.</param>
/// <param name="Before">How many elements come before them.</param>
/// <param name="Size">How many elements the collection has.</param>
internal sealed record HeldRange(string Collection, StateRange Range, IReadOnlyList<StateItem> Items, int Before, int Size)
{
    private readonly bool _isAtEnd = Before + Items.Sum(item => (long)item.Size) >= Size;

    /// <summary>Whether an item with a key is in the range, there or not.</summary>
    public bool Covers(ReadOnlyMemory<byte> key)
    {
        if (Range is StateRange.Keys(var from, var upTo)) return StateTree.Compare(key, from) >= 0 && StateTree.Compare(key, upTo) <= 0;
        if (Items.Count == 0) return _isAtEnd;
        return (Before == 0 || StateTree.Compare(key, Items[0].Key) >= 0) && (_isAtEnd || StateTree.Compare(key, Items[^1].Key) <= 0);
    }

    /// <summary>The literal that an item holds.</summary>
    /// <exception cref="InvalidDataException">It is none: whoever claimed the state did not make it as it has to be.</exception>
    public static Literal ValueOf(in StateItem item) =>
        LiteralReader.TryReadCanonical(item.Value.Span, out var literal, out _) ? literal
            : throw new InvalidDataException($"the state has a value that is no literal under '{Reject.Excerpt(Encoding.UTF8.GetString(item.Key.Span))}'");
}
