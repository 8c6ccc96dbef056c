using TextPlace = Hhs.Replicas.GroupTextMessages.View;

namespace Hhs.Groups;

/// <summary>An editor's newest write, which absorbs further typing until it is first sent. So an hour offline leaves few writes to judge and sign.</summary>
/// <param name="Write">Its id.</param>
/// <param name="Transaction">Its transaction.</param>
/// <param name="Place">The text.</param>
/// <param name="Operation">Its only operation.</param>
/// <param name="Before">The shown items before it.</param>
internal sealed record UnsentTyping(ContentHash Write, Literal.Map Transaction, TextPlace Place, TextOperation Operation, GroupItems Before)
{
    /// <summary>Returns the write that has a further edit too, or null if that must be a write of its own.</summary>
    public UnsentTyping? With(TextPlace place, TextOperation next, RuleAuthor? author)
    {
        if (place != Place || next.Id != Operation.NewIds.End) return null;
        if (Operation.NewIds.Count + next.NewIds.Count + Operation.Deletions.Concat(next.Deletions).Sum(run => run.Count) > UnitsMax) return null;
        var joined = TextJoiner.Join([Operation, next]);
        var transaction = Transaction.With("ops", GroupTextWriter.TransactionOf(place, joined)["ops"]!);

        // A rule may limit what one write does.
        bool isAllowed = TransactionLimits.Check(transaction, Before.Rules) is null && Before.Judge(transaction, author).Verdict.IsLive;
        return isAllowed ? this with { Transaction = transaction, Operation = joined } : null;
    }

    private const int UnitsMax = 4096;   // Each edit joins and stores the whole write again.
}
