using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model;

/// <summary>Parses conditions from peers. It handles the combinators and limits that all conditions share, and never throws.</summary>
/// <remarks>
/// A condition is <c>{"allOf": [condition, ...]}</c>, <c>{"anyOf": [condition, ...]}</c>, or a map that the caller parses.
/// For an object that map is <c>{kind: argument}</c>. For a space it also names a member. Source: docs/protocol/types.md.
/// </remarks>
/// <typeparam name="TCondition">The type of a parsed condition.</typeparam>
internal sealed class ConditionReader<TCondition> where TCondition : class
{
    private readonly Func<Literal.Map, TCondition?> _readOne;
    private readonly Func<TCondition[], bool, TCondition> _compose;
    private int _parts;

    private ConditionReader(Func<Literal.Map, TCondition?> readOne, Func<TCondition[], bool, TCondition> compose) => (_readOne, _compose) = (readOne, compose);

    /// <summary>
    /// Returns a rejection if a condition, or a list of conditions, exceeds the size limit. Returns null otherwise. Call this before parsing.
    /// </summary>
    public static Reject? CheckSize(Literal conditions) =>
        CanonicalJson.Write(conditions).Length > Limits.ConditionBytesMax
            ? new(RejectCode.OverLimit, $"conditions have at most {Limits.ConditionBytesMax} bytes")
            : null;

    /// <summary>Parses a condition. Returns null if it is malformed, or has too many parts or levels.</summary>
    /// <remarks>
    /// The error is <see cref="RejectCode.Malformed"/> for a value that is not a map or for an empty combinator,
    /// <see cref="RejectCode.OverLimit"/> for a limit,
    /// and <see cref="RejectCode.InvalidOperation"/> for an unknown condition.
    /// </remarks>
    /// <param name="literal">The condition.</param>
    /// <param name="readOne">Parses a single condition that is not a combinator, or returns null if it is unknown.</param>
    /// <param name="compose">Combines several conditions. Its flag is true if all must hold, and false if one is enough.</param>
    /// <param name="why">The reason, if the result is null.</param>
    public static TCondition? Read(Literal literal, Func<Literal.Map, TCondition?> readOne, Func<TCondition[], bool, TCondition> compose, out Reject why) =>
        new ConditionReader<TCondition>(readOne, compose).Read(literal, 0, out why);

    private TCondition? Read(Literal literal, int depth, out Reject why)
    {
        why = default;
        if (literal is not Literal.Map map)
        {
            why = new(RejectCode.Malformed, "a condition is a map");
            return null;
        }
        if (++_parts > Limits.ConditionPartsMax)
        {
            why = new(RejectCode.OverLimit, $"a condition has at most {Limits.ConditionPartsMax} parts, itself included");
            return null;
        }
        if (TryComposition(map, out var items, out bool needsAll)) return ReadParts(items, needsAll, depth + 1, out why);
        var one = _readOne(map);
        if (one is null) why = new(RejectCode.InvalidOperation, $"no condition '{KindOf(map)}' here, or its argument is invalid");
        return one;
    }

    private TCondition? ReadParts(Literal.Array items, bool needsAll, int depth, out Reject why)
    {
        why = depth > Limits.ConditionDepthMax ? new(RejectCode.OverLimit, $"a condition has at most {Limits.ConditionDepthMax} levels of allOf and anyOf")
            : items.Items.Length == 0 ? new(RejectCode.Malformed, "allOf and anyOf have at least one part")
            : default;
        if (why.Detail is not null) return null;
        var parts = new List<TCondition>();
        foreach (var item in items.Items)
        {
            if (Read(item, depth, out why) is not { } part) return null;
            parts.Add(part);
        }
        return _compose([.. parts], needsAll);
    }

    private static bool TryComposition(Literal.Map map, [NotNullWhen(true)] out Literal.Array? items, out bool needsAll)
    {
        items = null;
        needsAll = map.Has("allOf");
        if (map.Count == 1) items = (map["allOf"] ?? map["anyOf"]) as Literal.Array;
        return items is not null;
    }

    private static string KindOf(Literal.Map map) => map.Count == 0 ? "" : Reject.Excerpt(map.Entries[0].Key);
}
