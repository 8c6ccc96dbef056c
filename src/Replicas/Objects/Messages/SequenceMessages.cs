using Hhs.Model.Types.Sequence;

namespace Hhs.Actors.Objects;

/// <summary>Commands and queries for a list.</summary>
public static class SequenceMessages
{
    /// <summary>Inserts 1 to 1024 items before an index.</summary>
    public sealed record Insert(int Index, params IReadOnlyList<Literal> Items) : ObjectCommand<ReplicatedSequence>
    {
        internal override Literal.Map PayloadFor(ReplicatedSequence target, DagVersion at) => SequencePayloads.Insert(target.View(at), Index, [.. Items]);
    }

    /// <summary>
    /// Builds the payload of an insert without writing it. The payload refers to its position by item id.
    /// So the new items land before the item that is now at <c>Index</c>, even if other edits shift that item before the payload is written.
    /// </summary>
    public sealed record PlanInsert(int Index, params IReadOnlyList<Literal> Items) : ObjectQuery<ReplicatedSequence>
    {
        internal override object AnswerFor(ReplicatedSequence target, DagVersion at) => SequencePayloads.Insert(target.View(at), Index, [.. Items]);
    }

    /// <summary>Moves the item at the index <c>From</c> in front of the item that now has the index <c>Before</c>.</summary>
    public sealed record Move(int From, int Before) : ObjectCommand<ReplicatedSequence>
    {
        internal override Literal.Map PayloadFor(ReplicatedSequence target, DagVersion at) => SequencePayloads.Move(target.View(at), From, Before);
    }

    /// <summary>Builds the payloads that delete a range of items, without writing them. They identify the items by permanent ids.</summary>
    /// <remarks>The result is a list of payloads. It has more than one if the items came from many inserts.</remarks>
    public sealed record PlanDelete(int Index, int Count) : ObjectQuery<ReplicatedSequence>
    {
        internal override object AnswerFor(ReplicatedSequence target, DagVersion at) => SequencePayloads.Delete(target.View(at), Index, Count);
    }

    /// <summary>Queries all items, in order. Returns a list of <see cref="Literal"/>.</summary>
    public sealed record GetItems : ObjectQuery<ReplicatedSequence>
    {
        internal override object AnswerFor(ReplicatedSequence target, DagVersion at) => target.View(at).Items().ToArray();
    }
}
