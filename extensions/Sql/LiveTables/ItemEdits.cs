using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>
/// Translates the SQL edits of a table into operations on a map, or on a list whose items have keys.
/// The edits of consecutive rows are combined into one operation.
/// </summary>
/// <param name="table">The table.</param>
/// <param name="isList">Whether the items are ordered.</param>
internal sealed class ItemEdits(TableUpdate table, bool isList) : EditPlanner(table)
{
    private readonly TypedEdits _typed = new(table.Definition.Columns);

    /// <inheritdoc/>
    public override async Task<IReadOnlyList<EditBatch>> PlanAsync(IReadOnlyList<Edit> edits, ObjectHandle current, CancellationToken cancel)
    {
        Task<IReadOnlyList<T>> AskAsync<T>(IObjectQuery query) => current.AskAsync<IReadOnlyList<T>>(query, null, cancel);

        var batches = SplitIntoBatches(edits);
        var items = EditedItem.Of(batches.SelectMany(batch => batch)).ToDictionary(item => item.Key, StringComparer.Ordinal);
        EditedItem[] added = [.. items.Values.Where(item => item.IsNew)];
        if (added.Select(item => StoredItem.ValidateKey(item.Key)).FirstOrDefault(reason => reason is not null) is { } noKey) throw Refusal(noKey);
        // Even if the table has no property columns, an existing item can have properties, and its edit is then translated differently.
        // So such a table needs the complete items. For other tables, fetch the items without their properties.
        IObjectQuery find = ArePlain ? new MapMessages.Get([.. items.Keys]) : new TableMessages.FindBare([.. items.Keys]);
        var used = ByKeys(await AskAsync<StoredItem>(find).ConfigureAwait(false));
        var old = ByKeys(used.Values.Where(item => item.Itself is not null));
        if (items.Values.Any(item => item.RequiresExisting && !old.ContainsKey(item.Key))) throw Refusal(EditedItem.NoItemError);
        var whole = new MapMessages.New([.. added.Select(item => item.ToStored(null, ArePlain))], AreWhole: true);
        var written = ByKeys(added.Length == 0 ? [] : await AskAsync<StoredItem>(whole).ConfigureAwait(false));
        foreach (var item in items.Values.Where(item => item is { IsNew: false, IsWritten: true } && old.ContainsKey(item.Key)))
            written.Add(item.Key, item.ToStored(old[item.Key], ArePlain));
        string[] depending = [.. old.Keys.Where(key => _typed.NeedsProperties(items[key]))];
        foreach (var shown in depending.Length == 0 ? [] : await AskAsync<StoredItem>(new MapMessages.Get(depending)).ConfigureAwait(false))
            written[shown.Key] = _typed.WithIncrements(_typed.KeepTimeZones(written[shown.Key], shown), shown);
        var deleted = old.Keys.Where(key => items[key].IsDeleted).ToHashSet(StringComparer.Ordinal);
        var forgotten = (isList && deleted.Count > 0 ? await AskAsync<(string Key, Literal.Map Payload)>(new TableMessages.PlanForget([.. deleted]))
            .ConfigureAwait(false) : []).ToLookup(each => each.Key, each => new ObjectMessages.Operation(each.Payload), StringComparer.Ordinal);
        return [.. batches.Select(BatchOf)];

        EditBatch BatchOf(List<Edit> batch)
        {
            string[] keys = [.. batch.Select(edit => edit.Key).Distinct()], removed = [.. keys.Where(deleted.Contains)];
            var puts = keys.Where(written.ContainsKey).ToLookup(key => !used.ContainsKey(key) && IsOneField(items[key], written[key]), key => written[key]);
            List<IObjectCommand> commands = [.. ItemBatches.Of(puts[true]).Concat(ChunkByFields(puts[false])).Select(batch => new MapMessages.Put(batch))];
            if (removed.Length > 0) commands.Add(new RecordMessages.Remove([.. removed.Select(key => StoredItem.Field(key, ""))]));
            return new(batch, isList ? [.. commands, .. removed.SelectMany(key => forgotten[key]), .. PositionCommands(batch, old)] : commands);
        }
    }

    // Splits the edits into batches. Stops when an edit returns to a row of an earlier batch, because the item's state after that batch is
    // not known yet. In a list, deletes get their own batches, because the positions in later edits assume that the deleted rows are gone.
    private List<List<Edit>> SplitIntoBatches(IReadOnlyList<Edit> edits)
    {
        var (batches, batchOf, rows) = (new List<List<Edit>>(), new Dictionary<string, int>(StringComparer.Ordinal), 0);
        foreach (var edit in edits)
        {
            bool isKnown = batchOf.TryGetValue(edit.Key, out int batchNumber);
            bool startsBatch = batches.Count == 0 || (isList && (edit.Statement == "delete") != (batches[^1][0].Statement == "delete"));
            if (isKnown && (startsBatch || batchNumber < batches.Count)) break;
            if (startsBatch || (!isKnown && rows == RowsMax))
            {
                batches.Add([]);
                rows = 0;
            }
            if (batchOf.TryAdd(edit.Key, batches.Count)) rows++;
            batches[^1].Add(edit);
        }
        return batches;
    }

    private static List<IObjectCommand> PositionCommands(List<Edit> batch, Dictionary<string, StoredItem> old)
    {
        var (commands, added) = (new List<IObjectCommand>(), new HashSet<string>(StringComparer.Ordinal));
        foreach (var edit in batch)
        {
            bool exists = old.ContainsKey(edit.Key) || added.Contains(edit.Key);
            if (exists && edit.Index is { } index) commands.Add(new ListMessages.Move(edit.Key, index));
            if (exists || edit.Statement != "insert") continue;
            added.Add(edit.Key);
            if (edit.Index is null && commands is [.., ListMessages.Insert { Index: End } last]) commands[^1] = last with { Keys = [.. last.Keys, edit.Key] };
            else commands.Add(new ListMessages.Insert(edit.Index ?? End, [edit.Key]));
        }
        return commands;
    }

    // A map is stored as a record, often with one field for each property of an item.
    // Returns whether this item can be stored in a single field instead, which requires a small item.
    // The caller must also check that an earlier item with this key has left no property fields behind.
    private static bool IsOneField(EditedItem item, StoredItem written) =>
        item.Edits.Sum(edit => edit.Bytes) < OneFieldBytes && written.Properties.Entries.ToArray().All(StoredItem.IsPresent);

    // Splits the items into chunks, so that the operation for each chunk stays within the limit on fields.
    // An item needs one field for itself, up to one for each property, and two for each counter increment.
    private static IEnumerable<IReadOnlyList<StoredItem>> ChunkByFields(IEnumerable<StoredItem> items)
    {
        var (chunk, fields) = (new List<StoredItem>(), 0);
        foreach (var item in items)
        {
            int itemFields = 1 + item.Properties.Count + (2 * item.Additions.Count);
            if (chunk.Count > 0 && fields + itemFields > RecordPayloads.FieldsMax)
            {
                foreach (var batch in ItemBatches.Of(chunk)) yield return batch;
                (chunk, fields) = ([], 0);
            }
            chunk.Add(item);
            fields += itemFields;
        }
        foreach (var batch in ItemBatches.Of(chunk)) yield return batch;
    }

    private static Dictionary<string, StoredItem> ByKeys(IEnumerable<StoredItem> items) => items.ToDictionary(item => item.Key, StringComparer.Ordinal);

    // The maximum number of rows in a batch. Changing one cell takes two fields of an operation: one for the item, and one for the property.
    private const int RowsMax = RecordPayloads.FieldsMax / 2;
    private const int OneFieldBytes = 1_000;
    private const int End = int.MaxValue;
}
