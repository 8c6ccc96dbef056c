namespace Hhs.Model.Types.Conditions;

/// <summary>Values as explanations show them: bounded, whatever the object holds.</summary>
/// <remarks>A candidate's value over 256 bytes, and anything seen over 4,096, becomes <c>{"hash": h, "bytes": n}</c>.</remarks>
internal static class SeenValue
{
    /// <summary>A value, or where its canonical text is too long, its hash and length.</summary>
    public static Literal Short(Literal value, int bytesMax = ValueBytesMax)
    {
        if (value is Literal.Boolean or Literal.Number) return value;
        int length = CanonicalJson.Write(value).Length;
        return length <= bytesMax ? value : Literal.Map.Of(("hash", CanonicalJson.Hash(value).ToString()), ("bytes", length));
    }

    public const int ValueBytesMax = 256;
}
