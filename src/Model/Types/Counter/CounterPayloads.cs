using System.Globalization;
using System.Numerics;

namespace Hhs.Model.Types.Counter;

/// <summary>Builds the payloads that create and change a counter.</summary>
public static class CounterPayloads
{
    /// <summary>Returns the payload that creates a counter.</summary>
    public static Literal.Map Create(string seed, long initial = 0) =>
        NativeCreate.Of(CounterType.Id, seed).WithIf("initial", initial == 0 ? null : (Literal)FormatAmount(initial));

    /// <summary>Returns the operation that adds a positive or negative amount.</summary>
    /// <exception cref="ArgumentException">The amount is zero.</exception>
    public static Literal.Map Add(long amount)
    {
        if (amount == 0) throw new ArgumentException("the amount to add must not be 0", nameof(amount));
        return Literal.Map.Of(("action", "add"), ("amount", FormatAmount(amount)));
    }

    /// <summary>
    /// Returns the reason why an operation is invalid for a counter, or null if it is valid.
    /// The caller must first remove the operation's nonce, author and signature.
    /// </summary>
    internal static Reject? Check(Literal.Map operation) => AddFormat.Accepts(operation) ? null
        : new(RejectCode.InvalidOperation, "a counter takes add, with an amount: a 64-bit integer other than 0 as shortest decimal text");

    // Parses a non-zero amount. Amounts are strings, because a JSON number cannot hold every 64-bit integer.
    // Texts such as "+5" or "05" are refused, so that each amount has exactly one encoding.
    internal static bool TryReadAmount(Literal? literal, out long amount)
    {
        amount = 0;
        return literal is Literal.String { Value: var text }
            && long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out amount) && amount != 0 && FormatAmount(amount) == text;
    }

    // Parses the limit of an atLeast or atMost condition: an integer as a string, without a plus sign or leading zeros.
    // BoundUnitsMax allows enough digits for any total, even that of 2^31 additions.
    internal static bool TryReadBound(Literal literal, out BigInteger bound)
    {
        bound = default;
        return literal is Literal.String { Value: { Length: <= BoundUnitsMax } text }
            && BigInteger.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out bound)
            && bound.ToString(CultureInfo.InvariantCulture) == text;
    }

    /// <summary>The maximum length of the bound in an <c>atLeast</c> or <c>atMost</c> condition, in UTF-16 code units.</summary>
    internal const int BoundUnitsMax = 40;

    private static readonly PayloadFormat AddFormat = new(
        ("action", true, PayloadFormat.Constant("add")),
        ("amount", true, amount => TryReadAmount(amount, out _)));

    private static string FormatAmount(long amount) => amount.ToString(CultureInfo.InvariantCulture);
}
