namespace Hhs.Model.Types.Ruled;

/// <summary>The declaration of one map. Rules are in the ordinal order of their reasons. An action without a list allows nobody.</summary>
internal sealed class MapRules(SortedList<string, FieldType> fields, Rule[]? add, Rule[]? edit, Rule[]? remove, Rule[] check)
{
    /// <summary>The declared properties, in ordinal order.</summary>
    public IReadOnlyDictionary<string, FieldType> Fields => fields;

    /// <summary>The keys of <see cref="Fields"/>.</summary>
    public string[] FieldNames { get; } = [.. fields.Keys];

    /// <summary>The properties that <c>net</c> sums, in ordinal order.</summary>
    public string[] IntFieldNames { get; } = [.. fields.Keys.Where(name => fields[name].Name == "int")];

    public Rule[]? Add => add;

    public Rule[]? Edit => edit;

    public Rule[]? Remove => remove;

    /// <summary>The rules for each item that was added or edited.</summary>
    public Rule[] Check => check;

    /// <summary>Wraps an item for the rules, or gives null for none.</summary>
    public RuleValue ValueOf(Literal.Map? item) => item is null ? RuleValue.Null : RuleValue.Of(new StoredMap(item, FieldNames));
}

/// <summary>An expression that must be true, and the reason that a user sees if it is not.</summary>
internal sealed record Rule(string Reason, RuleExpression Expression);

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
