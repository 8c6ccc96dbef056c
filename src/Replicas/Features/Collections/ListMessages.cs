using Hhs.Actors.Objects;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;

namespace Hhs.Replicas;

/// <summary>
/// Commands, queries and change reports for a list. A list is stored as a map of items, plus a sequence of their keys in the field <c>order</c>.
/// </summary>
/// <remarks>
/// An item whose key is not in the sequence comes last, sorted by key.
/// This happens if a concurrent change restored a removed item, or if the item was added through the map API. A key without an item is skipped.
/// </remarks>
internal static class ListMessages
{
    /// <summary>Creates the sequence that stores the order of the list's keys, unless it exists.</summary>
    public sealed record Begin : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            if (target is ReplicatedRecord record && OrderOf(record, at) is not null)
                return CommandHelpers.Refuse(MapMessages.NothingToDo, out why);
            return new ObjectMessages.Operation(CreateOrderPayload).Build(target, at, author, out why);
        }

        // The operation that creates the list's sequence of keys.
        // Its nonce is fixed, so two peers that begin the same empty list produce an identical entry, and share one sequence instead of creating two.
        private static readonly Literal.Map CreateOrderPayload = RecordPayloads.Add(Order, SequencePayloads.Create(Order)).With(GuardedObject.Nonce, Order);
    }

    /// <summary>Inserts keys before the item at an index. An index past the end appends the keys.</summary>
    public sealed record Insert(int Index, IReadOnlyList<string> Keys) : ObjectCommand<ReplicatedRecord>
    {
        internal override Literal.Map PayloadFor(ReplicatedRecord target, DagVersion at)
        {
            var order = OrderOf(target, at) ?? throw new ArgumentException(NoOrder.Detail);
            var insert = SequencePayloads.Insert(order.View(at), PositionOf(target, at, Index, null), [.. Keys.Select(key => (Literal)key)]);
            return RecordPayloads.Update(order.Id, insert);
        }
    }

    /// <summary>Moves an item to an index.</summary>
    public sealed record Move(string Key, int Index) : ObjectCommand<ReplicatedRecord>
    {
        internal override Literal.Map PayloadFor(ReplicatedRecord target, DagVersion at)
        {
            var order = OrderOf(target, at) ?? throw new ArgumentException(NoOrder.Detail);
            var view = order.View(at);
            int from = view.Items().TakeWhile(key => !key.Equals(Key)).Count(), to = PositionOf(target, at, Index, Key);
            return RecordPayloads.Update(order.Id, from < view.Count ? SequencePayloads.Move(view, from, to) : SequencePayloads.Insert(view, to, Key));
        }
    }

    /// <summary>Removes a key from the sequence that orders the list, after its item was removed.</summary>
    public sealed record Forget(string Key) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            why = MapMessages.NothingToDo;
            if (target is not ReplicatedRecord record || OrderOf(record, at) is not { } order) return null;
            var view = order.View(at);
            int position = view.Items().TakeWhile(key => !key.Equals(Key)).Count();
            if (position == view.Count) return null;
            var delete = RecordPayloads.Update(order.Id, SequencePayloads.Delete(view, position, 1)[0]);
            return new ObjectMessages.Operation(delete).Build(target, at, author, out why);
        }
    }

    /// <summary>Returns a <see cref="bool"/> that is true if the record is a list and not only a map.</summary>
    public sealed record HasOrder : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at) =>
            // A partial copy never counts as a list, because it lacks nested objects, including the sequence that holds the order.
            target.Scope.PartialData is null && OrderOf(target, at) is not null;
    }

    /// <summary>Returns a list of all items in order.</summary>
    public sealed record Get : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at) => (IReadOnlyList<StoredItem>)[.. InOrder(target, at)];
    }

    /// <summary>Reports the changed and moved items as a list of <see cref="Placed"/>. Removed items come first, and the others follow by index.</summary>
    public sealed record Changes : IObjectDelta
    {
        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after)
        {
            if (target is not ReplicatedRecord record || record.Delta(before, after) is not { IsEmpty: false } delta) return null;
            var changed = MapItems.KeysOf(delta.Fields).Where(key => !MapItems.IsWithdrawal(record, key)).ToList();
            var changedKeys = new HashSet<string>(changed.Concat(KeysOfMoves(record, before, after, delta)), StringComparer.Ordinal);
            var placed = InOrder(record, after).Select((item, index) => new Placed(item, index)).Where(each => changedKeys.Remove(each.Item.Key)).ToList();
            // Report a removal only if the item itself changed and no longer exists.
            // A key can appear in the order before its item arrives, and that is not a removal.
            var removed = changed.Where(changedKeys.Contains).Select(key => new Placed(new(key, null, Literal.Map.Empty), -1));
            return (IReadOnlyList<Placed>)[.. removed, .. placed] is { Count: > 0 } all ? all : null;
        }
    }

    /// <summary>An item with its index in the list. The index is -1 if the item was removed.</summary>
    public sealed record Placed(StoredItem Item, int Index);

    // Returns the keys that have entered or left a place in the order. An item can outlive its place, and then moves to the end of the list.
    private static IEnumerable<string> KeysOfMoves(ReplicatedRecord record, DagVersion before, DagVersion after, RecordDelta delta)
    {
        var order = OrderOf(record, after);
        // The whole order is replaced if the write that began it becomes void, or loses against a concurrent one.
        if (delta.Fields.Contains(Order) && OrderOf(record, before)?.Id != order?.Id) return KeysOf(record, before).Concat(KeysOf(record, after));
        if (order is null || delta.Children.GetValueOrDefault(order.Id) is not SequenceDelta { Splices: var splices }) return [];
        Literal[] old = splices.Any(splice => splice.Removed > 0) ? [.. order.View(before).Items()] : [];
        var keys = splices.SelectMany(splice => splice.Inserted.Concat(old.Skip(splice.Index).Take(splice.Removed)));
        return keys.OfType<Literal.String>().Select(key => key.Value);
    }

    private static IEnumerable<StoredItem> InOrder(ReplicatedRecord record, DagVersion at)
    {
        var items = MapItems.At(record, at);
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (string key in KeysOf(record, at)) if (items.Get(key) is { } item && seen.Add(key)) yield return item;
        foreach (var item in items.All.Where(item => !seen.Contains(item.Key)).OrderBy(item => item.Key, StringComparer.Ordinal)) yield return item;
    }

    private static IEnumerable<string> KeysOf(ReplicatedRecord record, DagVersion at) =>
        OrderOf(record, at)?.View(at).Items().OfType<Literal.String>().Select(key => key.Value) ?? [];

    // Converts an index among the list's visible items to a position in the sequence of keys.
    // Keys that have no item are not counted, and neither is the key `without`.
    private static int PositionOf(ReplicatedRecord record, DagVersion at, int index, string? without)
    {
        var view = OrderOf(record, at)!.View(at);
        if (index >= view.Count) return view.Count;
        var (items, now) = (MapItems.Latest(record), record.View(at));
        int position = 0;
        foreach (var each in view.Items())
        {
            bool counts = each is Literal.String { Value: var key }
                && key != without
                && (items.Get(key) is not null || ItemFields.Of(record, now, key).Itself is not null);
            if (counts && index-- == 0) return position;
            position++;
        }
        return position;
    }

    private static ReplicatedSequence? OrderOf(ReplicatedRecord record, DagVersion at) => record.View(at).Child(Order) as ReplicatedSequence;

    /// <summary>The refusal of an <see cref="Insert"/> or <see cref="Move"/> that comes before <see cref="Begin"/>.</summary>
    public static readonly Reject NoOrder = new(RejectCode.InvalidOperation, "the list has no order");

    /// <summary>The name of the field that holds the order of the keys.</summary>
    public const string Order = ItemLayout.Order;
}
