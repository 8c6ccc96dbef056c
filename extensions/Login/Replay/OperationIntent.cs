using Hhs.Actors.Collections;
using Hhs.Model.Types.Sequence;

namespace Hhs.Login;

/// <summary>An operation that is repeated as it was, such as an append to a log or an edit of a text.</summary>
/// <param name="Operation">The payload without nonce, author and signature.</param>
internal sealed record OperationIntent(Literal.Map Operation) : WriteIntent("")
{
    public override RejectedWrite ToRejected(string reason)
    {
        if (Operation.Text("action") == "delete") return new("", null, reason);
        return (Operation["value"] ?? Operation["text"]) is { } value ? new("", value, reason) : new("", Operation, reason) { OwnValues = Literal.Map.Empty };
    }

    /// <summary>Returns the operation with each reference to a replayed entry changed to the new entry.</summary>
    /// <remarks>Characters, list elements and nested objects are named by the hash of the entry that inserted them.</remarks>
    public Literal.Map Translate(IReadOnlyDictionary<ContentHash, IReadOnlyList<ContentHash>> replayed)
    {
        return TranslateAll(Operation);

        Literal.Map TranslateAll(Literal.Map operation) =>
            Literal.Map.Of([.. operation.Entries.ToArray().Select(field => (field.Key, TranslateField(field.Key, field.Value)))]);

        Literal TranslateField(string name, Literal value) => (name, value) switch
        {
            ("parent" or "element", _) when ElementId.TryRead(value, out var id) => (id with { Entry = NewEntry(id.Entry) }).ToLiteral(),
            ("elements", Literal.Map ranges) => Literal.Map.Of([.. ranges.Entries.ToArray().Select(range => (NewText(range.Key), range.Value))]),
            ("elementHash", Literal.String hash) => NewText(hash.Value),
            ("updatePayload", Literal.Map inner) => TranslateAll(inner),
            _ => value,
        };

        string NewText(string hash) => ContentHash.TryParse(hash, out var entry) ? NewEntry(entry).ToString() : hash;

        ContentHash NewEntry(ContentHash entry) => replayed.GetValueOrDefault(entry) is [.., var last] ? last : entry;
    }
}
