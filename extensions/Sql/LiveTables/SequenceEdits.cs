using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Sequence;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>Translates the edits of a sequence's table. Each key is the stable id of an item, and an update replaces the item with a new one.</summary>
/// <param name="table">The table.</param>
internal sealed class SequenceEdits(TableUpdate table) : EditPlanner(table)
{
    /// <inheritdoc/>
    public override async Task<IReadOnlyList<EditBatch>> PlanAsync(IReadOnlyList<Edit> edits, ObjectHandle current, CancellationToken cancel)
    {
        EditedItem[] items = [.. ItemsOf(edits)];
        var find = new TableMessages.FindItems([.. items.Select(ItemIdOf).Distinct()]);
        var found = await current.AskAsync<IReadOnlyList<(string Name, int Index, Literal Item)>>(find, null, cancel).ConfigureAwait(false);
        var old = found.ToDictionary(each => each.Name, each => (each.Index, each.Item), StringComparer.Ordinal);
        var splices = new List<Splice>();
        bool isShifted = false;   // Whether an earlier edit has put an item at a given index. That item may now separate two adjacent items.
        long bytes = 0;
        foreach (var item in items)
        {
            if (bytes > BytesMax) break;
            string? name = old.TryGetValue(ItemIdOf(item), out var previous) ? ItemIdOf(item) : null;
            if (name is null && item.RequiresExisting) throw Refusal(EditedItem.NoItemError);
            bool isPut = item.IsNew || (item.IsWritten && name is not null);
            var (spliceKind, slot) = (name is null, isPut) switch
            {
                (true, true) => (SpliceKind.Insert, item.Index ?? End),
                (false, true) when item.Index is null => (isShifted ? SpliceKind.Alone : SpliceKind.Replace, previous.Index),
                (false, false) when item.IsDeleted => (SpliceKind.Delete, End),
                _ => (SpliceKind.Alone, End),
            };
            if (splices is not [.., var splice] || !splice.CanExtend(spliceKind, slot))
                splices.Add(splice = new(spliceKind, slot, name, name is null ? slot : item.Index));
            splice.Edits.AddRange(item.Edits);
            if (isPut) splice.Items.Add(item.ToElement(previous.Item, ArePlain) ?? throw Refusal(EditedItem.NoValueError));
            if (isPut) bytes += JsonText.Write(splice.Items[^1]).Length;
            if ((isPut || item.IsDeleted) && ElementId.TryParse(name, out var id)) splice.Removed.Add(id);
            isShifted |= item.Index is not null;
        }
        return [.. splices.Select(splice => new EditBatch(splice.Edits, [.. splice.Commands()]))];
    }

    /// <inheritdoc/>
    public override void OnWritten(IReadOnlyList<Edit> batch, ContentHash entry)
    {
        foreach (var (offset, item) in ItemsOf(batch).Where(item => item.IsWritten).Index()) FinalKeys[item.Key] = new ElementId(entry, offset).ToString();
    }

    private string ItemIdOf(EditedItem item) => FinalKeys.GetValueOrDefault(item.Key, item.Key);

    // Groups the leading edits by row. Stops when an edit returns to an earlier row, as in the order row 1, row 2, row 1.
    // That edit needs the item's new id, which is known only after the first update is written.
    private static IEnumerable<EditedItem> ItemsOf(IReadOnlyList<Edit> edits)
    {
        var keys = new HashSet<string>(StringComparer.Ordinal);
        return EditedItem.Of(edits.TakeWhile((edit, i) => keys.Add(edit.Key) || edits[i - 1].Key == edit.Key));
    }

    private enum SpliceKind { Insert, Replace, Delete, Alone }

    // A batch of edits that replaces one range of the sequence. It inserts adjacent items in one operation, and removes the old items.
    private sealed class Splice(SpliceKind kind, int first, string? old, int? index)
    {
        public List<Edit> Edits { get; } = [];

        public List<Literal> Items { get; } = [];

        public List<ElementId> Removed { get; } = [];

        public bool CanExtend(SpliceKind spliceKind, int slot) =>
            spliceKind == kind && spliceKind != SpliceKind.Alone && Edits.Count < SequencePayloads.ItemsMax
            && slot == (first == End ? End : first + Items.Count);

        public IEnumerable<IObjectCommand> Commands()
        {
            bool isMoved = old is not null && index is not null && Removed.Count == 0;
            if (Items.Count > 0 || isMoved) yield return new TableMessages.PlaceItems(Items, old, index);
            foreach (var payload in SequencePayloads.Delete(Removed)) yield return new ObjectMessages.Operation(payload);
        }
    }

    // No more items are added to a batch once it exceeds this size. The limit leaves room in the operation for the item that crosses it.
    private const int BytesMax = 512 << 10;
    private const int End = int.MaxValue;
}
