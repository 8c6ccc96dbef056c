namespace Hhs.Replicas;

/// <summary>Maps the ids of operations to their new ids, after their transactions were signed again.</summary>
/// <remarks>An element of a list or text is named after the operation that inserted it. Later transactions must refer to the new name.</remarks>
internal sealed class OperationIdMap
{
    private readonly Dictionary<string, string> _newIds = new(StringComparer.Ordinal);

    /// <summary>Records that a transaction has moved from one entry to another.</summary>
    public void Add(Literal.Map transaction, ContentHash oldEntry, ContentHash newEntry)
    {
        for (int i = 0; i < OperationsOf(transaction).Length; i++)
            _newIds[SpaceRules.OperationId(oldEntry, i).ToString()] = SpaceRules.OperationId(newEntry, i).ToString();
    }

    /// <summary>Returns the transaction with the new names of the elements that it refers to.</summary>
    public Literal.Map Translate(Literal.Map transaction)
    {
        var operations = OperationsOf(transaction).ToArray().Cast<Literal.Map>()
            .Select(operation => operation.With("payload", TranslateOperation((Literal.Map)operation["payload"]!)));
        return transaction.With("ops", new Literal.Array([.. operations]));
    }

    private Literal.Map TranslateOperation(Literal.Map operation) => operation.Text("action") switch
    {
        "insert" or "move" => TranslateElement(TranslateElement(operation, "parent"), "element"),
        "delete" when operation["elements"] is Literal.Map ranges => operation.With(
            "elements", Literal.Map.FromPairs([.. ranges.Entries.ToArray().Select(range => KeyValuePair.Create(NewIdOf(range.Key), range.Value))])),
        _ => operation,
    };

    private Literal.Map TranslateElement(Literal.Map operation, string field) => operation[field] is Literal.Array { Items: [Literal.String id, var offset] }
        ? operation.With(field, new Literal.Array(NewIdOf(id.Value), offset))
        : operation;

    private string NewIdOf(string id) => _newIds.GetValueOrDefault(id, id);

    private static ReadOnlySpan<Literal> OperationsOf(Literal.Map transaction) => ((Literal.Array)transaction["ops"]!).Items;
}
