using Hhs.Login;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Foresees the changes of a backlog in a map or list, by applying each write to the items that the earlier writes have left.</summary>
/// <remarks>If the effect of a write is uncertain, its item is unknown from then on. The writes of other items can still be foreseen.</remarks>
/// <param name="record">The collection.</param>
/// <param name="basedOn">The version that the backlog follows. Other users' later writes can conflict with it.</param>
/// <param name="isList">True if the collection is a list.</param>
internal sealed class ItemForecast(ReplicatedRecord record, DagVersion basedOn, bool isList) : IWriteForecast
{
    private readonly Dictionary<string, ForecastItem> _assumed = new(StringComparer.Ordinal);
    // For each written key, the item as its device has it. It is null unless the backlog has added the item.
    private readonly Dictionary<string, ForecastItem?> _onDevice = new(StringComparer.Ordinal);
    private readonly HashSet<string> _unknownKeys = new(StringComparer.Ordinal), _refusedKeys = new(StringComparer.Ordinal);
    private readonly MovedKeys _moves = new(record);
    private PresentItems _present = new(record);
    private IReadOnlyCollection<ItemWrite> _writes = [];
    private string? _movedKey;
    private bool _mayBeUndo, _isTransaction;

    public ProposedWrite? Preview(Entry entry, bool mayBeUndo)
    {
        (_present, _writes, _movedKey, _mayBeUndo) = (new(record), [], null, mayBeUndo);
        var operation = GuardedObject.WithoutEnvelope((Literal.Map)entry.Payload);
        _isTransaction = ItemTransaction.IsTransaction(operation);
        if (isList && operation.Text("action") == "update")
        {
            _movedKey = _moves.Read(entry.Hash, operation);
            return _movedKey is null || _unknownKeys.Contains(_movedKey) ? null : ChangesTo(AssumedItem);
        }
        bool isValid = RecordPayloads.CheckSet(operation, null) is null || RecordPayloads.CheckRemove(operation, null) is null;
        if (!isValid) return null;
        _writes = ItemWrite.AllIn(operation, out string? otherField);
        foreach (var write in _writes) _onDevice[write.Key] = ItemOnDeviceAfter(write);
        bool isPart = TransactionPart.In(operation) is not null;   // The app must not judge it without the other parts.
        return isPart || otherField is not null || _writes.Any(write => _unknownKeys.Contains(write.Key)) ? null : ChangesTo(AssumedItem);
    }

    public ProposedWrite? PreviewAlone() => ChangesTo(PresentItem);

    public void Assume(IReadOnlyList<ItemRefusal>? refusals)
    {
        foreach (var write in _writes)
        {
            // After a removal, the device writes the item anew, whether or not the server still has it.
            if (refusals is null || write.IsRemoval) _unknownKeys.Add(write.Key);
            // The device rejects the later edits of an item that a refused transaction has added.
            else if (_isTransaction && refusals.Count > 0) (AssumedItem(write.Key) is null ? _unknownKeys : _refusedKeys).Add(write.Key);
            else if (refusals.Any(refusal => refusal.Key == write.Key || refusal.Key.Length == 0)) _refusedKeys.Add(write.Key);
            else if (IsReplayedAsWritten(write) && Apply(write, AssumedItem(write.Key)) is { } after) _assumed[write.Key] = after;
            else _unknownKeys.Add(write.Key);
        }
    }

    private ProposedWrite? ChangesTo(Func<string, ForecastItem?> itemOf)
    {
        var changes = new List<StoredItemChange>();
        if (_movedKey is not null && itemOf(_movedKey) is { } moved) changes.Add(new(_movedKey, moved.Value, moved.Value));
        foreach (var write in _writes)
        {
            var before = itemOf(write.Key);
            var after = write.IsRemoval ? null : Apply(write, before);
            if (after is null && !write.IsRemoval) return null;
            if (before is not null || after is not null) changes.Add(new(write.Key, before?.Value, after?.Value) { IsInTransaction = _isTransaction });
        }
        return new(changes, []);
    }

    // A replay turns the edit of a missing item into the addition of the whole item.
    private ForecastItem? Apply(ItemWrite write, ForecastItem? before) => before is null ? _onDevice[write.Key] : before.EditedBy(write);

    private ForecastItem? ItemOnDeviceAfter(ItemWrite write)
    {
        if (_onDevice.TryGetValue(write.Key, out var item)) return item?.EditedBy(write);
        return record.WasWritten(MainFieldOf(write.Key)) ? null : ForecastItem.AddedBy(write);
    }

    private ForecastItem? AssumedItem(string key) => _assumed.GetValueOrDefault(key) ?? PresentItem(key);

    private ForecastItem? PresentItem(string key) =>
        _present.Get(key) is { } value ? new(ItemLayout.AddedValueOf(_present.CandidatesOf(MainFieldOf(key))), value) : null;

    private bool IsReplayedAsWritten(ItemWrite write) => !(_mayBeUndo && _refusedKeys.Contains(write.Key)) && !MayConflict(write);

    private bool MayConflict(ItemWrite write)
    {
        if (_present.Log.Includes(basedOn, _present.At)) return false;
        if (HasRival(MainFieldOf(write.Key), write.Main)) return true;
        foreach (var (name, property) in write.Properties)
        {
            string field = ItemLayout.Field(write.Key, name);
            if (property.Addition is null && (_present.IsCounter(field) || HasRival(field, property.Value))) return true;
        }
        return false;
    }

    private bool HasRival(string field, Literal? value) => _present.CandidatesOf(field).Any(candidate =>
        !Equals(candidate.Value, value) && _present.Log.TryIndex(candidate.Entry, out int entry) && !_present.Log.Includes(basedOn, entry));

    private static string MainFieldOf(string key) => ItemLayout.Field(key, "");
}
