using System.Diagnostics;

namespace Hhs.Model.Json;

/// <summary>Writes canonical JSON: the one exact text of a value over which hashes and signatures are computed.</summary>
/// <remarks>
/// There is no white space, and keys are in ordinal order. Strings escape only <c>"</c> and <c>\</c>. Numbers are formatted as in ECMAScript.
/// Array items are ordered by their indexes compared as strings (0, 1, 10, 11, 2, ...). So the text differs from System.Text.Json and from RFC 8785.
/// Objects that follow newer TypeScript versions use RFC 8785 instead. Source: docs/protocol/canonical-text.md#the-text.
/// </remarks>
public static class CanonicalJson
{
    /// <summary>Returns the canonical JSON as UTF-8 in a new array.</summary>
    public static byte[] Write(Literal literal) => Write(literal, Spelling.Ours);

    /// <summary>Returns the given form of canonical JSON as UTF-8 in a new array.</summary>
    internal static byte[] Write(Literal literal, Spelling spelling) => WriteToScratch(literal, FormOf(spelling)).ToArray();

    /// <summary>Appends the canonical JSON to a buffer.</summary>
    public static void Write(Literal literal, JsonBuffer to) => Write(literal, to, Form.Former);

    /// <summary>Returns the SHA-256 hash of the canonical JSON.</summary>
    public static ContentHash Hash(Literal literal) => Hash(literal, Spelling.Ours);

    /// <summary>Returns the SHA-256 hash of the given form of canonical JSON.</summary>
    internal static ContentHash Hash(Literal literal, Spelling spelling) => ContentHash.Of(WriteToScratch(literal, FormOf(spelling)));

    /// <summary>
    /// Returns true if <paramref name="hash"/> is the hash of the literal's canonical JSON. <paramref name="spelling"/> selects the form of canonical JSON.
    /// </summary>
    /// <remarks>
    /// If <paramref name="spelling"/> is null, any form is accepted. Use that for entries that were already validated.
    /// <see cref="Spelling.D3c0937"/> also accepts the form of RFC 8785, if the literal has control characters.
    /// </remarks>
    internal static bool IsHashOf(ContentHash hash, Literal literal, Spelling? spelling = null)
    {
        if (Hash(literal, spelling ?? Spelling.Ours) == hash) return true;
        if (spelling is Spelling.Ours or Spelling.Rfc8785) return false;
        var difference = SpellingDifferences.Of(literal);
        if (difference == TextDifference.None || (spelling is not null && difference == TextDifference.Order)) return false;
        return Hash(literal, Spelling.Rfc8785) == hash;
    }

    /// <summary>Writes the text into a per-thread buffer. The result is valid only until the thread's next call.</summary>
    internal static ReadOnlySpan<byte> WriteToScratch(Literal literal, Form form)
    {
        var buffer = EmptyScratch();
        Write(literal, buffer, form);
        return buffer.Written;
    }

    /// <summary>Clears and returns this thread's buffer. It is valid until this thread next writes or hashes a literal without a buffer of its own.</summary>
    internal static JsonBuffer EmptyScratch()
    {
        var buffer = _scratch ??= new JsonBuffer();
        buffer.Clear();
        return buffer;
    }

    private static Form FormOf(Spelling spelling) => spelling == Spelling.Rfc8785 ? Form.Rfc8785 : Form.Former;

    /// <summary>Appends the text in the given form. The forms differ in the order of array items and in escapes.</summary>
    internal static void Write(Literal literal, JsonBuffer to, Form form)
    {
        switch (literal)
        {
            case Literal.Array { Text: { } json } when form == Form.Stored: to.Add(json.Written); break;
            case Literal.Array array: WriteArray(array.Items, to, form); break;
            case Literal.Boolean boolean: to.Add(boolean.Value ? "true"u8 : "false"u8); break;
            case Literal.Map { UnparsedText: { } canonical }: to.Add(canonical); break;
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

    /// <summary>Appends a quoted string, escaping only quotes and backslashes.</summary>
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

    /// <summary>Restores the natural order of array items that were read in canonical order (0, 1, 10, 11, 2, ...).</summary>
    internal static Literal[] ToNaturalOrder(IReadOnlyList<Literal> written)
    {
        var items = new Literal[written.Count];
        items[0] = written[0];
        for (int i = 1, index = 1; i < items.Length; i++, index = NextInStringOrder(index, items.Length)) items[index] = written[i];
        return items;
    }

    // Returns the array index that follows `index` when indexes are sorted as strings: 0, 1, 10, 11, 2, and so on.
    // Older releases of the TypeScript implementation hashed arrays in this order. Append a 0 if that index exists.
    // Otherwise drop last digits until the number can be incremented.
    private static int NextInStringOrder(int index, int length)
    {
        if ((long)index * 10 < length) return index * 10;
        while (index % 10 == 9 || index + 1 >= length) index /= 10;
        return index + 1;
    }

    /// <summary>The output format: one of the two forms of canonical JSON, or the ordinary JSON that is sent and stored.</summary>
    internal enum Form
    {
        /// <summary>The canonical JSON that this library's own data types use. See <see cref="Spelling.Ours"/>.</summary>
        Former,
        /// <summary>The canonical JSON of RFC 8785. See <see cref="Spelling.Rfc8785"/>.</summary>
        Rfc8785,
        /// <summary>Ordinary JSON, as it is sent and stored. See <see cref="JsonText"/>.</summary>
        Stored,
    }

    [ThreadStatic] private static JsonBuffer? _scratch;
}
