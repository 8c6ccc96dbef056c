using System.Diagnostics;

namespace Hhs.Model.Json;

/// <summary>The canonical text of a literal, which hashes and signatures are taken over.</summary>
/// <remarks>
/// No white space; keys in ordinal order; in strings only <c>"</c> and <c>\</c> escaped; numbers as ECMAScript prints them;
/// arrays in the *string* order of their indices (0, 1, 10, 11, 2, ...). Not what System.Text.Json writes, and RFC 8785 only in one <see cref="Spelling"/>.
/// Source: docs/protocol/canonical-text.md#the-text.
/// </remarks>
public static class CanonicalJson
{
    /// <summary>The canonical text as UTF-8 in a new array.</summary>
    public static byte[] Write(Literal literal) => Write(literal, Spelling.Ours);

    /// <summary>The text in a spelling.</summary>
    internal static byte[] Write(Literal literal, Spelling spelling) => InScratch(literal, FormOf(spelling)).ToArray();

    /// <summary>Appends the canonical text to a buffer.</summary>
    public static void Write(Literal literal, JsonBuffer to) => Write(literal, to, Form.Former);

    /// <summary>SHA-256 of the canonical text.</summary>
    public static ContentHash Hash(Literal literal) => Hash(literal, Spelling.Ours);

    /// <summary>SHA-256 of the text in a spelling.</summary>
    internal static ContentHash Hash(Literal literal, Spelling spelling) => ContentHash.Of(InScratch(literal, FormOf(spelling)));

    /// <summary>Whether a hash is that of a literal, in a spelling or in what is taken with it; null for either, as of what was judged before.</summary>
    internal static bool IsHashOf(ContentHash hash, Literal literal, Spelling? spelling = null)
    {
        if (Hash(literal, spelling ?? Spelling.Ours) == hash) return true;
        if (spelling == Spelling.Ours || TwoTexts.Of(literal) is not (not TextDifference.None and var difference)) return false;
        if (spelling is not null && difference == TextDifference.Order) return false;
        return Hash(literal, spelling == Spelling.Rfc8785 ? Spelling.D3c0937 : Spelling.Rfc8785) == hash;
    }

    /// <summary>The text in one of its forms, valid until this thread writes the next.</summary>
    internal static ReadOnlySpan<byte> InScratch(Literal literal, Form form)
    {
        var buffer = _scratch ??= new JsonBuffer();
        buffer.Clear();
        Write(literal, buffer, form);
        return buffer.Written;
    }

    private static Form FormOf(Spelling spelling) => spelling == Spelling.Rfc8785 ? Form.Rfc8785 : Form.Former;

    /// <summary>Appends the text in one of its forms: they differ in the order of arrays and in the escapes.</summary>
    internal static void Write(Literal literal, JsonBuffer to, Form form)
    {
        switch (literal)
        {
            case Literal.Array { Text: { } json } when form == Form.Stored: to.Add(json.Written); break;
            case Literal.Array array: WriteArray(array.Items, to, form); break;
            case Literal.Boolean boolean: to.Add(boolean.Value ? "true"u8 : "false"u8); break;
            case Literal.Map map: WriteMap(map, to, form); break;
            case Literal.Number number: to.Advance(NumberText.Format(number.Value, to.Room(NumberText.BytesMax))); break;
            case Literal.String { Bytes: { } bytes }: to.Add((byte)'"'); to.AddBase64(bytes); to.Add((byte)'"'); break;
            case Literal.String text: WriteString(text.Value, to, form); break;
            default: throw new UnreachableException(literal.GetType().Name);
        }
    }

    private static void WriteString(ReadOnlySpan<char> text, JsonBuffer to, Form form)
    {
        if (form == Form.Former) WriteString(text, to);
        else JsonText.WriteString(text, to, hasShortEscapes: form == Form.Rfc8785);
    }

    /// <summary>Appends a string with its quotes.</summary>
    internal static void WriteString(ReadOnlySpan<char> text, JsonBuffer to)
    {
        to.Add((byte)'"');
        int stop;
        while ((stop = text.IndexOfAny('"', '\\')) >= 0)
        {
            to.AddUtf8(text[..stop]);
            to.Add((byte)'\\');
            to.Add((byte)text[stop]);
            text = text[(stop + 1)..];
        }
        to.AddUtf8(text);
        to.Add((byte)'"');
    }

    private static void WriteMap(Literal.Map map, JsonBuffer to, Form form)
    {
        to.Add((byte)'{');
        bool first = true;
        foreach (var (key, value) in map.Entries)
        {
            if (!first) to.Add((byte)',');
            first = false;
            WriteString(key, to, form);
            to.Add((byte)':');
            Write(value, to, form);
        }
        to.Add((byte)'}');
    }

    private static void WriteArray(ReadOnlySpan<Literal> items, JsonBuffer to, Form form)
    {
        to.Add((byte)'[');
        if (items.Length > 0)
        {
            Write(items[0], to, form);
            int index = 1;
            for (int written = 1; written < items.Length; written++)
            {
                to.Add((byte)',');
                Write(items[index], to, form);
                index = form == Form.Former ? NextInStringOrder(index, items.Length) : index + 1;
            }
        }
        to.Add((byte)']');
    }

    /// <summary>Items of an array in their own order, from that in which they are written.</summary>
    internal static Literal[] InOwnOrder(IReadOnlyList<Literal> written)
    {
        var items = new Literal[written.Count];
        items[0] = written[0];
        for (int i = 1, index = 1; i < items.Length; i++, index = NextInStringOrder(index, items.Length)) items[index] = written[i];
        return items;
    }

    // The original sorts index *strings*, so 10 comes between 1 and 2. The walk over the decimal tree:
    // first child (append a 0), else next sibling, else the nearest ancestor's next sibling.
    private static int NextInStringOrder(int index, int length)
    {
        if ((long)index * 10 < length) return index * 10;
        while (index % 10 == 9 || index + 1 >= length) index /= 10;
        return index + 1;
    }

    /// <summary>Form of the text: canonical in one of its two spellings, or as it travels and is stored.</summary>
    internal enum Form
    {
        /// <summary>See <see cref="Spelling.Ours"/>.</summary>
        Former,
        /// <summary>See <see cref="Spelling.Rfc8785"/>.</summary>
        Rfc8785,
        /// <summary>See <see cref="JsonText"/>.</summary>
        Stored,
    }

    [ThreadStatic] private static JsonBuffer? _scratch;
}
