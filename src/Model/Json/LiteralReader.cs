using System.Buffers;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Unicode;

namespace Hhs.Model;

/// <summary>A strict parser that turns untrusted JSON into a <see cref="Literal"/>. It returns a reason for bad input, and never throws.</summary>
/// <remarks>
/// It refuses oversized or too deeply nested text, null, non-finite numbers, invalid UTF-8, trailing bytes, and anything else that RFC 8259 forbids.
/// Like the TypeScript version, it lets the last of duplicate keys win, and replaces a lone surrogate in a string with U+FFFD.
/// Source: RFC 8259; docs/protocol/canonical-text.md#the-text-that-is-sent-and-stored.
/// </remarks>
internal ref struct LiteralReader
{
    private readonly ReadOnlySpan<byte> _text;
    private readonly Source _source;
    private readonly bool _isAscii;
    private int _offset;
    private Reject _error;
    private bool _isCanonical = true;   // See TryReadPayload.

    private LiteralReader(ReadOnlySpan<byte> text, Source source)
    {
        _text = text;
        _source = source;
        _isAscii = Ascii.IsValid(text);
    }

    /// <summary>Parses text that consists of exactly one JSON value.</summary>
    /// <param name="utf8">The JSON text.</param>
    /// <param name="bytesMax">The maximum length of the text, in bytes. Longer text is refused.</param>
    /// <param name="literal">The parsed value, if the result is true.</param>
    /// <param name="why">The reason, if the result is false.</param>
    public static bool TryRead(ReadOnlySpan<byte> utf8, int bytesMax, out Literal literal, out Reject why) =>
        TryRead(utf8, bytesMax, Source.Peer, out literal, out why);

    /// <summary>Parses one JSON value of at most <see cref="Limits.PayloadBytesMax"/> bytes.</summary>
    public static bool TryRead(ReadOnlySpan<byte> utf8, out Literal literal, out Reject why) =>
        TryRead(utf8, Limits.PayloadBytesMax, out literal, out why);

    /// <summary>Parses a received payload, and tells whether its text can be hashed and stored as it is.</summary>
    /// <param name="utf8">The JSON text.</param>
    /// <param name="literal">The parsed value, if the result is true.</param>
    /// <param name="isCanonical">
    /// True only if the text equals the stored form and both canonical forms of the value, and the value is within <see cref="PayloadBounds"/>.
    /// </param>
    /// <param name="why">The reason, if the result is false.</param>
    internal static bool TryReadPayload(ReadOnlySpan<byte> utf8, out Literal literal, out bool isCanonical, out Reject why) =>
        TryRead(utf8, Limits.PayloadBytesMax, Source.Payload, out literal, out isCanonical, out why);

    /// <summary>Parses trusted JSON that <see cref="JsonText"/> has written in this process.</summary>
    internal static Literal ReadTrusted(ReadOnlySpan<byte> utf8) =>
        TryRead(utf8, int.MaxValue, out var literal, out var why) ? literal : throw new UnreachableException(why.Detail);

    /// <summary>Parses JSON from a user or another program. It also refuses numbers that would lose digits as a double, such as 64-bit ids.</summary>
    /// <remarks>
    /// For text from peers or the store, whose numbers are already doubles,
    /// use <see cref="TryRead(ReadOnlySpan{byte}, out Literal, out Reject)"/>.
    /// </remarks>
    public static bool TryReadInput(ReadOnlySpan<byte> utf8, out Literal literal, out Reject why) =>
        TryRead(utf8, Limits.PayloadBytesMax, Source.Person, out literal, out why);

    /// <summary>Parses the output of <see cref="CanonicalJson"/>, which has unescaped control characters and reorders long arrays.</summary>
    /// <remarks>There is no length limit, because one such text can hold all conflicting values of a field.</remarks>
    internal static bool TryReadCanonical(ReadOnlySpan<byte> utf8, out Literal literal, out Reject why) =>
        TryRead(utf8, int.MaxValue, Source.Canonical, out literal, out why);

    private static bool TryRead(ReadOnlySpan<byte> utf8, int bytesMax, Source source, out Literal literal, out Reject why) =>
        TryRead(utf8, bytesMax, source, out literal, out _, out why);

    private static bool TryRead(ReadOnlySpan<byte> utf8, int bytesMax, Source source, out Literal literal, out bool isCanonical, out Reject why)
    {
        isCanonical = false;
        literal = Literal.Boolean.False;
        why = default;
        if (utf8.Length > bytesMax) return Reject.Refuse(RejectCode.OverLimit, $"JSON text of {utf8.Length} bytes, at most {bytesMax} allowed", out why);
        var reader = new LiteralReader(utf8, source);
        if (!reader._isAscii && !Utf8.IsValid(utf8)) return Reject.Refuse(RejectCode.Malformed, "ill-formed UTF-8 in JSON text", out why);
        if (reader.ReadValue(0) is not { } value) { why = reader._error; return false; }
        reader.SkipSpace();
        if (reader._offset != utf8.Length) return Reject.Refuse(RejectCode.Malformed, $"bytes after the JSON value, from offset {reader._offset}", out why);
        (literal, isCanonical) = (value, reader._isCanonical);
        return true;
    }

    private Literal? ReadValue(int depth)
    {
        SkipSpace();
        if (_offset >= _text.Length) return Fail("the JSON text ends in the middle of a value");
        switch (_text[_offset])
        {
            case (byte)'{': return ReadUnparsedMap(depth) ?? ReadMap(depth + 1);
            case (byte)'[': return ReadArray(depth + 1);
            case (byte)'"': return ReadString();
            case (byte)'t': return TryReadKeyword("true"u8) ? Literal.Boolean.True : null;
            case (byte)'f': return TryReadKeyword("false"u8) ? Literal.Boolean.False : null;
            case (byte)'n': return TryReadKeyword("null"u8) ? Fail("null is not a literal") : null;
            default: return ReadNumber();
        }
    }

    // Validation reads a payload and its fields, but mostly not the fields' values. So such a value is parsed only when it is used.
    private Literal.Map? ReadUnparsedMap(int depth)
    {
        if (_source != Source.Payload || depth != FieldValueDepth) return null;
        int start = _offset, end = CanonicalScanner.FindEnd(_text, start, Limits.JsonDepthMax - depth);
        if (end < 0) return null;
        _offset = end;
        return Literal.Map.FromCanonicalText(_text[start..end].ToArray());
    }

    private Literal.String? ReadString()
    {
        if (!TryReadString(out string text, out bool hasEscapes)) return null;
        return hasEscapes ? new(text) : Literal.String.FromWellFormed(text);
    }

    private Literal.Map? ReadMap(int depth)
    {
        if (depth > Limits.JsonTextDepthMax) { FailTooDeep(); return null; }
        if (depth > Limits.JsonDepthMax) _isCanonical = false;
        _offset++;
        SkipSpace();
        if (TryConsume((byte)'}')) return Literal.Map.Empty;
        var fewPairs = default(FewPairs);
        Span<KeyValuePair<string, Literal>> pairs = fewPairs;
        int count = 0;
        bool isSorted = true;
        while (true)
        {
            SkipSpace();
            if (_offset >= _text.Length || _text[_offset] != (byte)'"') { Fail("a key was expected"); return null; }
            string? key = depth == 1 ? ReadOperationKey() : null;
            if (key is null && !TryReadString(out key, out _)) return null;
            SkipSpace();
            if (!TryConsume((byte)':')) { Fail("a colon was expected"); return null; }
            if (ReadValue(depth) is not { } value) return null;
            if (count > 0 && Literal.Map.CompareKeys(pairs[count - 1].Key, key) >= 0) isSorted = _isCanonical = false;
            if (count == pairs.Length) pairs = Copy(pairs, count, count * 2);
            pairs[count++] = new(key, value);
            SkipSpace();
            if (TryConsume((byte)',')) continue;
            if (!TryConsume((byte)'}')) { Fail("a comma or a closing brace was expected"); return null; }
            var all = Copy(pairs, count, count);
            return isSorted ? Literal.Map.FromSorted(all) : Literal.Map.FromPairs(all);
        }
    }

    // A loop, because the library's generic copy is slow in a browser.
    private static KeyValuePair<string, Literal>[] Copy(Span<KeyValuePair<string, Literal>> pairs, int count, int capacity)
    {
        var copy = new KeyValuePair<string, Literal>[capacity];
        for (int i = 0; i < count; i++) copy[i] = pairs[i];
        return copy;
    }

    // Reads one of the keys that most operations have, and returns its constant. That saves a string, and speeds up each later lookup.
    private string? ReadOperationKey()
    {
        var text = _text;
        int start = _offset + 1;
        foreach (string key in OperationKeys)
        {
            int end = start + key.Length, at = start;
            if (end >= text.Length || text[end] != '"') continue;
            while (at < end && text[at] == key[at - start]) at++;
            if (at < end) continue;
            _offset = end + 1;
            return key;
        }
        return null;
    }

    private Literal.Array? ReadArray(int depth)
    {
        if (depth > Limits.JsonTextDepthMax) { FailTooDeep(); return null; }
        if (depth > Limits.JsonDepthMax) _isCanonical = false;
        _offset++;
        SkipSpace();
        if (TryConsume((byte)']')) return new Literal.Array();
        var items = new List<Literal>(4);
        while (true)
        {
            if (ReadValue(depth) is not { } value) return null;
            items.Add(value);
            if (items.Count > SpellingDifferences.SameOrderMax) _isCanonical = false;
            SkipSpace();
            if (TryConsume((byte)',')) continue;
            if (TryConsume((byte)']')) return new Literal.Array(_source == Source.Canonical ? CanonicalJson.ToNaturalOrder(items) : [.. items]);
            Fail("a comma or a closing bracket was expected");
            return null;
        }
    }

    // Parses a number by the grammar of RFC 8259 section 6: an optional minus, no leading zeros, an optional fraction and exponent.
    private Literal.Number? ReadNumber()
    {
        int start = _offset;
        TryConsume((byte)'-');
        int whole = SkipDigits();
        if (whole == 0 || (whole > 1 && _text[_offset - whole] == (byte)'0')) { Fail("a value was expected"); return null; }
        if (TryConsume((byte)'.') && SkipDigits() == 0) { Fail("a digit was expected after the point"); return null; }
        if (_offset < _text.Length && (_text[_offset] | 0x20) == 'e')
        {
            _offset++;
            if (!TryConsume((byte)'+')) TryConsume((byte)'-');
            if (SkipDigits() == 0) { Fail("a digit was expected in the exponent"); return null; }
        }
        var digits = _text[start.._offset];
        if (digits.Length == whole && whole <= NumberText.ExactDigitsMax) return new Literal.Number(WholeNumberOf(digits));
        if (!double.TryParse(digits, NumberStyles.Float, CultureInfo.InvariantCulture, out double value) || !double.IsFinite(value))
        {
            Fail("a number that is not finite");
            return null;
        }
        if (_source == Source.Person && !NumberText.FitsDouble(digits, value))
        {
            string written = Reject.Excerpt(Encoding.ASCII.GetString(digits));
            _error = new(RejectCode.OverLimit, $"the number {written} would become {new Literal.Number(value)}: write it as text, in quotes");
            return null;
        }
        if (_source == Source.Payload && !NumberText.IsFormatted(digits, value)) _isCanonical = false;
        return new Literal.Number(value);
    }

    // A short number of only digits is exact and canonical. The library's parser is slow in a browser.
    private static long WholeNumberOf(ReadOnlySpan<byte> digits)
    {
        long value = 0;
        foreach (byte digit in digits) value = (value * 10) + (digit - '0');
        return value;
    }

    private int SkipDigits()
    {
        int start = _offset;
        while (_offset < _text.Length && _text[_offset] is >= (byte)'0' and <= (byte)'9') _offset++;
        return _offset - start;
    }

    private bool TryReadString(out string value, out bool hasEscapes)
    {
        (value, hasEscapes) = ("", false);
        int start = ++_offset;
        int end = FindSpecialByte(start);
        if (end == _text.Length) { Fail("a string that does not end"); return false; }
        _offset = end;
        if (_text[_offset] == (byte)'"')
        {
            var bytes = _text[start.._offset++];
            // Latin-1 decodes ASCII in one pass, while UTF-8 needs two.
            value = _isAscii ? Encoding.Latin1.GetString(bytes) : Encoding.UTF8.GetString(bytes);
            return true;
        }
        hasEscapes = true;
        return TryReadEscapedString(start, out value);
    }

    // Returns the offset of the next quote, backslash or control character. Short strings use a plain loop, to avoid JIT-compiling the vectorized search.
    private readonly int FindSpecialByte(int at)
    {
        var text = _text;
        int end = at + Math.Min(text.Length - at, JsonText.LongString);
        while (at < end && text[at] is >= 0x20 and not (byte)'"' and not (byte)'\\') at++;
        return at < end || at == _text.Length ? at : at + FindSpecialByteVectorized(_text[at..]);
    }

    private static int FindSpecialByteVectorized(ReadOnlySpan<byte> rest)
    {
        // Search one chunk at a time, to avoid quadratic time.
        // Each call first looks for a quote or backslash, and then for an earlier control character.
        // Without chunks, a long string would be scanned to its end once for each control character in it.
        for (int at = 0; at < rest.Length; at += JsonText.LongString)
        {
            var piece = rest.Slice(at, Math.Min(rest.Length - at, JsonText.LongString));
            int mark = piece.IndexOfAny((byte)'"', (byte)'\\');
            int control = (mark < 0 ? piece : piece[..mark]).IndexOfAnyInRange((byte)0, (byte)0x1f);
            if (control >= 0) return at + control;
            if (mark >= 0) return at + mark;
        }
        return rest.Length;
    }

    private bool TryReadEscapedString(int start, out string value)
    {
        value = "";
        int close = start;
        while (true)
        {
            close = FindSpecialByte(close);
            if (close == _text.Length) { Fail("a string that does not end"); return false; }
            if (_text[close] == (byte)'"') break;
            if (_text[close] < 0x20)
            {
                if (_source != Source.Canonical) { Fail("a control character in a string must be escaped"); return false; }
                close++;
                continue;
            }
            close += 2;   // Skip the escaped character too, because it can be a quote.
            if (close > _text.Length) { Fail("a string that does not end"); return false; }
        }

        // The result has at most one UTF-16 code unit per input byte, both for escapes and for UTF-8 sequences.
        char[] units = ArrayPool<char>.Shared.Rent(close - start);
        try
        {
            int length = 0;
            _offset = start;
            while (_offset < close)
            {
                if (_text[_offset] != (byte)'\\')
                {
                    int run = _text[_offset..close].IndexOf((byte)'\\');
                    if (run < 0) run = close - _offset;
                    length += Encoding.UTF8.GetChars(_text.Slice(_offset, run), units.AsSpan(length));
                    _offset += run;
                    continue;
                }
                if (!TryReadEscape(close, out char unit)) return false;
                units[length++] = unit;
            }
            _offset = close + 1;
            value = new string(units, 0, length);
            return true;
        }
        finally
        {
            ArrayPool<char>.Shared.Return(units);
        }
    }

    private bool TryReadEscape(int close, out char unit)
    {
        byte escape = _text[_offset + 1];
        _offset += 2;
        if (escape is not ((byte)'"' or (byte)'\\')) _isCanonical = false;
        if (_source == Source.Canonical && escape is not ((byte)'"' or (byte)'\\'))
        {
            unit = default;
            Fail("an escape that canonical text does not have");
            return false;
        }
        switch (escape)
        {
            case (byte)'"': unit = '"'; return true;
            case (byte)'\\': unit = '\\'; return true;
            case (byte)'/': unit = '/'; return true;
            case (byte)'b': unit = '\b'; return true;
            case (byte)'f': unit = '\f'; return true;
            case (byte)'n': unit = '\n'; return true;
            case (byte)'r': unit = '\r'; return true;
            case (byte)'t': unit = '\t'; return true;
            case (byte)'u' when _offset + 4 <= close && TryParseHex(_text.Slice(_offset, 4), out unit): _offset += 4; return true;
            default: unit = default; Fail("an unknown escape in a string"); return false;
        }
    }

    private static bool TryParseHex(ReadOnlySpan<byte> four, out char unit)
    {
        int value = 0;
        unit = default;
        foreach (byte digit in four)
        {
            int nibble = digit switch
            {
                >= (byte)'0' and <= (byte)'9' => digit - '0',
                >= (byte)'a' and <= (byte)'f' => digit - 'a' + 10,
                >= (byte)'A' and <= (byte)'F' => digit - 'A' + 10,
                _ => -1,
            };
            if (nibble < 0) return false;
            value = (value << 4) | nibble;
        }
        unit = (char)value;
        return true;
    }

    private bool TryReadKeyword(ReadOnlySpan<byte> word)
    {
        if (_text[_offset..].StartsWith(word)) { _offset += word.Length; return true; }
        Fail("a value was expected");
        return false;
    }

    private bool TryConsume(byte expected)
    {
        if (_offset >= _text.Length || _text[_offset] != expected) return false;
        _offset++;
        return true;
    }

    private void SkipSpace()
    {
        while (_offset < _text.Length && (_text[_offset] is (byte)' ' or (byte)'\n' or (byte)'\r' or (byte)'\t'))
        {
            _offset++;
            _isCanonical = false;
        }
    }

    private Literal? Fail(string detail)
    {
        _error = new(RejectCode.Malformed, $"{detail}, at offset {_offset} of the JSON text");
        return null;
    }

    private void FailTooDeep() => _error = new(RejectCode.OverLimit, $"JSON nested deeper than {Limits.JsonTextDepthMax}");

    private const int FieldValueDepth = 2;

    private static readonly string[] OperationKeys = ["action", "author", "fields", "nonce", "signature"];

    [InlineArray(8)]
    private struct FewPairs
    {
        private KeyValuePair<string, Literal> _first;
    }

    // The origin of the text, which selects the parsing rules.
    private enum Source { Peer, Payload, Person, Canonical }
}
