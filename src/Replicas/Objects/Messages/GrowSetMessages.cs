using Hhs.Model.Types.GrowSet;

namespace Hhs.Actors.Objects;

/// <summary>Commands and queries for a grow-only set.</summary>
public static class GrowSetMessages
{
    /// <summary>Adds 1 to 1024 elements in one operation.</summary>
    public sealed record Add(params IReadOnlyList<Literal> Elements) : ObjectCommand<ReplicatedGrowSet>
    {
        internal override Literal.Map PayloadFor(ReplicatedGrowSet target, DagVersion at) => GrowSetPayloads.Add([.. Elements]);
    }

    /// <summary>Queries whether an element is in the set. Returns a <see cref="bool"/>.</summary>
    public sealed record Contains(Literal Element) : ObjectQuery<ReplicatedGrowSet>
    {
        internal override object AnswerFor(ReplicatedGrowSet target, DagVersion at) => target.View(at).Has(Element);
    }

    /// <summary>Queries whether each of the elements is in the set. Returns a list of <see cref="bool"/>.</summary>
    internal sealed record ContainsAll(IReadOnlyList<Literal> Elements) : ObjectQuery<ReplicatedGrowSet>
    {
        internal override object AnswerFor(ReplicatedGrowSet target, DagVersion at) => Elements.Select(target.View(at).Has).ToArray();
    }

    /// <summary>Queries all elements, in ordinal order of their hashes. Returns a list of <see cref="Literal"/>.</summary>
    public sealed record GetElements : ObjectQuery<ReplicatedGrowSet>
    {
        internal override object AnswerFor(ReplicatedGrowSet target, DagVersion at) => target.View(at).Elements().ToArray();
    }
}
