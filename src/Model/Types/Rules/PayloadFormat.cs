namespace Hhs.Model.Types;

/// <summary>The shape of a payload: which fields it has, which it must have, and what each must look like.</summary>
/// <remarks>
/// Strict: a field that the format does not name makes the payload invalid. Lengths are UTF-16 code units.
/// Source: docs/protocol/views.md#operations.
/// </remarks>
internal sealed class PayloadFormat(params (string Name, bool Required, Func<Literal, bool> Check)[] fields) : PayloadBound
{
    /// <summary>Whether the literal is a map of this shape.</summary>
    public override bool Accepts(Literal literal)
    {
        if (literal is not Literal.Map map) return false;
        int known = 0;
        foreach (var (name, required, check) in fields)
        {
            if (!map.TryGet(name, out var value))
            {
                if (required) return false;
                continue;
            }
            known++;
            if (!check(value)) return false;
        }
        return known == map.Count;
    }

    /// <inheritdoc/>
    public override string? LimitOf(Literal literal)
    {
        foreach (var (name, _, check) in fields)
            if ((literal as Literal.Map)?[name] is { } value && LimitOf(check, value) is { } limit) return $"{limit} in '{name}'";
        return null;
    }

    /// <summary>Any literal.</summary>
    public static bool Anything(Literal literal) => literal is not null;

    /// <summary>The one spelling of a hash.</summary>
    public static bool Hash(Literal literal) => literal is Literal.String s && ContentHash.TryParse(s.Value, out _);

    /// <summary>True or false.</summary>
    public static bool IsBoolean(Literal literal) => literal is Literal.Boolean;

    /// <summary>A string of at most so many UTF-16 units.</summary>
    public static Func<Literal, bool> Text(int unitsMax) => Text(0, unitsMax);

    /// <summary>A string of so many UTF-16 units.</summary>
    public static Func<Literal, bool> Text(int unitsMin, int unitsMax) => new TextBound(unitsMin, unitsMax).Accepts;

    /// <summary>Exactly this string.</summary>
    public static Func<Literal, bool> Constant(string text) => literal => literal is Literal.String s && s.Value == text;

    /// <summary>An array of at most so many items that each pass the check.</summary>
    public static Func<Literal, bool> ArrayOf(Func<Literal, bool> item, int countMax) => new ArrayBound(item, countMax).Accepts;

    /// <summary>A map of at most so many entries whose values each pass the check, and whose keys are at most 256 units long.</summary>
    public static Func<Literal, bool> MapOf(Func<Literal, bool> value, int countMax) => new MapBound(value, countMax, 0, 256).Accepts;

    /// <summary>The same with keys of so many units.</summary>
    public static Func<Literal, bool> MapOf(Func<Literal, bool> value, int countMax, int keyUnitsMin, int keyUnitsMax) =>
        new MapBound(value, countMax, keyUnitsMin, keyUnitsMax).Accepts;

    /// <summary>The strings in an array that passed its format; none when it is absent.</summary>
    public static string[] Texts(Literal? array) => array is Literal.Array a ? [.. a.Items.ToArray().Select(item => ((Literal.String)item).Value)] : [];

    private sealed class TextBound(int unitsMin, int unitsMax) : PayloadBound
    {
        public override bool Accepts(Literal literal) => literal is Literal.String { Value.Length: var length } && length >= unitsMin && length <= unitsMax;

        public override string? LimitOf(Literal literal) =>
            literal is Literal.String { Value.Length: var length } && length > unitsMax ? AtMost(unitsMax, "characters") : null;
    }

    private sealed class ArrayBound(Func<Literal, bool> item, int countMax) : PayloadBound
    {
        public override bool Accepts(Literal literal)
        {
            if (literal is not Literal.Array array || array.Items.Length > countMax) return false;
            foreach (var each in array.Items)
            {
                if (!item(each)) return false;
            }
            return true;
        }

        public override string? LimitOf(Literal literal)
        {
            if (literal is not Literal.Array array) return null;
            if (array.Items.Length > countMax) return AtMost(countMax, "items");
            return array.Items.ToArray().Select(each => LimitOf(item, each)).FirstOrDefault(limit => limit is not null);
        }
    }

    private sealed class MapBound(Func<Literal, bool> value, int countMax, int keyUnitsMin, int keyUnitsMax) : PayloadBound
    {
        public override bool Accepts(Literal literal)
        {
            if (literal is not Literal.Map map || map.Count > countMax) return false;
            foreach (var (key, each) in map.Entries)
            {
                if (key.Length < keyUnitsMin || key.Length > keyUnitsMax || !value(each)) return false;
            }
            return true;
        }

        public override string? LimitOf(Literal literal)
        {
            if (literal is not Literal.Map map) return null;
            if (map.Count > countMax) return AtMost(countMax, "fields");
            foreach (var (key, each) in map.Entries)
                if ((key.Length > keyUnitsMax ? AtMost(keyUnitsMax, "characters in a name") : LimitOf(value, each)) is { } limit) return limit;
            return null;
        }
    }
}
