namespace Hhs.Model;

/// <summary>The place of an entry in a transaction that needs several. Source: docs/protocol/row-transactions.md#parts.</summary>
/// <remarks>
/// Each part is an <see cref="ItemTransaction"/> of its own, so all releases merge it alike. Its only predecessor is the previous part.
/// The record knows nothing of parts. Peers make them atomic, by checking and admitting all parts together.
/// </remarks>
/// <param name="Number">The part's number, from 1.</param>
/// <param name="Count">The number of parts.</param>
internal readonly record struct TransactionPart(int Number, int Count)
{
    public const string Mark = "~hhs-part";

    /// <summary>The maximum of <see cref="Count"/>. It leaves a part for each row, and some for the steps.</summary>
    public const int CountMax = 2_048;

    public bool IsLast => Number == Count;

    /// <summary>Returns the place of an untrusted payload, or null if it is no part.</summary>
    public static TransactionPart? In(Literal payload) =>
        payload is Literal.Map operation && operation["fields"] is Literal.Map fields && Read(fields[Mark]) is { } part
        && ItemTransaction.IsTransaction(operation) ? part : null;

    /// <summary>Reads the value of a mark. Returns null if it is malformed.</summary>
    public static TransactionPart? Read(Literal? mark) =>
        mark is Literal.Array { Items: [var first, var second] }
        && PayloadValue.TryReadInteger(second, 2, CountMax, out int count)
        && PayloadValue.TryReadInteger(first, 1, count, out int number) ? new(number, count) : null;

    /// <summary>Returns true if an untrusted entry is the part that follows another one.</summary>
    public static bool Follows(Entry entry, Entry previous) =>
        entry.Header.PrevEntryHashes.Hashes is [var only] && only == previous.Hash && IsNext(entry.Payload, previous.Payload);

    /// <summary>Returns an entry of the log, and the later parts of its transaction.</summary>
    public static List<int> From(ObjectScope scope, int entry)
    {
        List<int> parts = [entry];
        var last = scope.PayloadOf(entry);
        bool hasMore = In(last) is { IsLast: false };
        for (int next = entry + 1; hasMore && next < scope.Log.Count; next++)
        {
            if (scope.Log.PrevOf(next) is not [var only] || only != parts[^1]) continue;
            var payload = scope.PayloadOf(next);
            if (!IsNext(payload, last)) continue;
            parts.Add(next);
            last = payload;
            hasMore = In(last) is { IsLast: false };
        }
        return parts;
    }

    /// <summary>Returns the part before an entry of the log, or null if the entry continues no transaction.</summary>
    public static int? Before(ObjectScope scope, int entry)
    {
        var payload = scope.PayloadOf(entry);
        if (In(payload) is not { Number: > 1 } || scope.Log.PrevOf(entry) is not [var previous]) return null;
        return IsNext(payload, scope.PayloadOf(previous)) ? previous : null;
    }

    /// <summary>Returns the first part of an entry's transaction, or the entry itself. It reads no payload of the parts in between.</summary>
    public static int FirstOf(ObjectScope scope, int entry, Literal.Map payload)
    {
        if (In(payload) is not { Number: > 1 } part) return entry;
        int first = entry;
        for (int number = part.Number; number > 1; number--)
        {
            if (scope.Log.PrevOf(first) is not [var previous]) return entry;
            first = previous;
        }
        var start = scope.PayloadOf(first);
        return In(start) == part with { Number = 1 } && HaveOneAuthor(start, payload) ? first : entry;
    }

    public Literal ToLiteral() => new Literal.Array(Number, Count);

    private static bool IsNext(Literal payload, Literal previous) =>
        In(payload) is { } part && In(previous) == part with { Number = part.Number - 1 } && HaveOneAuthor((Literal.Map)payload, (Literal.Map)previous);

    private static bool HaveOneAuthor(Literal.Map one, Literal.Map other) => one.Text(SignedPayload.Author) == other.Text(SignedPayload.Author);
}
