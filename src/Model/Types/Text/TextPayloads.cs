using Hhs.Model.Types.Sequence;

namespace Hhs.Model.Types.Text;

/// <summary>Builds the payloads that create and change a text.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
public static class TextPayloads
{
    /// <summary>The maximum number of UTF-16 code units in one insert.</summary>
    internal const int UnitsMax = RunOperation.RunLengthMax;

    /// <summary>Returns the payload that creates an empty text.</summary>
    public static Literal.Map Create(string seed) => NativeCreate.Of(TextType.Id, seed);

    /// <summary>Returns the operation that inserts text at an index of a view.</summary>
    /// <exception cref="ArgumentException">The text is empty or too long, or the index is out of range or inside a surrogate pair.</exception>
    public static Literal.Map Insert(TextView view, int index, string text)
    {
        if (text.Length is 0 or > UnitsMax) throw new ArgumentException($"1 to {UnitsMax} UTF-16 units at a time", nameof(text));
        RequireCharacterBoundary(view, index);
        return SequencePayloads.Insert(view.AnchorAt(index), "text", text);
    }

    /// <summary>
    /// Returns the operation that inserts text directly after the character with the id <paramref name="element"/>, wherever that character is now.
    /// </summary>
    /// <remarks>
    /// That character must be the last one of the insert operation that added it. Otherwise the new operation is rejected when it is written.
    /// </remarks>
    /// <exception cref="ArgumentException">The text is empty or too long.</exception>
    internal static Literal.Map InsertBehind(ElementId element, string text)
    {
        if (text.Length is 0 or > UnitsMax) throw new ArgumentException($"1 to {UnitsMax} UTF-16 units at a time", nameof(text));
        return SequencePayloads.Insert(new TreeAnchor(element, TreeSide.Right), "text", text);
    }

    /// <summary>Returns the operations that delete a range of a view. Several operations are needed if the text comes from many inserts.</summary>
    /// <exception cref="ArgumentException">The range is empty or outside the view, or it starts or ends inside a surrogate pair.</exception>
    public static IReadOnlyList<Literal.Map> Delete(TextView view, int index, int count)
    {
        RequireCharacterBoundary(view, index);
        RequireCharacterBoundary(view, index + count);
        return SequencePayloads.Delete(view, index, count);
    }

    /// <summary>Splits a text into chunks that each fit into one insert. No chunk ends inside a surrogate pair.</summary>
    internal static IEnumerable<string> SplitIntoInserts(string text)
    {
        int from = 0;
        do
        {
            int length = Math.Min(text.Length - from, UnitsMax);
            if (from + length < text.Length && char.IsHighSurrogate(text[from + length - 1])) length--;
            yield return text.Substring(from, length);
            from += length;
        }
        while (from < text.Length);
    }

    private static void RequireCharacterBoundary(TextView view, int index)
    {
        if (index > 0 && index < view.Count && char.IsLowSurrogate(view[index]))
            throw new ArgumentException("the index is between the halves of a surrogate pair", nameof(index));
    }
}
