using System.Globalization;

namespace Hhs.Model;

/// <summary>Limits and checks for the values in the payloads of this library's own data types.</summary>
internal static class PayloadValue
{
    /// <summary>The maximum length of one value's canonical JSON, in bytes. An operation with a longer value is refused.</summary>
    public const int BytesMax = 65_536;

    /// <summary>The value of <see cref="BytesMax"/> with thousands separators, for error messages.</summary>
    internal static string BytesMaxText => BytesMax.ToString("N0", CultureInfo.InvariantCulture);

    /// <summary>Returns true if the value's canonical JSON is at most <see cref="BytesMax"/> bytes long.</summary>
    internal static bool IsWithinLimit(Literal value) => value switch
    {
        Literal.Boolean or Literal.Number => true,
        // Short strings need no measuring, because a UTF-16 code unit takes at most three bytes in canonical JSON.
        Literal.String text when text.Value.Length <= BytesMax / 4 => true,
        _ => PayloadBounds.IsCertainlyWithin(value, BytesMax) || CanonicalJson.Write(value).Length <= BytesMax,
    };

    /// <summary>
    /// A delegate that does the same check as <see cref="IsWithinLimit"/>. When a payload format uses it, the error message names the size limit.
    /// </summary>
    internal static readonly Func<Literal, bool> WithinLimit = new SizeBound().Accepts;

    private sealed class SizeBound : PayloadBound
    {
        public override bool Accepts(Literal literal) => IsWithinLimit(literal);

        public override string? ExceededLimit(Literal literal) => IsWithinLimit(literal) ? null : AtMost(BytesMax, "bytes in a value");
    }

    /// <summary>Reads an integer. Returns false if the literal is not an integer within the inclusive range.</summary>
    internal static bool TryReadInteger(Literal literal, int min, int max, out int value)
    {
        value = 0;
        if (literal is not Literal.Number { Value: var number } || number < min || number > max || number != Math.Floor(number)) return false;
        value = (int)number;
        return true;
    }
}
