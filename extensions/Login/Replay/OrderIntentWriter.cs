using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Writes changes of a list's order again.</summary>
internal static class OrderIntentWriter
{
    /// <summary>Returns the list's order, and creates it if necessary. Returns null if it cannot be created.</summary>
    public static ReplicatedSequence? EnsureOrder(ReplayWriter writer)
    {
        if (FindOrder(writer) is { } order) return order;
        // A teammate may have begun the list meanwhile. A second order would replace that one.
        writer.MoveToHeads();
        if (FindOrder(writer) is { } newer) return newer;
        return writer.TryWrite(new ListMessages.Begin()) is null ? FindOrder(writer) : null;
    }

    /// <summary>Inserts adjacent keys, or moves one key.</summary>
    public static void Place(IReadOnlyList<KeyPlacement> intents, ReplayWriter writer)
    {
        if (EnsureOrder(writer) is not { } order)
        {
            foreach (var intent in intents) writer.Reject(intent, "the list has no order");
            return;
        }
        var (view, first) = (order.View(writer.At), intents[0]);
        // If the removal of an item was refused, its key has stayed. The undo of that removal must not insert the key a second time.
        if (writer.IsUndo && !first.IsMove) intents = [.. intents.ExceptBy(view.Items(), intent => (Literal)intent.Key)];
        if (intents.Count == 0) return;
        int to = first.Behind?.Select(key => IndexOf(view, key) + 1).FirstOrDefault(index => index > 0) ?? view.Count;
        int from = first.IsMove ? IndexOf(view, first.Key) : -1;
        var change = from >= 0
            ? SequencePayloads.Move(view, from, to)
            : SequencePayloads.Insert(view, to, [.. intents.Select(intent => (Literal)intent.Key)]);
        writer.Write(RecordPayloads.Update(order.Id, change), intents);
    }

    /// <summary>Deletes keys from the order. An item whose removal was refused keeps its place.</summary>
    public static void Remove(IEnumerable<KeyRemoval> intents, ReplayWriter writer)
    {
        if (FindOrder(writer) is not { } order) return;
        var (view, items) = (order.View(writer.At), ItemsOf(writer));
        var keys = intents.Where(intent => !intent.FollowsRemoval || !ItemHistory.Exists(items, intent.Key))
            .Select(intent => (Literal)intent.Key)
            .ToHashSet();
        var elements = view.Items().Index().Where(each => keys.Remove(each.Item)).Select(each => view.ElementAt(each.Index));
        foreach (var change in SequencePayloads.Delete(elements)) writer.Write(RecordPayloads.Update(order.Id, change), []);
    }

    private static RecordView ItemsOf(ReplayWriter writer) => ((ReplicatedRecord)writer.Target).View(writer.At);

    private static ReplicatedSequence? FindOrder(ReplayWriter writer) => ItemsOf(writer).Child(ItemLayout.Order) as ReplicatedSequence;

    private static int IndexOf(SequenceView view, Literal key)
    {
        int index = view.Items().TakeWhile(other => !other.Equals(key)).Count();
        return index < view.Count ? index : -1;
    }
}
