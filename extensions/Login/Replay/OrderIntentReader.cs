using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;

namespace Hhs.Login;

/// <summary>Reads a change of a list's order in terms of keys, because the positions that the entry names may vanish with a refused entry.</summary>
internal static class OrderIntentReader
{
    /// <summary>Returns one intent for each key, or null if the operation is not about the order of a list.</summary>
    public static IReadOnlyList<WriteIntent>? Read(ReplicatedRecord record, int entry, Literal.Map operation)
    {
        var log = record.Scope.Log;
        var items = record.View(log.VersionOf(entry));
        if (items.Child(ItemLayout.Order) is not ReplicatedSequence order) return null;
        if (order.Id == log.HashOf(entry)) return [new OrderCreation()];
        if (operation.Text("elementHash") != order.Id.ToString() || operation["updatePayload"] is not Literal.Map change) return null;
        return RunOperation.TryRead(GuardedObject.WithoutEnvelope(change), order.RunField) switch
        {
            RunOperation.Insert => ReadPlacements(new(log.HashOf(entry), 0), order.LengthOf(change), isMove: false),
            RunOperation.Move move => ReadPlacements(move.Element, 1, isMove: true),
            RunOperation.Delete delete =>
                [.. KeysIn(order, delete.Ranges).Select(key => new KeyRemoval(key, FollowsRemoval: !ItemHistory.Exists(items, key)))],
            _ => null,
        };

        List<WriteIntent> ReadPlacements(ElementId first, int count, bool isMove)
        {
            var view = order.View(log.VersionOf(entry));
            if (!view.TryIndexOf(first, out int index)) return [];
            bool isAtEnd = index + count == view.Count;
            Literal[]? behind = isAtEnd ? null : [.. Enumerable.Range(1, Math.Min(index, NeighboursMax)).Select(back => view[index - back])];
            return [.. KeysIn(order, [new(first.Entry, first.Offset, count)])
                .Select(key => new KeyPlacement(key, ItemHistory.FieldsOf(record, items, key).Read(), isMove, behind))];
        }
    }

    private static IEnumerable<string> KeysIn(ReplicatedSequence order, IEnumerable<ElementRange> ranges)
    {
        foreach (var (entry, offset, count) in ranges)
        {
            if (!order.State.TryFindPlace(new(entry, offset), out int first)) continue;
            foreach (var key in Enumerable.Range(first, count).Select(order.ItemAt).OfType<Literal.String>()) yield return key.Value;
        }
    }

    // If this many neighbours have all left the list, the key goes to the start.
    private const int NeighboursMax = 32;
}
