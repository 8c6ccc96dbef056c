using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>Computes one counter's value at a version, with or without a proposed write.</summary>
/// <remarks>
/// The result must equal that of <see cref="ItemCounterReader"/>, which can only read entries in the log.
/// Both start from the winner among the latest exact totals, and add the amounts that its writer had not seen.
/// If that writer had missed a write that sets the counter, they start from the winner among such writes instead.
/// </remarks>
internal sealed class CounterPreview(ReplicatedRecord record, string field, DagVersion at)
{
    private readonly CounterHistory _history = CounterHistory.Of(record, field, at);

    private DagLog Log => record.Scope.Log;

    /// <summary>Returns the winning write with the counter's present value, or no write if none counts.</summary>
    public IReadOnlyList<ConflictCandidate> Present()
    {
        if (_history.LatestExactWrites() is not [.., var winner]) return record.View(at).SummedCandidates(field);
        var start = StartAt(winner, default);
        if (start.Unseen.Sets > 0) start = StartAt(_history.LatestSets()[ConflictWinner.Index], default);
        return [start.Total];
    }

    /// <summary>Returns the winning write with the counter's value after a proposed write, whose total must be exact.</summary>
    public ConflictCandidate After(ProposedEntry entry, PropertyWrite write)
    {
        var proposed = CounterTally.Of(write.Addition);
        var start = StartAtWinner(_history.LatestExactWrites());
        if (start.Unseen.Sets == 0) return start.Total;
        var sets = _history.LatestSets();
        return (write.Addition is null ? StartAtWinner(sets) : StartAt(sets[ConflictWinner.Index], proposed)).Total;

        Start StartAtWinner(IReadOnlyList<int> rivals)
        {
            int winner = rivals.LastOrDefault(rival => !entry.WinsAgainst(Log, rival), -1);
            return winner >= 0 ? StartAt(winner, proposed) : new(new(entry.Hash, null, write.Value), _history.Since(entry.BasedOn));
        }
    }

    private Start StartAt(int write, CounterTally proposed) => new(record.CandidateOf(write, field), _history.Since(Log.VersionOf(write)).Plus(proposed));

    // A stored total, and the writes that it does not include.
    private readonly record struct Start(ConflictCandidate Write, CounterTally Unseen)
    {
        public ConflictCandidate Total => new ItemCounterReader.Sum(Start: 0, Unseen.Additions, Unseen.Whole, Unseen.Fraction).AddedTo(Write);
    }
}
