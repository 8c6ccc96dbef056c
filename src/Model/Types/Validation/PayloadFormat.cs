namespace Hhs.Model;

/// <summary>The schema of a payload: its required and optional fields, with a check for each field.</summary>
/// <remarks>
/// A field that the schema does not list makes the payload invalid. String lengths are in UTF-16 code units.
/// Source: docs/protocol/views.md#operations.
/// </remarks>
internal sealed class PayloadFormat(params (string Name, bool Required, Func<Literal, bool> Check)[] fields) : PayloadBound
{
    /// <summary>Returns true if the literal is a map that matches the schema.</summary>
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
    public override string? ExceededLimit(Literal literal)
    {
        foreach (var (name, _, check) in fields)
            if ((literal as Literal.Map)?[name] is { } value && ExceededLimit(check, value) is { } limit) return $"{limit} in '{name}'";
        return null;
    }

    /// <summary>Accepts any literal.</summary>
    public static bool Anything(Literal literal) => literal is not null;

    /// <summary>Accepts a hash in canonical Base64.</summary>
    public static bool Hash(Literal literal) => literal is Literal.String s && ContentHash.TryParse(s.Value, out _);

    /// <summary>Accepts a boolean.</summary>
    public static bool IsBoolean(Literal literal) => literal is Literal.Boolean;

    /// <summary>Returns a check for a string of at most <paramref name="unitsMax"/> UTF-16 code units.</summary>
    public static Func<Literal, bool> Text(int unitsMax) => Text(0, unitsMax);

    /// <summary>Returns a check for a string whose length is within the inclusive range.</summary>
    public static Func<Literal, bool> Text(int unitsMin, int unitsMax) => new TextBound(unitsMin, unitsMax).Accepts;

    /// <summary>Returns a check that accepts only the given string.</summary>
    public static Func<Literal, bool> Constant(string text) => literal => literal is Literal.String s && s.Value == text;

    /// <summary>Returns a check for an array of at most <paramref name="countMax"/> items, each of which passes <paramref name="item"/>.</summary>
    public static Func<Literal, bool> ArrayOf(Func<Literal, bool> item, int countMax) => new ArrayBound(item, countMax).Accepts;

    /// <summary>Returns a check for a map of at most <paramref name="countMax"/> valid values, whose keys have at most 256 code units.</summary>
    public static Func<Literal, bool> MapOf(Func<Literal, bool> value, int countMax) => new MapBound(value, countMax, 0, 256).Accepts;

    /// <summary>Returns a check for a map of at most <paramref name="countMax"/> valid values, whose key lengths are within the inclusive range.</summary>
    public static Func<Literal, bool> MapOf(Func<Literal, bool> value, int countMax, int keyUnitsMin, int keyUnitsMax) =>
        new MapBound(value, countMax, keyUnitsMin, keyUnitsMax).Accepts;

    /// <summary>Returns the strings of an already validated array, or an empty array if the field is missing.</summary>
    public static string[] Texts(Literal? array) => array is Literal.Array a ? [.. a.Items.ToArray().Select(item => ((Literal.String)item).Value)] : [];

    private sealed class TextBound(int unitsMin, int unitsMax) : PayloadBound
    {
        public override bool Accepts(Literal literal) => literal is Literal.String { Value.Length: var length } && length >= unitsMin && length <= unitsMax;

        public override string? ExceededLimit(Literal literal) =>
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

        public override string? ExceededLimit(Literal literal)
        {
            if (literal is not Literal.Array array) return null;
            if (array.Items.Length > countMax) return AtMost(countMax, "items");
            return array.Items.ToArray().Select(each => ExceededLimit(item, each)).FirstOrDefault(limit => limit is not null);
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

        public override string? ExceededLimit(Literal literal)
        {
            if (literal is not Literal.Map map) return null;
            if (map.Count > countMax) return AtMost(countMax, "fields");
            foreach (var (key, each) in map.Entries)
                if ((key.Length > keyUnitsMax ? AtMost(keyUnitsMax, "characters in a name") : ExceededLimit(value, each)) is { } limit) return limit;
            return null;
        }
    }
}
