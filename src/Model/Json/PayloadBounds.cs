namespace Hhs.Model.Json;

/// <summary>Bounds of any payload: the text that it is stored and sent as must be readable again.</summary>
/// <remarks>
/// What came from a peer has passed <see cref="LiteralReader"/>, but one literal has many texts: <c>1e20</c> is written out as 21
/// digits. What is made here has passed nothing. An entry that nobody could read back would be lost to its own node and refused by all
/// others, so it is not admitted. The verdict depends on the literal alone, so replicas agree.
/// </remarks>
internal static class PayloadBounds
{
    /// <summary>Why the literal is none; null if it can be a payload. Errors: <see cref="RejectCode.OverLimit"/>.</summary>
    /// <param name="payload">The literal.</param>
    /// <param name="depthMax">Deepest nesting that its object takes.</param>
    /// <param name="refusesLoneSurrogates">Whether the object takes no half surrogate pairs in keys. Errors: <see cref="RejectCode.Malformed"/>, too.</param>
    public static Reject? Check(Literal payload, int depthMax = Limits.JsonDepthMax, bool refusesLoneSurrogates = false)
    {
        long most = 0;
        if (!TryMeasure(payload, depthMax, ref most)) return new(RejectCode.OverLimit, $"a payload is nested at most {depthMax} levels deep");
        if (refusesLoneSurrogates && HasLoneSurrogate(payload)) return new(RejectCode.Malformed, "a key has half a surrogate pair");
        if (most <= Limits.PayloadBytesMax || JsonText.Write(payload).Length <= Limits.PayloadBytesMax) return null;
        return new(RejectCode.OverLimit, $"a payload has at most {Limits.PayloadBytesMax} bytes of JSON text");
    }

    // Adds what the text takes at most; false where it is nested too deep.
    private static bool TryMeasure(Literal literal, int depthLeft, ref long bytes)
    {
        switch (literal)
        {
            case Literal.Array array:
                if (depthLeft == 0) return false;
                bytes += 2 + array.Items.Length;
                foreach (var item in array.Items)
                {
                    if (!TryMeasure(item, depthLeft - 1, ref bytes)) return false;
                }
                return true;
            case Literal.Map map:
                if (depthLeft == 0) return false;
                bytes += 2;
                foreach (var (key, value) in map.Entries)
                {
                    bytes += MostBytesOf(key) + 2;
                    if (!TryMeasure(value, depthLeft - 1, ref bytes)) return false;
                }
                return true;
            case Literal.String { Bytes: { } raw }: bytes += 6 + (2L * raw.Length); return true;
            case Literal.String text: bytes += MostBytesOf(text.Value); return true;
            default: bytes += NumberText.BytesMax; return true;
        }
    }

    private static bool HasLoneSurrogate(Literal literal)
    {
        switch (literal)
        {
            case Literal.Array array:
                foreach (var item in array.Items) if (HasLoneSurrogate(item)) return true;
                return false;
            case Literal.Map map:
                foreach (var (key, value) in map.Entries) if (Surrogates.FirstLone(key) >= 0 || HasLoneSurrogate(value)) return true;
                return false;
            default: return false;
        }
    }

    // A unit escaped as \u0000 takes six bytes.
    private static long MostBytesOf(string text) => 2 + (6L * text.Length);
}
