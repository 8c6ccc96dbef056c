using Hhs.Actors.Collections;
using Hhs.Actors.Spaces;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>Finds the items that a proposed transaction writes to the typed members of a space.</summary>
internal static class TransactionItems
{
    public static IEnumerable<StoredItemChange> ItemsChangedIn<T>(this TransactionPreview transaction, MapMember<T> map) where T : notnull =>
        from key in transaction.FieldsWrittenIn(map.Record).Select(field => StoredItem.Of(field).Key).OfType<string>().Distinct()
        let before = StoredItemChange.ValueOf(transaction.Before.StoredItemOf(map, key))
        let after = StoredItemChange.ValueOf(transaction.After.StoredItemOf(map, key))
        where before is not null || after is not null
        select new StoredItemChange(key, before, after);

    /// <summary>Returns the values that the transaction appends to a log, or inserts into a list.</summary>
    public static IEnumerable<Literal> ValuesAddedTo(this TransactionPreview transaction, SpaceMember member) =>
        transaction.Operations[member.Id].SelectMany(operation => operation.Text("action") switch
        {
            "append" => [operation["value"]!],
            "insert" => ((Literal.Array)operation["items"]!).Items.ToArray(),
            _ => [],
        });

    /// <summary>Returns the fields that the transaction writes in a record or map.</summary>
    public static IEnumerable<string> FieldsWrittenIn(this TransactionPreview transaction, RecordMember record) =>
        transaction.Operations[record.Id].SelectMany(RecordPayloads.FieldsOf);
}
