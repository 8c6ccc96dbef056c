using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Sequence;

namespace Hhs.Sql.Kept;

/// <summary>Translates the edits of a sequence's table. Each key is the stable id of an item, and an update replaces the item with a new one.</summary>
/// <param name="table">The table.</param>
internal sealed class SequenceEdits(KeptTable table) : EditPlanner(table)
{
    /// <inheritdoc/>
    public override async Task<IReadOnlyList<Run>> PlanAsync(IReadOnlyList<Edit> edits, ObjectHandle seen, CancellationToken cancel)
    {
        EditedItem[] items = [.. ItemsOf(edits)];
        var find = new TableMessages.FindItems([.. items.Select(NameOf).Distinct()]);
        var found = await seen.AskAsync<IReadOnlyList<(string Name, int Index, Literal Item)>>(find, null, cancel).ConfigureAwait(false);
        var old = found.ToDictionary(each => each.Name, each => (each.Index, each.Item), StringComparer.Ordinal);
        var splices = new List<Splice>();
        bool isShifted = false;   // Whether an earlier edit may have placed an item between two former neighbours.
        long bytes = 0;
        foreach (var item in items)
        {
            if (bytes > BytesMax) break;
            string? name = old.TryGetValue(NameOf(item), out var was) ? NameOf(item) : null;
            if (name is null && item.NeedsOld) throw Refusal(EditedItem.NoItem);
            bool isPut = item.IsNew || (item.IsWritten && name is not null);
            var (how, slot) = (name is null, isPut) switch
            {
                (true, true) => (How.Insert, item.Index ?? End),
                (false, true) when item.Index is null => (isShifted ? How.Alone : How.Replace, was.Index),
                (false, false) when item.IsGone => (How.Delete, End),
                _ => (How.Alone, End),
            };
            if (splices is not [.., var open] || !open.GoesOnWith(how, slot)) splices.Add(open = new(how, slot, name, name is null ? slot : item.Index));
            open.Edits.AddRange(item.Edits);
            if (isPut) open.Items.Add(item.ToElement(was.Item, ArePlain) ?? throw Refusal(EditedItem.NoValue));
            if (isPut) bytes += JsonText.Write(open.Items[^1]).Length;
            if ((isPut || item.IsGone) && ElementId.TryParse(name, out var id)) open.Removed.Add(id);
            isShifted |= item.Index is not null;
        }
        return [.. splices.Select(splice => new Run(splice.Edits, [.. splice.Commands()]))];
    }

    /// <inheritdoc/>
    public override void Written(IReadOnlyList<Edit> run, ContentHash entry)
    {
        foreach (var (offset, item) in ItemsOf(run).Where(item => item.IsWritten).Index()) Renamed[item.Key] = new ElementId(entry, offset).ToString();
    }

    private string NameOf(EditedItem item) => Renamed.GetValueOrDefault(item.Key, item.Key);

    // Stops at the first row that is edited again after another row, because its item has a new id by then.
    private static IEnumerable<EditedItem> ItemsOf(IReadOnlyList<Edit> edits)
    {
        var keys = new HashSet<string>(StringComparer.Ordinal);
        return EditedItem.Of(edits.TakeWhile((edit, i) => keys.Add(edit.Key) || edits[i - 1].Key == edit.Key));
    }

    private enum How { Insert, Replace, Delete, Alone }

    // Adjacent items that one operation inserts, together with the items that are removed.
    private sealed class Splice(How kind, int first, string? old, int? index)
    {
        public List<Edit> Edits { get; } = [];

        public List<Literal> Items { get; } = [];

        public List<ElementId> Removed { get; } = [];

        public bool GoesOnWith(How how, int slot) => how == kind && how != How.Alone && Edits.Count < SequencePayloads.ItemsMax
            && slot == (first == End ? End : first + Items.Count);

        public IEnumerable<IObjectCommand> Commands()
        {
            bool isMoved = old is not null && index is not null && Removed.Count == 0;
            if (Items.Count > 0 || isMoved) yield return new TableMessages.PlaceItems(Items, old, index);
            foreach (var payload in SequencePayloads.Delete(Removed)) yield return new ObjectMessages.Operation(payload);
        }
    }

    private const int BytesMax = 512 << 10;   // At this size, one more item still fits into an operation.
    private const int End = int.MaxValue;
}
