using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Sequence;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Previews an operation on the order of a list. Each item that may move is a change with equal <c>Before</c> and <c>After</c>.</summary>
/// <remarks>
/// Inserting or deleting the key of an existing item moves that item too. A key without an item needs no check, because readers skip it.
/// See <see cref="ListMessages"/>.
/// </remarks>
internal sealed class OrderPreview(PresentItems present, ProposedEntry entry)
{
    /// <summary>Previews a valid <c>add</c>, <c>keep</c> or <c>update</c> operation.</summary>
    public ProposedWrite Of(Literal.Map operation)
    {
        bool isOrderField = operation.Text("field") == ItemLayout.Order;
        var child = ContentHash.TryParse(operation.Text("elementHash"), out var id) ? present.Record.FindNested(id) : null;
        return (operation.Text("action"), child) switch
        {
            ("add", _) when isOrderField && EmptyOrder.Equals(operation["element"]) => OfReplacement(entry.Hash),
            ("keep", ReplicatedSequence order) when isOrderField && IsOrder(order) => OfReplacement(order.Id),
            ("update", ReplicatedSequence order) when IsOrder(order) => OfUpdate(order, (Literal.Map)operation["updatePayload"]!),
            _ => CollectionPreview.Refused(CollectionPreview.NotAnItem),
        };
    }

    private bool IsOrder(ReplicatedSequence sequence) => EmptyOrder.Equals(PayloadOf(sequence, sequence.Id));

    // Two devices can each begin the order of a new list. If another order takes over, every item can move.
    private ProposedWrite OfReplacement(ContentHash order)
    {
        var candidates = present.CandidatesOf(ItemLayout.Order);
        var before = ConflictWinner.Among(candidates)?.Child;
        var after = ConflictWinner.Among(entry.Merge(present.Log, candidates, new(entry.Hash, null, null, order)))!.Child;
        if (candidates.Count == 0 || before == after) return new([], []);
        return MovesOf(present.Record.AllFieldNames.Select(field => ItemLayout.ParseField(field).Key));
    }

    private ProposedWrite OfUpdate(ReplicatedSequence order, Literal.Map update)
    {
        switch (RunOperation.TryRead(GuardedObject.WithoutEnvelope(update), order.RunField))
        {
            case RunOperation.Insert:
                string?[] keys = KeysIn(update);
                bool areKeys = keys.All(key => key is not null && StoredItem.ValidateKey(key) is null);
                return areKeys ? MovesOf(keys) : CollectionPreview.Refused("The order of a list can only contain keys.");
            case RunOperation.Move { Element: var element }:
                return MovesOf([KeysIn(PayloadOf(order, element.Entry))[element.Offset]]);
            case RunOperation.Delete { Ranges: var ranges }:
                return MovesOf(
                    from insert in ranges.GroupBy(range => range.Entry)
                    let inserted = KeysIn(PayloadOf(order, insert.Key))
                    from range in insert
                    from key in inserted.Skip(range.Offset).Take(range.Count)
                    select key);
            default:
                return CollectionPreview.Refused(CollectionPreview.NotAnItem);
        }
    }

    private ProposedWrite MovesOf(IEnumerable<string?> keys)
    {
        var moves = new List<StoredItemChange>();
        foreach (string key in keys.OfType<string>().Distinct(StringComparer.Ordinal))
        {
            if (present.Get(key) is { } item) moves.Add(new(key, item, item));
            if (moves.Count > MovesMax) return CollectionPreview.Refused($"One write can move at most {MovesMax} items.");
        }
        return new(moves, []);
    }

    // The operation is valid, so the entries that it names are in the log.
    private Literal.Map PayloadOf(ReplicatedSequence order, ContentHash hash)
    {
        present.Log.TryIndex(hash, out int index);
        return order.Scope.PayloadOf(index);
    }

    private static string?[] KeysIn(Literal.Map insert) =>
        [.. ((Literal.Array)insert["items"]!).Items.ToArray().Select(key => (key as Literal.String)?.Value)];

    private const int MovesMax = SequencePayloads.ItemsMax;
    private static readonly Literal.Map EmptyOrder = SequencePayloads.Create(ItemLayout.Order);
}
