using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Writes additions, edits and removals of items again.</summary>
internal static class ItemIntentWriter
{
    /// <summary>Writes items in as few entries as possible. An item is never split, because the server would judge each half on its own.</summary>
    public static void Put(IEnumerable<ItemPut> intents, ReplayWriter writer)
    {
        var record = (ReplicatedRecord)writer.Target;
        var view = record.View(writer.At);
        var (batch, batchFields, batchBytes) = (new List<ItemPut>(), new List<(string, Literal)>(), 0);
        foreach (var intent in intents)
        {
            var fields = new List<(string, Literal)>();
            if (AddFields(intent, ItemHistory.FieldsOf(record, view, intent.Key), view, fields) is { } refusal)
            {
                writer.Reject(intent, refusal.Detail);
                continue;
            }
            int bytes = JsonText.Write(Literal.Map.Of([.. fields])).Length;
            if (batchFields.Count + fields.Count > RecordPayloads.FieldsMax || batchBytes + bytes > Patch.OperationBytesMax) Flush();
            if (batch is [var first, ..] && first.ReplacesUnseen != intent.ReplacesUnseen) Flush();   // One flag covers the whole entry: see UnseenValues.
            batch.Add(intent);
            batchFields.AddRange(fields);
            batchBytes += bytes;
        }
        Flush();

        void Flush()
        {
            if (batch.Count > 0) writer.Write(RecordPayloads.Set([.. batchFields]), batch, batch[0].ReplacesUnseen);
            (batch, batchFields, batchBytes) = ([], [], 0);
        }
    }

    /// <summary>Removes the items that exist. <see cref="WithdrawalWriter"/> handles an item whose addition was refused.</summary>
    public static void Remove(IEnumerable<WriteIntent> intents, ReplayWriter writer)
    {
        var view = ((ReplicatedRecord)writer.Target).View(writer.At);
        var byExistence = intents.ToLookup(intent => ItemHistory.Exists(view, intent.Key));
        foreach (var missing in byExistence[false].Where(MayStillExist)) writer.Reject(missing, DeviceRejections.ItemIsGone);
        var present = byExistence[true].ToList();
        if (present.Count > 0) writer.Write(RecordPayloads.Remove([.. present.Select(intent => ItemLayout.Field(intent.Key, ""))]), present);
    }

    /// <summary>Returns true if the missing item of a removal is a table's row. It may only have left this map, and not the server's database.</summary>
    public static bool MayStillExist(WriteIntent removal) => MapTable.NameOf(removal.Key) != "" && removal is ItemRemoval { FollowsOwnAddition: false };

    /// <summary>Appends the fields of one item. Returns the reason if it cannot be written.</summary>
    public static Reject? AddFields(ItemPut intent, ItemFields stored, RecordView view, List<(string, Literal)> fields)
    {
        // An edit of a missing item becomes its addition. So an item that was refused, and that the user has corrected, passes.
        if (intent.Edit is not { } edit || !intent.Item.Itself!.Equals(stored.Itself))
        {
            var item = intent.Item.WithoutOthers(stored.Names);
            if (item.Properties.Count < RecordPayloads.FieldsMax) stored.Write(item, fields);
            else stored.Write(item, fields, WideInlineCapacity);
            return null;
        }
        stored.Write(edit.With(Literal.Map.Empty), fields);   // The item's main field, which every edit repeats.
        foreach (var (name, value) in edit.Properties.Entries) fields.Add((ItemLayout.Field(edit.Key, name), value));
        return edit.Additions.Count == 0 ? null : AdditionMessages.Write(edit, stored, view.Numbers, fields);
    }

    // An item with more properties than an entry has fields fits only if its main field takes most of them.
    private const int WideInlineCapacity = 16 << 10;
}
