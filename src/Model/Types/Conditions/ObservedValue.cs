namespace Hhs.Model;

/// <summary>
/// Limits the size of the values that a condition reports as having seen, so that explanations stay small even if the object's values are large.
/// </summary>
/// <remarks>A single stored value over 256 bytes, or a whole report over 4,096 bytes, is replaced by <c>{"hash": h, "bytes": n}</c>.</remarks>
internal static class ObservedValue
{
    /// <summary>Returns the value itself, or its hash and length if its canonical text is too long.</summary>
    public static Literal Limit(Literal value, int bytesMax = ValueBytesMax)
    {
        if (value is Literal.Boolean or Literal.Number) return value;
        int length = CanonicalJson.Write(value).Length;
        return length <= bytesMax ? value : Literal.Map.Of(("hash", CanonicalJson.Hash(value).ToString()), ("bytes", length));
    }

    public const int ValueBytesMax = 256;
}
