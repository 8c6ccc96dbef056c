using System.Buffers;

namespace Hhs.Protocols.Wire;

/// <summary>Splits one JSON object or array into its members, without parsing them.</summary>
/// <remarks>
/// A message has only a few top-level fields. Slicing it takes one vectorized pass and no allocation, and each slice then goes to a suitable parser.
/// The reader is not recursive, so deep nesting cannot overflow the stack.
/// </remarks>
internal ref struct JsonParts
{
    private readonly ReadOnlySpan<byte> _text;
    private readonly byte _close;
    private int _at;
    private bool _first = true;

    private JsonParts(ReadOnlySpan<byte> text, byte close)
    {
        _text = text;
        _close = close;
    }

    /// <summary>Whether a syntax error has been found so far. The value is final once reading the next member has returned false.</summary>
    public bool Broken { get; private set; }

    public static JsonParts OfArray(ReadOnlySpan<byte> text) => Of(text, (byte)'[', (byte)']');

    public static JsonParts OfMap(ReadOnlySpan<byte> text) => Of(text, (byte)'{', (byte)'}');

    private static JsonParts Of(ReadOnlySpan<byte> text, byte open, byte close)
    {
        var parts = new JsonParts(text, close);
        parts.SkipSpace();
        if (!parts.Take(open)) parts.Broken = true;
        return parts;
    }

    /// <summary>Reads the next item of an array. Returns false at the end, or on a syntax error.</summary>
    public bool Next(out ReadOnlySpan<byte> value)
    {
        value = default;
        return Advance() && TryValue(out value);
    }

    /// <summary>Reads the next field of an object. The key still has its quotes and escapes. Returns false at the end, or on a syntax error.</summary>
    public bool Next(out ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        key = value = default;
        if (!Advance()) return false;
        int start = _at;
        if (!SkipString()) return Break();
        key = _text[start.._at];
        SkipSpace();
        if (!Take((byte)':')) return Break();
        SkipSpace();
        return TryValue(out value);
    }

    // Moves to the next member, past any comma. Returns false at the closing bracket, which must end the text.
    private bool Advance()
    {
        if (Broken) return false;
        SkipSpace();
        if (Take(_close))
        {
            SkipSpace();
            if (_at != _text.Length) Broken = true;
            return false;
        }
        if (!_first && !Take((byte)',')) return Break();
        _first = false;
        SkipSpace();
        return true;
    }

    private bool TryValue(out ReadOnlySpan<byte> value)
    {
        value = default;
        int start = _at;
        if (_at >= _text.Length) return Break();
        bool whole = _text[_at] switch
        {
            (byte)'"' => SkipString(),
            (byte)'{' or (byte)'[' => SkipNested(),
            _ => SkipWord(),
        };
        if (!whole) return Break();
        value = _text[start.._at];
        return true;
    }

    private bool SkipNested()
    {
        int depth = 0;
        do
        {
            int stop = _text[_at..].IndexOfAny(Structure);
            if (stop < 0) return false;
            _at += stop;
            switch (_text[_at])
            {
                case (byte)'"':
                    if (!SkipString()) return false;
                    continue;
                case (byte)'{' or (byte)'[': depth++; break;
                default: depth--; break;
            }
            _at++;
        }
        while (depth > 0);
        return true;
    }

    private bool SkipString()
    {
        if (!Take((byte)'"')) return false;
        while (true)
        {
            int stop = _text[_at..].IndexOfAny((byte)'"', (byte)'\\');
            if (stop < 0) return false;
            _at += stop + 1;
            if (_text[_at - 1] == (byte)'"') return true;
            if (++_at > _text.Length) return false;   // Skip the escaped character, which may be a quote.
        }
    }

    private bool SkipWord()
    {
        int length = _text[_at..].IndexOfAny(WordEnds);
        if (length < 0) length = _text.Length - _at;
        _at += length;
        return length > 0;
    }

    private bool Take(byte expected)
    {
        if (_at >= _text.Length || _text[_at] != expected) return false;
        _at++;
        return true;
    }

    private void SkipSpace()
    {
        while (_at < _text.Length && (_text[_at] is (byte)' ' or (byte)'\n' or (byte)'\r' or (byte)'\t')) _at++;
    }

    private bool Break()
    {
        Broken = true;
        return false;
    }

    private static readonly SearchValues<byte> Structure = SearchValues.Create("\"{}[]"u8);
    private static readonly SearchValues<byte> WordEnds = SearchValues.Create(",]} \n\r\t:\"{["u8);
}
