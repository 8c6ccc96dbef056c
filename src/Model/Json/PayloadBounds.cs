namespace Hhs.Model;

/// <summary>Checks the size and depth limits of all payloads, so that a payload's stored JSON can always be parsed again.</summary>
/// <remarks>
/// The parser's limits are not enough. A received payload can grow when it is written again: <c>1e20</c> becomes 21 digits.
/// A locally created payload never passed the parser at all. An unreadable entry would be lost on its own node and refused by all others.
/// The result depends only on the literal, so all replicas agree.
/// </remarks>
internal static class PayloadBounds
{
    /// <summary>
    /// Returns the reason why the literal cannot be a payload, or null if it is within the limits. Errors: <see cref="RejectCode.OverLimit"/>.
    /// </summary>
    /// <param name="payload">The literal to check.</param>
    /// <param name="depthMax">The maximum nesting depth that the object allows.</param>
    /// <param name="refusesLoneSurrogates">True to refuse keys with lone surrogates as <see cref="RejectCode.Malformed"/>.</param>
    public static Reject? Check(Literal payload, int depthMax = Limits.JsonDepthMax, bool refusesLoneSurrogates = false)
    {
        long most = 0;
        if (!TryMeasure(payload, depthMax, ref most)) return new(RejectCode.OverLimit, $"a payload is nested at most {depthMax} levels deep");
        if (refusesLoneSurrogates && HasLoneSurrogate(payload)) return new(RejectCode.Malformed, "a key has half a surrogate pair");
        if (most <= Limits.PayloadBytesMax || JsonText.Write(payload).Length <= Limits.PayloadBytesMax) return null;
        return new(RejectCode.OverLimit, $"a payload has at most {Limits.PayloadBytesMax} bytes of JSON text");
    }

    /// <summary>Returns true if the literal's JSON is certain to have at most this many bytes. That is much cheaper to find out than the length.</summary>
    public static bool IsCertainlyWithin(Literal literal, int bytesMax)
    {
        if (literal is Literal.Map { UnparsedText: { } text }) return text.Length <= bytesMax;
        long most = 0;
        return TryMeasure(literal, Limits.JsonDepthMax, ref most) && most <= bytesMax;
    }

    // Adds an upper bound of the literal's JSON length to bytes. Returns false if the literal is nested too deeply.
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
                    bytes += MaxBytesOf(key) + 2;
                    if (!TryMeasure(value, depthLeft - 1, ref bytes)) return false;
                }
                return true;
            case Literal.String { Bytes: { } raw }: bytes += 6 + (2L * raw.Length); return true;
            case Literal.String text: bytes += MaxBytesOf(text.Value); return true;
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

    // In the worst case, each code unit is escaped like \u0000 and takes six bytes.
    private static long MaxBytesOf(string text) => 2 + (6L * text.Length);
}
