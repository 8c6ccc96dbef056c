namespace Hhs.Model.Types.Record;

/// <summary>The schema rule for one field of a record.</summary>
/// <param name="Type">The kind of value: string, number, integer, boolean, array, map, any or object.</param>
/// <param name="IsRequired">True if the field must exist when the record is created and can never be removed. A nested object cannot be required.</param>
/// <param name="Min">The lowest allowed number, or the minimum length of a string (in UTF-16 code units), array or map.</param>
/// <param name="Max">The highest allowed number, or the maximum length of a string (in UTF-16 code units), array or map.</param>
/// <param name="ContentType">The type id of the nested object, for a field of the kind object.</param>
public sealed record FieldRule(string Type, bool IsRequired = false, double? Min = null, double? Max = null, string? ContentType = null)
{
    /// <summary>Returns the rule in the JSON form that a schema uses.</summary>
    internal Literal.Map ToLiteral()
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

    internal static FieldRule Read(Literal.Map rule) => new(rule.Text("type")!, rule["required"] is Literal.Boolean { Value: true },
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
