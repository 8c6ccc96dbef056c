using System.Globalization;
using System.Numerics;
using Hhs.Model.Types.Counter;

namespace Hhs.Model;

/// <summary>The preconditions that a transaction can place on a counter's total: <c>atLeast</c> and <c>atMost</c>.</summary>
/// <remarks>
/// Evaluating either condition also returns the actual total, as a string.
/// A negative addition can make <c>atLeast</c> false, and a positive addition can make <c>atMost</c> false. Source: docs/protocol/types.md.
/// </remarks>
internal static class CounterConditions
{
    /// <summary>Returns the condition of the given kind, or null if the kind is unknown or the argument is invalid.</summary>
    public static ConditionRule<BigInteger>? Of(string kind, Literal argument) => kind switch
    {
        "atLeast" when CounterPayloads.TryReadBound(argument, out var least) => Total(total => total >= least, falsifiedBySign: -1),
        "atMost" when CounterPayloads.TryReadBound(argument, out var most) => Total(total => total <= most, falsifiedBySign: 1),
        _ => null,
    };

    private static ConditionRule<BigInteger> Total(Func<BigInteger, bool> holds, int falsifiedBySign) => new(
        total => (holds(total), total.ToString(CultureInfo.InvariantCulture)),
        operation => CounterPayloads.TryReadAmount(operation["amount"], out long amount) && Math.Sign(amount) == falsifiedBySign);
}
