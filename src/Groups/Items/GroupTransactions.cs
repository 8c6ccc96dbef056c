using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Space;

namespace Hhs.Groups;

/// <summary>Checks and parses the JSON of a group's transactions. Source: docs/protocol/groups.md#the-json-of-a-transaction.</summary>
internal static class GroupTransactions
{
    // A transaction is mostly judged right after its check, and parsing rules is costly.
    [ThreadStatic] private static (Literal.Map? Transaction, RuleBook? Rules) _lastChecked;

    /// <summary>Returns the reason why untrusted JSON is neither a well-formed <c>transact</c> nor well-formed <c>rules</c>, or null.</summary>
    public static Reject? CheckForm(Literal.Map transaction)
    {
        if (ReferenceEquals(transaction, _lastChecked.Transaction)) return null;
        if (transaction.Text("action") is not ("transact" or "rules")) return WriteFormats.OtherAction;
        if ((PayloadBounds.Check(transaction) ?? WriteFormats.CheckEntry(transaction)) is { } malformed) return malformed;
        RuleBook? rules = null;
        Reject why;
        if (IsAmendment(transaction)) rules = RuleBook.TryRead(transaction.Text("text")!, out why);
        else TransactionReader.Read(transaction, MapNames.Unknown, out why);
        if (why != default) return why;
        _lastChecked = (transaction, rules);
        return null;
    }

    /// <summary>Parses a transaction that has passed <see cref="CheckForm"/>.</summary>
    public static SpaceEntry Parse(Literal.Map transaction, Func<string, MemberDefinition> mapNamed) =>
        IsAmendment(transaction) ? Amendment.Of(RulesOf(transaction), transaction) : TransactionReader.ReadChecked(transaction, mapNamed);

    /// <summary>Returns the lowest format of a group that has a transaction which has passed <see cref="CheckForm"/>.</summary>
    public static int FormatOf(Literal.Map transaction)
    {
        if (IsAmendment(transaction)) return transaction.Has("was") ? 2 : RulesOf(transaction).Format;
        int format = 1;
        foreach (var operation in ((Literal.Array)transaction["ops"]!).Items)
            format = Math.Max(format, WriteFormats.FormatOf((Literal.Map)((Literal.Map)operation)["payload"]!));
        return format;
    }

    /// <summary>Returns true if a transaction only gives a missing number its first value. Its refusal loses nothing, so no review shows it.</summary>
    public static bool IsCounterStart(Literal.Map transaction) => transaction.Text(GuardedObject.Nonce) == GroupSpace.StartTag.Key;

    /// <summary>Returns true if a transaction that has passed <see cref="CheckForm"/> deletes an item.</summary>
    public static bool Deletes(Literal.Map transaction)
    {
        foreach (var operation in transaction["ops"] is Literal.Array operations ? operations.Items : [])
        {
            if (((Literal.Map)((Literal.Map)operation)["payload"]!).Text("action") == "delete") return true;
        }
        return false;
    }

    /// <summary>Returns the operations of a transaction that has passed <see cref="CheckForm"/>.</summary>
    public static IEnumerable<(string Map, string Key, string Action)> OperationsOf(Literal.Map transaction) =>
        from Literal.Map operation in (transaction["ops"] as Literal.Array)?.Items.ToArray() ?? []
        let payload = (Literal.Map)operation["payload"]!
        select (operation.Text("member")!, GroupPayloads.KeyOf(payload), payload.Text("action")!);

    /// <summary>The nonce of an editor's writes after its first. Nobody is notified of them.</summary>
    public const string TypingNonce = "typing";

    public static bool IsTyping(Literal.Map transaction) => transaction.Text(GuardedObject.Nonce) == TypingNonce;

    /// <summary>Returns false if a transaction's author wants no review of its refusal.</summary>
    public static bool IsReviewed(Literal.Map transaction) => transaction.Text("onConflict") != "void";

    public static bool IsAmendment(Literal.Map transaction) => transaction.Text("action") == "rules";

    private static RuleBook RulesOf(Literal.Map amendment) =>
        ReferenceEquals(amendment, _lastChecked.Transaction) ? _lastChecked.Rules! : RuleBook.TryRead(amendment.Text("text")!, out _)!;
}
