using Hhs.Model.Json;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>Predicts the changes of an entry that descends from a refused one, by applying its writes to the present items.</summary>
/// <remarks>
/// The server can then refuse 200 edits of a closed job in one round. A wrong prediction could refuse a good write,
/// whereas no prediction only costs another round. So this class predicts nothing that depends on the refused entries.
/// </remarks>
internal static class DescendantPreview
{
    /// <summary>Returns a change for each item of an unvalidated operation, or no changes if one cannot be predicted.</summary>
    public static IReadOnlyList<ItemChange> ChangesOf(PresentItems present, Literal.Map payload)
    {
        var operation = GuardedObject.WithoutEnvelope(payload);
        bool isValid = RecordPayloads.CheckSet(operation, null) is null || RecordPayloads.CheckRemove(operation, null) is null;
        if (!isValid) return [];
        var changes = new List<ItemChange>();
        foreach (var write in ItemWrite.AllIn(operation, out _))
        {
            if (ChangeOf(present, write) is not { } change) return [];
            changes.Add(change);
        }
        return changes;
    }

    private static ItemChange? ChangeOf(PresentItems present, ItemWrite write)
    {
        string mainField = ItemLayout.Field(write.Key, "");
        if (present.Get(write.Key) is not { } before)
        {
            // A write with separate properties may correct an item whose addition was refused. Only the device knows that whole item.
            bool isWholeNewItem = write is { Main: not null, Properties.Count: 0 } && !present.Record.WasWritten(mainField);
            return isWholeNewItem ? new(write.Key, null, write.Main) : null;
        }
        if (write.IsRemoval) return new(write.Key, before, null);
        if (write.Main is not (null or Literal.Map or Literal.Boolean { Value: true })) return new(write.Key, before, write.Main);
        bool isEdit = write.Properties.Count > 0 && Equals(write.Main, ItemLayout.AddedValueOf(present.CandidatesOf(mainField)));
        return isEdit && before is Literal.Map item && Edit(item, write) is { } after ? new(write.Key, before, after) : null;
    }

    private static Literal.Map? Edit(Literal.Map item, ItemWrite write)
    {
        foreach (var (name, (value, addition)) in write.Properties)
        {
            if (addition is null) item = value.Equals(ItemLayout.Absent) ? item.Without(name) : item.With(name, value);
            else if (ItemNumber.TryRead(item[name], out decimal number)) item = item.With(name, ItemNumber.ToLiteral(number + addition.Value.Amount));
            else return null;
        }
        return item;
    }
}
