namespace Hhs.Model;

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
