using System.Buffers;

namespace Hhs.Protocols;

/// <summary>Splits one JSON object or array into its members, without parsing them.</summary>
/// <remarks>
/// A message has only a few top-level fields. Slicing it takes one vectorized pass and no allocation, and each slice then goes to a suitable parser.
/// The reader is not recursive, so deep nesting cannot overflow the stack.
/// </remarks>
internal ref struct JsonSlicer
{
    private readonly ReadOnlySpan<byte> _text;
    private readonly byte _close;
    private int _position;
    private bool _first = true;

    private JsonSlicer(ReadOnlySpan<byte> text, byte close)
    {
        _text = text;
        _close = close;
    }

    /// <summary>Whether a syntax error has been found so far. The value is final once reading the next member has returned false.</summary>
    public bool IsMalformed { get; private set; }

    public static JsonSlicer OfArray(ReadOnlySpan<byte> text) => Of(text, (byte)'[', (byte)']');

    public static JsonSlicer OfMap(ReadOnlySpan<byte> text) => Of(text, (byte)'{', (byte)'}');

    private static JsonSlicer Of(ReadOnlySpan<byte> text, byte open, byte close)
    {
        var parts = new JsonSlicer(text, close);
        parts.SkipSpace();
        if (!parts.TryConsume(open)) parts.IsMalformed = true;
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
        int start = _position;
        if (!SkipString()) return Fail();
        key = _text[start.._position];
        SkipSpace();
        if (!TryConsume((byte)':')) return Fail();
        SkipSpace();
        return TryValue(out value);
    }

    // Moves to the next member, past any comma. Returns false at the closing bracket, which must end the text.
    private bool Advance()
    {
        if (IsMalformed) return false;
        SkipSpace();
        if (TryConsume(_close))
        {
            SkipSpace();
            if (_position != _text.Length) IsMalformed = true;
            return false;
        }
        if (!_first && !TryConsume((byte)',')) return Fail();
        _first = false;
        SkipSpace();
        return true;
    }

    private bool TryValue(out ReadOnlySpan<byte> value)
    {
        value = default;
        int start = _position;
        if (_position >= _text.Length) return Fail();
        bool isComplete = _text[_position] switch
        {
            (byte)'"' => SkipString(),
            (byte)'{' or (byte)'[' => SkipNested(),
            _ => SkipWord(),
        };
        if (!isComplete) return Fail();
        value = _text[start.._position];
        return true;
    }

    private bool SkipNested()
    {
        int depth = 0;
        do
        {
            int stop = _text[_position..].IndexOfAny(Structure);
            if (stop < 0) return false;
            _position += stop;
            switch (_text[_position])
            {
                case (byte)'"':
                    if (!SkipString()) return false;
                    continue;
                case (byte)'{' or (byte)'[': depth++; break;
                default: depth--; break;
            }
            _position++;
        }
        while (depth > 0);
        return true;
    }

    private bool SkipString()
    {
        if (!TryConsume((byte)'"')) return false;
        while (true)
        {
            int stop = _text[_position..].IndexOfAny((byte)'"', (byte)'\\');
            if (stop < 0) return false;
            _position += stop + 1;
            if (_text[_position - 1] == (byte)'"') return true;
            if (++_position > _text.Length) return false;   // Skip the escaped character, which may be a quote.
        }
    }

    private bool SkipWord()
    {
        int length = _text[_position..].IndexOfAny(WordEnds);
        if (length < 0) length = _text.Length - _position;
        _position += length;
        return length > 0;
    }

    private bool TryConsume(byte expected)
    {
        if (_position >= _text.Length || _text[_position] != expected) return false;
        _position++;
        return true;
    }

    private void SkipSpace()
    {
        while (_position < _text.Length && (_text[_position] is (byte)' ' or (byte)'\n' or (byte)'\r' or (byte)'\t')) _position++;
    }

    private bool Fail()
    {
        IsMalformed = true;
        return false;
    }

    private static readonly SearchValues<byte> Structure = SearchValues.Create("\"{}[]"u8);
    private static readonly SearchValues<byte> WordEnds = SearchValues.Create(",]} \n\r\t:\"{["u8);
}
