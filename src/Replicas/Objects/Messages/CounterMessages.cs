using Hhs.Model.Types.Counter;

namespace Hhs.Actors.Objects;

/// <summary>Commands and queries for a counter.</summary>
public static class CounterMessages
{
    /// <summary>Adds an amount, negative or positive.</summary>
    public sealed record Increment(long Amount) : ObjectCommand<ReplicatedCounter>
    {
        internal override Literal.Map PayloadFor(ReplicatedCounter target, DagVersion at) => CounterPayloads.Add(Amount);
    }

    /// <summary>Queries the total and the totals by author. Returns a <see cref="CounterView"/>.</summary>
    public sealed record GetView : ObjectQuery<ReplicatedCounter>
    {
        internal override object AnswerFor(ReplicatedCounter target, DagVersion at) => target.View(at);
    }
}
