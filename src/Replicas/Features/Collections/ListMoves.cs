using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;

namespace Hhs.Replicas;

/// <summary>Finds the keys that an entry inserts into, moves within or deletes from the order of a list.</summary>
/// <remarks>It reads payloads instead of comparing two orders, so its cost does not depend on the length of the list.</remarks>
internal static class ListMoves
{
    /// <summary>Returns those keys. There are none if the entry does not edit the order, or does not count at the given version.</summary>
    public static IEnumerable<string> KeysOf(ReplicatedRecord list, int entry, DagVersion at)
    {
        if (!list.Scope.TagsOf(entry, ReplicatedRecord.ChildKey).Any()) return [];
        if (list.View(at).Child(ListMessages.Order) is not ReplicatedSequence order) return [];
        var payload = list.Scope.PayloadOf(entry);
        if (payload.Text("elementHash") != order.Id.ToString() || payload["updatePayload"] is not Literal.Map edit) return [];
        if (list.Counts(at)?.Invoke(entry) == false) return [];
        IReadOnlyList<ElementRange> ranges = RunOperation.TryRead(GuardedObject.WithoutEnvelope(edit), order.RunField) switch
        {
            RunOperation.Insert => [new(list.Scope.Log.HashOf(entry), 0, SequencePayloads.ItemsMax)],
            RunOperation.Move move => [new(move.Element.Entry, move.Element.Offset, 1)],
            RunOperation.Delete delete => delete.Ranges,
            _ => [],
        };
        return ranges.SelectMany(range => ElementsIn(order, range)).OfType<Literal.String>().Select(key => key.Value);
    }

    private static IEnumerable<Literal> ElementsIn(ReplicatedSequence order, ElementRange range) =>
        order.Scope.Log.TryIndex(range.Entry, out int insert) && order.Scope.PayloadOf(insert)[order.RunField] is Literal.Array inserted
            ? inserted.Items.ToArray().Skip(range.Offset).Take(range.Count)
            : [];
}
