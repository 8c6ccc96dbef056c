using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;

namespace Hhs.Actors.Collections;

/// <summary>Commands, questions and deltas for a record that is a list: a map with a sequence of its keys nested in the field <c>order</c>.</summary>
/// <remarks>
/// Items without a place in the order come last, by their keys. Somebody brought those back, or wrote them as items of a map.
/// Keys without an item are skipped.
/// </remarks>
internal static class ListMessages
{
    /// <summary>Makes the order, unless there is one.</summary>
    public sealed record Begin : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            if (target is ReplicatedRecord record && OrderOf(record, at) is not null)
                return ObjectTypes.Refuse(MapMessages.NothingToDo, out why);
            return new ObjectMessages.Operation(Made).Build(target, at, author, out why);
        }

        // With a nonce that everybody uses: whoever begins the same empty list makes the same entry, and so the same order.
        private static readonly Literal.Map Made = RecordPayloads.Add(Order, SequencePayloads.Create(Order)).With(GuardedObject.Nonce, Order);
    }

    /// <summary>Puts keys before the item that has an index; past the end for the end.</summary>
    public sealed record Insert(int Index, IReadOnlyList<string> Keys) : ObjectCommand<ReplicatedRecord>
    {
        internal override Literal.Map PayloadFor(ReplicatedRecord target, DagVersion at)
        {
            var order = OrderOf(target, at) ?? throw new ArgumentException("the list has no order");
            var insert = SequencePayloads.Insert(order.View(at), PlaceOf(target, at, Index, null), [.. Keys.Select(key => (Literal)key)]);
            return RecordPayloads.Update(order.Id, insert);
        }
    }

    /// <summary>Moves an item to an index.</summary>
    public sealed record Move(string Key, int Index) : ObjectCommand<ReplicatedRecord>
    {
        internal override Literal.Map PayloadFor(ReplicatedRecord target, DagVersion at)
        {
            var order = OrderOf(target, at) ?? throw new ArgumentException("the list has no order");
            var view = order.View(at);
            int from = view.Items().TakeWhile(key => !key.Equals(Key)).Count(), to = PlaceOf(target, at, Index, Key);
            return RecordPayloads.Update(order.Id, from < view.Count ? SequencePayloads.Move(view, from, to) : SequencePayloads.Insert(view, to, Key));
        }
    }

    /// <summary>Takes the key of a removed item out of the order.</summary>
    public sealed record Forget(string Key) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            why = MapMessages.NothingToDo;
            if (target is not ReplicatedRecord record || OrderOf(record, at) is not { } order) return null;
            var view = order.View(at);
            int place = view.Items().TakeWhile(key => !key.Equals(Key)).Count();
            if (place == view.Count) return null;
            var delete = RecordPayloads.Update(order.Id, SequencePayloads.Delete(view, place, 1)[0]);
            return new ObjectMessages.Operation(delete).Build(target, at, author, out why);
        }
    }

    /// <summary>Whether the record is a list, and not a map alone; answers <see cref="bool"/>.</summary>
    public sealed record HasOrder : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at) =>
            target.Scope.Held is null && OrderOf(target, at) is not null;   // nested objects are in no part
    }

    /// <summary>All items in order; answers a list.</summary>
    public sealed record Get : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at) => (IReadOnlyList<StoredItem>)[.. InOrder(target, at)];
    }

    /// <summary>The items that changed or moved; a list of <see cref="Placed"/> by index, those that are gone first.</summary>
    public sealed record Changes : IObjectDelta
    {
        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after)
        {
            if (target is not ReplicatedRecord record || record.Delta(before, after) is not { IsEmpty: false } delta) return null;
            var changed = MapItems.KeysOf(delta.Fields);
            var splices = delta.Children.Values.OfType<SequenceDelta>().SelectMany(order => order.Splices).ToList();
            var moved = splices
                .SelectMany(splice => splice.Inserted)
                .OfType<Literal.String>()
                .Select(key => key.Value);
            var told = new HashSet<string>(changed.Concat(moved), StringComparer.Ordinal);
            // An item that has outlived its removal loses its place, and goes to the end.
            if (splices.Exists(splice => splice.Removed > 0)) told.UnionWith(KeysOf(record, before).Except(KeysOf(record, after)));
            var placed = InOrder(record, after).Select((item, index) => new Placed(item, index)).Where(each => told.Remove(each.Item.Key)).ToList();
            // A place without an item yet is nothing to tell.
            var gone = changed.Where(told.Contains).Select(key => new Placed(new(key, null, Literal.Map.Empty), -1));
            return (IReadOnlyList<Placed>)[.. gone, .. placed] is { Count: > 0 } all ? all : null;
        }
    }

    /// <summary>An item and its index; -1 where it is gone.</summary>
    public sealed record Placed(StoredItem Item, int Index);

    private static IEnumerable<StoredItem> InOrder(ReplicatedRecord record, DagVersion at)
    {
        var items = MapItems.At(record, at);
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (string key in KeysOf(record, at)) if (items.Get(key) is { } item && seen.Add(key)) yield return item;
        foreach (var item in items.All.Where(item => !seen.Contains(item.Key)).OrderBy(item => item.Key, StringComparer.Ordinal)) yield return item;
    }

    private static IEnumerable<string> KeysOf(ReplicatedRecord record, DagVersion at) =>
        OrderOf(record, at)?.View(at).Items().OfType<Literal.String>().Select(key => key.Value) ?? [];

    // Where in the order an index is, counting items and not keys, and leaving one out.
    private static int PlaceOf(ReplicatedRecord record, DagVersion at, int index, string? without)
    {
        var view = OrderOf(record, at)!.View(at);
        if (index >= view.Count) return view.Count;
        var (items, now) = (MapItems.Latest(record), record.View(at));
        int place = 0;
        foreach (var each in view.Items())
        {
            bool counts = each is Literal.String { Value: var key }
                && key != without
                && (items.Get(key) is not null || ItemFields.Of(record, now, key).Itself is not null);
            if (counts && index-- == 0) return place;
            place++;
        }
        return place;
    }

    private static ReplicatedSequence? OrderOf(ReplicatedRecord record, DagVersion at) => record.View(at).Child(Order) as ReplicatedSequence;

    /// <summary>The field of the keys.</summary>
    public const string Order = ItemLayout.Order;
}
