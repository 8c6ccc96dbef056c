using System.Text.Json.Serialization;
using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Spaces;

/// <summary>A change to a transaction's outcome after the transaction was written, such as being rolled back or becoming final.</summary>
/// <param name="Account">
/// The explanation of the new outcome: the reason, the values that the conditions found, the transactions that won the conflict, and the
/// entries that this transaction relied on.
/// </param>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(Contradicted), "contradicted")]
[JsonDerivedType(typeof(Final), "final")]
[JsonDerivedType(typeof(Pending), "pending")]
[JsonDerivedType(typeof(Revived), "revived")]
[JsonDerivedType(typeof(Voided), "voided")]
public abstract record TransactionFate(Explanation Account)
{
    /// <summary>
    /// The transaction's outcome is no longer final. Signed entries called seals make transactions final, and two seals now contradict each other.
    /// </summary>
    public sealed record Contradicted(Explanation Account) : TransactionFate(Account);

    /// <summary>
    /// The transaction's outcome is final. No later entry changes it, unless the key that declares transactions final signs declarations
    /// (seals) that contradict each other.
    /// </summary>
    public sealed record Final(Explanation Account) : TransactionFate(Account);

    /// <summary>The transaction was rolled back, and stays in the review list until it is retried or dismissed.</summary>
    public sealed record Pending(Explanation Account) : TransactionFate(Account);

    /// <summary>The transaction had been rolled back, and is now in effect again.</summary>
    public sealed record Revived(Explanation Account) : TransactionFate(Account);

    /// <summary>The transaction was rolled back.</summary>
    public sealed record Voided(Explanation Account) : TransactionFate(Account);

    /// <summary>Compares an earlier and a later explanation of one transaction, and returns the events in between, such as a rollback, in order.</summary>
    internal static IEnumerable<TransactionFate> Between(Explanation before, Explanation after)
    {
        if (before.IsFinal && !after.IsFinal) yield return new Contradicted(after);
        if (before.Verdict != after.Verdict)
        {
            yield return after.Verdict.Fate switch
            {
                Fate.Live => new Revived(after),
                Fate.Pending => new Pending(after),
                _ => new Voided(after),
            };
        }
        if (!before.IsFinal && after.IsFinal) yield return new Final(after);
    }
}
