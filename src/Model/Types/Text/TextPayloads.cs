using Hhs.Model.Types.Sequence;

namespace Hhs.Model.Types.Text;

/// <summary>Payloads of a text.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
public static class TextPayloads
{
    /// <summary>Most UTF-16 units of one insert.</summary>
    public const int UnitsMax = RunOperation.RunLengthMax;

    /// <summary>A new, empty text.</summary>
    public static Literal.Map Create(string seed) => NativeCreate.Of(TextType.Id, seed);

    /// <summary>Inserts text before an index of a view.</summary>
    /// <exception cref="ArgumentException">No text, too much, no such index, or an index between the halves of a surrogate pair.</exception>
    public static Literal.Map Insert(TextView view, int index, string text)
    {
        if (text.Length is 0 or > UnitsMax) throw new ArgumentException($"1 to {UnitsMax} UTF-16 units at a time", nameof(text));
        Whole(view, index);
        return SequencePayloads.Insert(view.AnchorAt(index), "text", text);
    }

    /// <summary>Inserts text right behind an element, wherever that is by now.</summary>
    /// <exception cref="ArgumentException">No text, or too much.</exception>
    public static Literal.Map InsertBehind(ElementId element, string text)
    {
        if (text.Length is 0 or > UnitsMax) throw new ArgumentException($"1 to {UnitsMax} UTF-16 units at a time", nameof(text));
        return SequencePayloads.Insert(new TreeAnchor(element, TreeSide.Right), "text", text);
    }

    /// <summary>Deletes a part of what a view shows: one payload, or several when many entries made it.</summary>
    /// <exception cref="ArgumentException">There is no such part, or it begins or ends between the halves of a surrogate pair.</exception>
    public static IReadOnlyList<Literal.Map> Delete(TextView view, int index, int count)
    {
        Whole(view, index);
        Whole(view, index + count);
        return SequencePayloads.Delete(view, index, count);
    }

    /// <summary>Parts of a text that each fit into one insert; none ends within a character.</summary>
    internal static IEnumerable<string> PartsOf(string text)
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

    private static void Whole(TextView view, int index)
    {
        if (index > 0 && index < view.Count && char.IsLowSurrogate(view[index]))
            throw new ArgumentException("between the halves of a surrogate pair", nameof(index));
    }
}
