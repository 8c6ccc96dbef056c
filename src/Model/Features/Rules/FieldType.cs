namespace Hhs.Model;

/// <summary>The declared type of a property.</summary>
/// <param name="Name">One of <see cref="NamesText"/>.</param>
/// <param name="IsOptional">True if the property may be absent.</param>
internal sealed record FieldType(string Name, bool IsOptional)
{
    /// <summary>The names of the types, for messages.</summary>
    public const string NamesText = "string, text, int, decimal(1) to decimal(4), number, bool, time, order, list or map";

    /// <summary>The length of an <c>order</c>.</summary>
    public const int OrderCharactersMax = 256;

    /// <summary>The lowest format of a group that has this type.</summary>
    public int Format => Name is "string" or "int" or "number" or "bool" or "list" or "map" ? 1 : 2;

    /// <summary>The kind of value that rules read. A decimal and a number may also be an int, and a number may be a decimal.</summary>
    public RuleKind Kind => KindOf(Name)!.Value;

    /// <summary>Returns the type that a text such as <c>int?</c> names, or null.</summary>
    public static FieldType? Named(string text)
    {
        string name = text.EndsWith('?') ? text[..^1] : text;
        return KindOf(name) is null ? null : new(name, name != text);
    }

    /// <summary>Reads a stored value as rules see it in a property of this type.</summary>
    public RuleValue Read(Literal? stored) => Name == "time" ? RuleValue.StoredTime(stored) : RuleValue.Stored(stored);

    public bool Allows(Literal? stored)
    {
        var value = Read(stored);
        if (value.Kind == RuleKind.Null) return IsOptional;
        return Kind switch
        {
            RuleKind.Decimal => RuleDecimals.HasPlaces(stored, Places),
            RuleKind.Double => value.IsNumber,
            RuleKind.String when Name == "order" => value.Kind == RuleKind.String && IsOrder(value.Text),
            RuleKind.String when Name == TextFields.TypeName => value.Kind == RuleKind.String && value.Text.Length <= SharedText.UnitsMax,
            var kind => value.Kind == kind,
        };
    }

    /// <summary>Tells a developer how to mend a value that <see cref="Allows"/> refuses. Returns null if its kind says all.</summary>
    public string? AdviceFor(Literal? stored) => (Name, stored) switch
    {
        ("int", Literal.Number { Value: <= -1e15 or >= 1e15 }) => "An int has at most 15 digits: take a larger unit, or a string",
        ("string", Literal.Number) => "If it is an enum, give that value a name",
        (TextFields.TypeName, Literal.String) => "A text has at most 131,072 characters",
        ("time", Literal.String) => "A time needs its seconds and its zone, as in 2027-03-01T18:00:00Z. In C#, take a DateTimeOffset",
        ("order", Literal.String) => $"An order has 1 to {OrderCharactersMax} digits and lower-case letters, and does not end in 0",
        (_, Literal.Number) when Kind == RuleKind.Decimal => $"It allows 11 digits before the point and {Places} behind it: round the number",
        _ => null,
    };

    public static bool IsOrder(string text) =>
        text is { Length: <= OrderCharactersMax } and [.., not '0'] && text.All(unit => char.IsAsciiDigit(unit) || char.IsAsciiLetterLower(unit));

    public override string ToString() => IsOptional ? Name + "?" : Name;

    private int Places => Name[^2] - '0';

    private static RuleKind? KindOf(string name) => name switch
    {
        "string" or "text" or "order" => RuleKind.String,
        "int" => RuleKind.Int,
        "decimal(1)" or "decimal(2)" or "decimal(3)" or "decimal(4)" => RuleKind.Decimal,
        "number" => RuleKind.Double,
        "bool" => RuleKind.Bool,
        "time" => RuleKind.Time,
        "list" => RuleKind.List,
        "map" => RuleKind.Map,
        _ => null,
    };
}
