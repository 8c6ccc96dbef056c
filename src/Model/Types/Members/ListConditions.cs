using Hhs.Model.Types.Conditions;

namespace Hhs.Model;

/// <summary>The condition <c>length</c> on lists, and helpers for the condition <c>elementAt</c>.</summary>
internal static class ListConditions
{
    /// <summary>
    /// Creates the condition <c>{"length": {"min": n, "max": m}}</c>, whose observed value is the length. Returns null for an invalid argument.
    /// </summary>
    /// <param name="argument">A map with <c>min</c>, <c>max</c> or both.</param>
    /// <param name="count">
    /// A function <c>(at, from)</c> that returns the list's length at the version <c>at</c>. It uses the permissions known at the later version <c>from</c>.
    /// </param>
    /// <param name="canShrink">Returns true if an operation could make the list shorter.</param>
    /// <param name="canGrow">Returns true if an operation could make the list longer.</param>
    public static Condition? Length(
        Literal argument, Func<DagVersion, DagVersion, int> count, Func<Literal.Map, bool> canShrink, Func<Literal.Map, bool> canGrow)
    {
        if (!Bounds.Accepts(argument) || argument is not Literal.Map { Count: > 0 } bounds) return null;
        if (!TryBound(bounds, "min", out int? min) || !TryBound(bounds, "max", out int? max) || min > max) return null;
        return new((at, from) =>
        {
            int length = count(at, from);
            return (!(length < min) && !(length > max), length);
        }, CanFalsify);

        bool CanFalsify(Literal.Map operation)
        {
            if (min is not null && canShrink(operation)) return true;
            return max is not null && canGrow(operation);
        }
    }

    /// <summary>Reads <c>{"index": n, "value": v}</c>.</summary>
    public static bool TryElement(Literal argument, out int index, out Literal value)
    {
        (index, value) = (0, Literal.Boolean.False);
        if (!Element.Accepts(argument)) return false;
        value = ((Literal.Map)argument)["value"]!;
        return PayloadValue.TryReadInteger(((Literal.Map)argument)["index"]!, 0, int.MaxValue - 1, out index);
    }

    /// <summary>Returns the observed value of <c>elementAt</c>: the list's length, and the element if there is one.</summary>
    public static Literal ObservedElement(int length, Literal? value) =>
        Literal.Map.Of(("length", length)).WithIf("value", value is null ? null : ObservedValue.Limit(value));

    private static bool TryBound(Literal.Map bounds, string name, out int? bound)
    {
        bound = null;
        if (!bounds.TryGet(name, out var literal)) return true;
        if (!PayloadValue.TryReadInteger(literal, 0, int.MaxValue - 1, out int whole)) return false;
        bound = whole;
        return true;
    }

    private static readonly PayloadFormat Bounds = new(("min", false, PayloadFormat.Anything), ("max", false, PayloadFormat.Anything));
    private static readonly PayloadFormat Element = new(("index", true, PayloadFormat.Anything), ("value", true, PayloadFormat.Anything));
}
