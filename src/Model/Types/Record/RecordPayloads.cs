namespace Hhs.Model.Types.Record;

/// <summary>Builds the payloads that create and change a record.</summary>
/// <remarks>Source: docs/protocol/types.md.</remarks>
public static class RecordPayloads
{
    /// <summary>The maximum length of a field name, in UTF-16 code units. A name cannot be empty.</summary>
    internal const int NameUnitsMax = 128;

    /// <summary>The maximum number of fields that one operation writes or removes.</summary>
    internal const int FieldsMax = 64;

    /// <summary>Returns the payload that creates a record.</summary>
    /// <param name="seed">Any text of at most 1024 UTF-16 code units. It gives otherwise equal records different ids.</param>
    /// <param name="initial">The initial fields.</param>
    /// <param name="schema">The rule for each field, or null to allow any fields and values.</param>
    /// <param name="isOpen">True to allow fields that the schema does not name.</param>
    public static Literal.Map Create(string seed, Literal.Map? initial = null, IReadOnlyDictionary<string, FieldRule>? schema = null, bool isOpen = false)
    {
        var create = NativeCreate.Of(RecordType.Id, seed).WithIf("initial", initial);
        if (schema is null) return create;
        var fields = Literal.Map.FromPairs([.. schema.Select(f => KeyValuePair.Create(f.Key, (Literal)f.Value.ToLiteral()))]);
        var written = Literal.Map.Of(("fields", fields));
        return create.With("schema", isOpen ? written.With("open", true) : written);
    }

    /// <summary>Returns one operation that writes all the given fields.</summary>
    public static Literal.Map Set(params ReadOnlySpan<(string Name, Literal Value)> fields) =>
        Literal.Map.Of(("action", "set"), ("fields", Literal.Map.Of(fields)));

    /// <summary>Returns the operation that removes the given fields.</summary>
    public static Literal.Map Remove(params ReadOnlySpan<string> fields) =>
        Literal.Map.Of(("action", "remove"), ("fields", new Literal.Array([.. fields.ToArray().Select(f => (Literal)f)])));

    /// <summary>Returns the operation that creates a nested object and assigns it to a field. The object's id is the hash of the resulting entry.</summary>
    public static Literal.Map Add(string field, Literal.Map element) =>
        Literal.Map.Of(("action", "add"), ("field", field), ("element", element));

    /// <summary>Returns the operation that assigns an existing nested object to a field.</summary>
    public static Literal.Map Keep(string field, ContentHash child) =>
        Literal.Map.Of(("action", "keep"), ("field", field), ("elementHash", child.ToString()));

    /// <summary>Returns the record operation that applies <paramref name="operation"/> to a nested object.</summary>
    public static Literal.Map Update(ContentHash child, Literal.Map operation) =>
        Literal.Map.Of(("action", "update"), ("elementHash", child.ToString()), ("updatePayload", operation));

    /// <summary>
    /// Returns the reason why a <c>set</c> operation is malformed or violates the schema, or null if it is valid.
    /// The caller must first remove the operation's nonce, author and signature.
    /// </summary>
    internal static Reject? CheckSet(Literal.Map operation, RecordSchema? schema)
    {
        if (!SetFormat.Accepts(operation) || operation["fields"] is not Literal.Map { Count: > 0 } fields)
            return Invalid(SetFormat.ErrorMessage(operation, $"a set writes 1 to 64 fields, with values of at most {PayloadValue.BytesMaxText} bytes"));
        foreach (var (name, value) in fields.Entries)
        {
            if (schema?.CheckValue(name, value) is { } why) return Invalid(why);
        }
        return null;
    }

    /// <summary>
    /// Returns the reason why a <c>remove</c> operation is malformed or violates the schema, or null if it is valid.
    /// The caller must first remove the operation's nonce, author and signature.
    /// </summary>
    internal static Reject? CheckRemove(Literal.Map operation, RecordSchema? schema)
    {
        string[] fields = RemoveFormat.Accepts(operation) ? FieldsOf(operation) : [];
        if (fields.Length == 0 || fields.Distinct().Count() != fields.Length || !fields.All(IsName))
            return Invalid(RemoveFormat.ErrorMessage(operation, "a remove names 1 to 64 different fields"));
        foreach (string field in fields)
        {
            if (schema?.CheckRemove(field) is { } why) return Invalid(why);
        }
        return null;
    }

    /// <summary>Returns the names of the fields that a <c>set</c> operation writes or a <c>remove</c> operation removes.</summary>
    internal static string[] FieldsOf(Literal.Map operation) => operation["fields"] switch
    {
        Literal.Map map => KeysOf(map),
        var array => PayloadFormat.Texts(array),
    };

    private static string[] KeysOf(Literal.Map map)
    {
        var keys = new string[map.Count];
        for (int i = 0; i < keys.Length; i++) keys[i] = map.Entries[i].Key;
        return keys;
    }

    private static Reject Invalid(string detail) => new(RejectCode.InvalidOperation, detail);

    private static readonly PayloadFormat SetFormat = new(
        ("action", true, PayloadFormat.Constant("set")),
        ("fields", true, RecordType.Fields(FieldsMax)));

    private static readonly PayloadFormat RemoveFormat = new(
        ("action", true, PayloadFormat.Constant("remove")),
        ("fields", true, PayloadFormat.ArrayOf(PayloadFormat.Text(NameUnitsMax), FieldsMax)));

    internal static bool IsName(string name) => name.Length is > 0 and <= NameUnitsMax;
}
