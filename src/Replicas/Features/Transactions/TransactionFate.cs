using System.Text.Json.Serialization;
using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Spaces;

/// <summary>A change to a transaction's verdict after the transaction was written.</summary>
/// <param name="Account">
/// The explanation of the new verdict: the reason, the values found, the winners, and the entries that the transaction relied on.
/// </param>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(Contradicted), "contradicted")]
[JsonDerivedType(typeof(Final), "final")]
[JsonDerivedType(typeof(Pending), "pending")]
[JsonDerivedType(typeof(Revived), "revived")]
[JsonDerivedType(typeof(Voided), "voided")]
public abstract record TransactionFate(Explanation Account)
{
    /// <summary>The seal authority has written contradicting seals, so the verdict is no longer final.</summary>
    public sealed record Contradicted(Explanation Account) : TransactionFate(Account);

    /// <summary>The verdict is final. No later entry changes it, unless the seal authority writes contradicting seals.</summary>
    public sealed record Final(Explanation Account) : TransactionFate(Account);

    /// <summary>The transaction was rolled back, and stays in the review list until it is retried or dismissed.</summary>
    public sealed record Pending(Explanation Account) : TransactionFate(Account);

    /// <summary>The transaction is in effect again.</summary>
    public sealed record Revived(Explanation Account) : TransactionFate(Account);

    /// <summary>The transaction was rolled back.</summary>
    public sealed record Voided(Explanation Account) : TransactionFate(Account);

    /// <summary>Returns the changes between two explanations of one transaction, in order.</summary>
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
