using System.Globalization;
using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Types.Sequence;

/// <summary>The stable id of a position in a list or text: either the n-th element that an entry inserted, or the destination that a move created.</summary>
/// <param name="Entry">The hash of the insert or move entry.</param>
/// <param name="Offset">The element's index within the insert, or 0 for a move.</param>
[JsonConverter(typeof(ElementIdConverter))]
public readonly record struct ElementId(ContentHash Entry, int Offset)
{
    /// <summary>Returns the id in the form that payloads use: an array of the hash and the offset.</summary>
    internal Literal.Array ToLiteral() => new(Entry.ToString(), (double)Offset);

    /// <summary>Reads an id from a payload. Returns false unless the value is an array of a hash and a non-negative integer.</summary>
    internal static bool TryRead(Literal? literal, out ElementId id)
    {
        id = default;
        if (literal is not Literal.Array { Items.Length: 2 } pair || pair.Items[0] is not Literal.String text) return false;
        if (!ContentHash.TryParse(text.Value, out var entry) || !PayloadValue.TryReadInteger(pair.Items[1], 0, int.MaxValue - 1, out int offset)) return false;
        id = new(entry, offset);
        return true;
    }

    /// <summary>Returns the id as <c>HASH.OFFSET</c>, for example to store a user's cursor in a file or a URL.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Entry}.{Offset}");

    /// <summary>Parses the format of <see cref="ToString"/>. Returns false if the text is invalid.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out ElementId id)
    {
        id = default;
        if (text.Length < ContentHash.TextLength + 2 || text[ContentHash.TextLength] != '.') return false;
        if (!ContentHash.TryParse(text[..ContentHash.TextLength], out var entry)) return false;
        if (!int.TryParse(text[(ContentHash.TextLength + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out int offset)) return false;
        id = new(entry, offset);
        return true;
    }
}

/// <summary>A list or text orders its elements in a tree. This value says whether an element is a left or a right child of its parent.</summary>
[JsonConverter(typeof(NamedEnumConverter<TreeSide>))]
public enum TreeSide
{
    /// <summary>Before the parent.</summary>
    Left,
    /// <summary>After the parent.</summary>
    Right,
}

/// <summary>The destination of an insert or move in a list or text: a left or right child of an existing position or of the root.</summary>
/// <param name="Parent">The parent position, or null for the root. The root has only right children.</param>
/// <param name="Side">The side of the parent.</param>
public readonly record struct TreeAnchor(ElementId? Parent, TreeSide Side);
