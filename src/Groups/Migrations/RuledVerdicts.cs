using System.Collections.Immutable;
using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Groups;

/// <summary>Judges the entries of a space with rules. Unlike a group, it has its review in the log, with retries and dismissals as entries.</summary>
/// <remarks>Source: docs/protocol/ruled-spaces.md.</remarks>
internal sealed class RuledVerdicts(RuledEntryReader reader, MapNames maps, EntryAuthors authors)
{
    public GroupSpaceState FirstState(RuleBook rules) => EntryJudge.WithRules(new State(rules), rules, maps);

    /// <summary>Returns the verdict on a transaction, amendment, retry or dismissal, and the state after it.</summary>
    /// <param name="number">The entry's number in the log.</param>
    /// <param name="author">Its author, or null if her device may not write.</param>
    /// <param name="place">The number of entries before it in the settled order.</param>
    /// <param name="before">The state after those entries.</param>
    public (SettledVerdict Verdict, SpaceState After) Judge(int number, RuleAuthor? author, int place, State before)
    {
        var entry = reader.EntryAt(number);
        var (verdict, after) = entry is SpaceEntry.Resolve resolve ? Resolve(resolve, author, before) : EntryJudge.JudgeChange(entry, author, maps, before);
        if (verdict.IsLive) return (verdict, after);
        if (entry is SpaceEntry.Transact) return (verdict, after with { Open = after.Open.SetItem(number, place) });
        return (verdict, after with { Others = after.Others.Add(number) });
    }

    // A dismissal only clears the review. Until it is final, the transaction can still come back to life, and the dismissal is then void.
    private (SettledVerdict Verdict, GroupSpaceState After) Resolve(SpaceEntry.Resolve resolve, RuleAuthor? author, State before)
    {
        int transaction = resolve.Transaction;
        if (author is null) return (new(Fate.Void, EntryJudge.MayNotWrite), before);
        if (authors.PersonOf(transaction) != author.Person) return (new(Fate.Void, NotOwnTransaction), before);
        GroupSpaceState after = before;
        var reason = WhyNotResolvable(resolve, before);
        if (reason is null && resolve.IsRetried)
        {
            (var retried, after) = EntryJudge.JudgeChange(reader.EntryAt(transaction), author, maps, before);
            reason = retried.Reason;
        }
        if (reason is not null) return (new(Fate.Void, reason), resolve.IsRetried ? before.WithFailedRetry(transaction) : before);
        return (SettledVerdict.Live, after with { Open = after.Open.Remove(transaction), Closed = after.Closed.Add(transaction) });
    }

    private static SettledReason? WhyNotResolvable(SpaceEntry.Resolve resolve, State state)
    {
        if (state.Closed.Contains(resolve.Transaction)) return new SettledReason.Resolved();
        if (!state.Open.ContainsKey(resolve.Transaction)) return new SettledReason.Revived();
        return resolve.IsRetried && state.FailedRetries.GetValueOrDefault(resolve.Transaction) >= FailedRetriesMax ? TooManyRetries : null;
    }

    /// <summary>The void retries of one transaction that are judged. A retry is small, but costs as much as its transaction.</summary>
    public const int FailedRetriesMax = 4;

    private static readonly SettledReason NotOwnTransaction = EntryJudge.Refusal("Only its author may retry or dismiss a transaction.");

    private static readonly SettledReason TooManyRetries =
        EntryJudge.Refusal($"{FailedRetriesMax} retries of this transaction have failed. Write a new one.");

    public sealed record State(RuleBook Rules) : GroupSpaceState(Rules)
    {
        /// <summary>The number of each transaction's retries that its author wrote, and that were void.</summary>
        public ImmutableDictionary<int, int> FailedRetries { get; init; } = ImmutableDictionary<int, int>.Empty;

        public State WithFailedRetry(int transaction) =>
            this with { FailedRetries = FailedRetries.SetItem(transaction, FailedRetries.GetValueOrDefault(transaction) + 1) };
    }
}
