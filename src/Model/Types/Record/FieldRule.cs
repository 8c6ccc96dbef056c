namespace Hhs.Model.Types.Record;

/// <summary>Rule for one field of a record.</summary>
/// <param name="Type">string, number, integer, boolean, array, map, any or object.</param>
/// <param name="IsRequired">Whether the field is there from the beginning and is never removed.</param>
/// <param name="Min">Lowest number, or least units, items or keys.</param>
/// <param name="Max">Highest number, or most units, items or keys.</param>
/// <param name="ContentType">Type id of the nested objects.</param>
public sealed record FieldRule(string Type, bool IsRequired = false, double? Min = null, double? Max = null, string? ContentType = null)
{
    /// <summary>The rule as the schema spells it.</summary>
    public Literal.Map ToLiteral()
    {
        var rule = Literal.Map.Of(("type", Type));
        if (IsRequired) rule = rule.With("required", true);
        if (Min is { } min) rule = rule.With("min", min);
        if (Max is { } max) rule = rule.With("max", max);
        return rule.WithIf("contentType", ContentType is { } type ? (Literal)type : null);
    }

    internal static bool IsValid(string name, Literal.Map rule)
    {
        if (!RecordPayloads.IsName(name) || !Format.Accepts(rule) || rule.Text("type") is not { } type || !Types.Contains(type)) return false;
        bool isObject = type == "object";
        if (isObject != rule.Has("contentType") || (isObject && rule.Has("required"))) return false;
        bool isBounded = type is not ("boolean" or "any" or "object");
        return isBounded || !(rule.Has("min") || rule.Has("max"));
    }

    internal static FieldRule Read(Literal.Map rule) => new(rule.Text("type")!, rule["required"] == Literal.Boolean.True,
        (rule["min"] as Literal.Number)?.Value, (rule["max"] as Literal.Number)?.Value, rule.Text("contentType"));

    internal bool Accepts(Literal value) => (Type, value) switch
    {
        ("any", _) => true,
        ("boolean", Literal.Boolean) => true,
        ("number", Literal.Number n) => IsWithin(n.Value),
        ("integer", Literal.Number n) => n.Value == Math.Floor(n.Value) && IsWithin(n.Value),
        ("string", Literal.String s) => IsWithin(s.Value.Length),
        ("array", Literal.Array a) => IsWithin(a.Items.Length),
        ("map", Literal.Map m) => IsWithin(m.Count),
        _ => false,
    };

    private bool IsWithin(double size) => !(size < Min) && !(size > Max);

    private static readonly string[] Types = ["string", "number", "integer", "boolean", "array", "map", "any", "object"];

    internal static readonly PayloadFormat Format = new(
        ("type", true, literal => literal is Literal.String),
        ("required", false, PayloadFormat.IsBoolean),
        ("min", false, literal => literal is Literal.Number),
        ("max", false, literal => literal is Literal.Number),
        ("contentType", false, PayloadFormat.Text(128)));
}
