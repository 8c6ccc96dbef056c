namespace Hhs.Model;

/// <summary>The declared type of a property.</summary>
/// <param name="Name"><c>string</c>, <c>int</c>, <c>number</c>, <c>bool</c>, <c>list</c> or <c>map</c>.</param>
/// <param name="IsOptional">True if the property may be absent.</param>
internal sealed record FieldType(string Name, bool IsOptional)
{
    /// <summary>Returns the type that a text such as <c>int?</c> names, or null.</summary>
    public static FieldType? Named(string text)
    {
        string name = text.EndsWith('?') ? text[..^1] : text;
        return name is "string" or "int" or "number" or "bool" or "list" or "map" ? new(name, name != text) : null;
    }

    public bool Allows(RuleKind kind) => kind switch
    {
        RuleKind.Null => IsOptional,
        RuleKind.Bool => Name == "bool",
        RuleKind.Int => Name is "int" or "number",
        RuleKind.Double => Name == "number",
        RuleKind.String => Name == "string",
        RuleKind.List => Name == "list",
        _ => Name == "map",
    };

    public override string ToString() => IsOptional ? Name + "?" : Name;
}
