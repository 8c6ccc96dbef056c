namespace Hhs.Model.Types.Record;

/// <summary>The schema of a record. Each field is validated on its own, so merging valid operations never produces an invalid record.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
public sealed class RecordSchema
{
    private readonly Dictionary<string, FieldRule> _fields = new(StringComparer.Ordinal);

    private RecordSchema(Literal.Map payload)
    {
        Payload = payload;
        IsOpen = payload["open"] is Literal.Boolean { Value: true };
        foreach (var (name, rule) in ((Literal.Map)payload["fields"]!).Entries) _fields.Add(name, FieldRule.Read((Literal.Map)rule));
    }

    /// <summary>The schema in the JSON form of the create payload.</summary>
    public Literal.Map Payload { get; }

    /// <summary>True if fields that the schema does not name are allowed.</summary>
    public bool IsOpen { get; }

    /// <summary>The rules of the fields, by field name.</summary>
    public IReadOnlyDictionary<string, FieldRule> Fields => _fields;

    /// <summary>Reads the <c>schema</c> of a create payload. Returns null if it is malformed.</summary>
    internal static RecordSchema? TryRead(Literal literal) =>
        Format.Accepts(literal) && ((Literal.Map)((Literal.Map)literal)["fields"]!).Entries.ToArray().All(e => FieldRule.IsValid(e.Key, (Literal.Map)e.Value))
            ? new((Literal.Map)literal) : null;

    /// <summary>
    /// A delegate that returns true for a valid schema.
    /// It is a method of a <c>PayloadBound</c> object, so that an error message can ask that object which size limit was exceeded.
    /// </summary>
    internal static readonly Func<Literal, bool> Check = new SchemaCheck().Accepts;

    private sealed class SchemaCheck : PayloadBound
    {
        public override bool Accepts(Literal literal) => TryRead(literal) is not null;

        public override string? ExceededLimit(Literal literal) => Format.ExceededLimit(literal);
    }

    /// <summary>Returns the reason why the field cannot hold the value, or null if it can.</summary>
    internal string? CheckValue(string field, Literal value)
    {
        if (!_fields.TryGetValue(field, out var rule)) return IsOpen ? null : $"the schema has no field '{Reject.Excerpt(field)}'";
        return rule.Accepts(value) ? null : $"the value does not match the schema of field '{Reject.Excerpt(field)}'";
    }

    /// <summary>Returns the reason why the field cannot hold a nested object of the given type, or null if it can.</summary>
    internal string? CheckObject(string field, string typeId)
    {
        if (!_fields.TryGetValue(field, out var rule)) return IsOpen ? null : $"the schema has no field '{Reject.Excerpt(field)}'";
        return rule.Type == "object" && rule.ContentType == typeId ? null : $"the schema does not allow this object type in field '{Reject.Excerpt(field)}'";
    }

    /// <summary>Returns the reason why the field cannot be removed, or null if it can.</summary>
    internal string? CheckRemove(string field) =>
        _fields.TryGetValue(field, out var rule) && rule.IsRequired ? $"field '{Reject.Excerpt(field)}' is required" : null;

    /// <summary>Returns the name of a required field that the initial fields lack, or null if none is missing.</summary>
    internal string? FindMissingRequired(Literal.Map? initial)
    {
        foreach (var (name, rule) in _fields)
        {
            if (rule.IsRequired && initial?.Has(name) != true) return name;
        }
        return null;
    }

    /// <summary>The maximum number of fields in a schema, and of initial fields in a record.</summary>
    internal const int FieldsMax = 256;

    private static readonly PayloadFormat Format = new(
        ("fields", true, PayloadFormat.MapOf(FieldRule.Format.Accepts, FieldsMax, 1, RecordPayloads.NameUnitsMax)),
        ("open", false, PayloadFormat.IsBoolean));
}
