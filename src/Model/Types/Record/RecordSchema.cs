namespace Hhs.Model.Types.Record;

/// <summary>Schema of a record. Judged field by field, so valid operations never make an invalid record together.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
public sealed class RecordSchema
{
    private readonly Dictionary<string, FieldRule> _fields = new(StringComparer.Ordinal);

    private RecordSchema(Literal.Map payload)
    {
        Payload = payload;
        IsOpen = payload["open"] == Literal.Boolean.True;
        foreach (var (name, rule) in ((Literal.Map)payload["fields"]!).Entries) _fields.Add(name, FieldRule.Read((Literal.Map)rule));
    }

    /// <summary>The schema as the create payload has it.</summary>
    public Literal.Map Payload { get; }

    /// <summary>Whether fields that the schema does not name are allowed.</summary>
    public bool IsOpen { get; }

    /// <summary>The fields that the schema names.</summary>
    public IReadOnlyDictionary<string, FieldRule> Fields => _fields;

    /// <summary>Reads the <c>schema</c> of a create payload; null if it is not well formed.</summary>
    public static RecordSchema? TryRead(Literal literal) =>
        Format.Accepts(literal) && ((Literal.Map)((Literal.Map)literal)["fields"]!).Entries.ToArray().All(e => FieldRule.IsValid(e.Key, (Literal.Map)e.Value))
            ? new((Literal.Map)literal) : null;

    /// <summary>Whether a literal is a schema, as a check that names the limits.</summary>
    internal static readonly Func<Literal, bool> Check = new Bound().Accepts;

    private sealed class Bound : PayloadBound
    {
        public override bool Accepts(Literal literal) => TryRead(literal) is not null;

        public override string? LimitOf(Literal literal) => Format.LimitOf(literal);
    }

    /// <summary>Why a field may not hold a value; null if it may.</summary>
    internal string? CheckValue(string field, Literal value)
    {
        if (!_fields.TryGetValue(field, out var rule)) return IsOpen ? null : $"the schema has no field '{Reject.Excerpt(field)}'";
        return rule.Accepts(value) ? null : $"the value is not what the schema says of field '{Reject.Excerpt(field)}'";
    }

    /// <summary>Why a field may not hold a nested object of a type; null if it may.</summary>
    internal string? CheckObject(string field, string typeId)
    {
        if (!_fields.TryGetValue(field, out var rule)) return IsOpen ? null : $"the schema has no field '{Reject.Excerpt(field)}'";
        return rule.Type == "object" && rule.ContentType == typeId ? null : $"the schema has no such object in field '{Reject.Excerpt(field)}'";
    }

    /// <summary>Why a field may not be removed; null if it may.</summary>
    internal string? CheckRemove(string field) =>
        _fields.TryGetValue(field, out var rule) && rule.IsRequired ? $"field '{Reject.Excerpt(field)}' is required" : null;

    /// <summary>The required field that is missing among those given; null if none is.</summary>
    internal string? MissingIn(Literal.Map? initial)
    {
        foreach (var (name, rule) in _fields)
        {
            if (rule.IsRequired && initial?.Has(name) != true) return name;
        }
        return null;
    }

    /// <summary>Most fields that a schema can name, and a record can begin with.</summary>
    public const int FieldsMax = 256;

    private static readonly PayloadFormat Format = new(
        ("fields", true, PayloadFormat.MapOf(FieldRule.Format.Accepts, FieldsMax, 1, RecordPayloads.NameUnitsMax)),
        ("open", false, PayloadFormat.IsBoolean));
}
