using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;

namespace Hhs.Model;

/// <summary>
/// Computes the operations that undo changes to a record or restore an earlier version.
/// An undo leaves a field alone if a later change gave it another value. Changes inside nested objects are reverted too.
/// </summary>
/// <remarks>A removed nested object retains its contents, so putting the object back in its field also brings its contents back.</remarks>
internal sealed class RecordPatch
{
    private readonly ReplicatedRecord _record;
    private readonly Patch _patch;
    private readonly PatchVersion _from, _to, _now;
    private readonly FieldWrites _writes = new();
    // For each field that the undo or restore writes, the nested object that the field will hold, or null for none.
    private readonly Dictionary<string, ContentHash?> _childAfterPatch = new(StringComparer.Ordinal);

    private RecordPatch(ReplicatedRecord record, Patch patch)
    {
        (_record, _patch) = (record, patch);
        (_from, _to, _now) = patch.VersionsFor(record.Scope, record.Authority);
    }

    public static IEnumerable<Literal.Map> Of(ReplicatedRecord record, Patch patch) => new RecordPatch(record, patch).Operations();

    private IEnumerable<Literal.Map> Operations()
    {
        var fields = _record.FieldsOf(Changed(ReplicatedRecord.FieldKey))
            .Where(field => !_record.IsAmountField(field) && !_record.IsIndexedMark(field))
            .ToLookup(field => ItemPatch.IsItemField(_record, _now.At, field));
        var items = new ItemPatch(_record, _patch, [.. fields[true]], _writes);
        foreach (string field in fields[false]) Plan(field);
        var nested = Changed(ReplicatedRecord.ChildKey)
            .GroupBy(entry => _record.Scope.TagsOf(entry, ReplicatedRecord.ChildKey).First().ValueAsHash!.Value)
            .SelectMany(childEntries => NestedOperations(childEntries.Key, childEntries, items))
            .ToLookup(update => ((Literal.Map)update["updatePayload"]!).Text("action") == "delete");
        var keeps = _childAfterPatch.Where(each => each.Value is not null).Select(each => RecordPayloads.Keep(each.Key, each.Value!.Value));
        // The order of these operations matters for a list of app objects.
        // Such a list stores its items in fields, and their order in a nested list of keys.
        // An item without a key would be shown at the end.
        // A peer may receive only the first few operations, so insert keys first and delete keys last.
        var writes = !fields[false].Any() && UndoneTransactions() is [_, ..] undone ? AsTransaction(undone, items) : _writes.Operations();
        return [.. nested[false], .. keeps, .. writes, .. nested[true]];
    }

    private int[] UndoneTransactions() => _patch.IsRestore || !_record.HasTransactions
        ? []
        : [.. Changed(ReplicatedRecord.FieldKey).Where(entry => ItemTransaction.IsTransaction(_record.Scope.PayloadOf(entry)))];

    // An undo keeps an added item that was changed since. Removing only the others could leave an order without its lines.
    private Literal.Map[] AsTransaction(int[] undone, ItemPatch items)
    {
        var keys = _record.FieldsOf(undone).Select(ItemLayout.ParseField).Where(field => field.Property.Length == 0).Select(field => field.Key!);
        if (keys.FirstOrDefault(key => IsNew(key) && items.ExistsAfterPatch(key)) is { } changed)
            throw new ArgumentException($"the transaction cannot be undone, because its new item '{Reject.Excerpt(changed)}' has been changed since");
        return _writes.TryAsTransaction(UndoSteps.Of(_record, Changed(ReplicatedRecord.FieldKey)), out var tooLarge)
            ?? throw new ArgumentException($"the undo of a transaction is one, too: {tooLarge.Detail}");

        bool IsNew(string key) => Exists(_from, key) && !Exists(_to, key);

        bool Exists(PatchVersion version, string key) => ItemLayout.AddedValueOf(_record.CandidatesIn(version, ItemLayout.Field(key, ""))) is not null;
    }

    private void Plan(string field)
    {
        ConflictCandidate? fromWinner = WinnerIn(_from, field), toWinner = WinnerIn(_to, field);
        if (_patch.Preserves(fromWinner) || AreSame(fromWinner, toWinner) || !AreSame(fromWinner, WinnerIn(_now, field))) return;
        if (fromWinner?.Child is { } child && MustStayInField(child, fromWinner.Entry, isReplaced: toWinner is { Child: not null } or { Value: not null }))
            return;
        _childAfterPatch[field] = toWinner?.Child;
        if (toWinner?.Value is { } value) _writes.Set((field, value));
        else if (toWinner?.Child is null) _writes.Remove(field);
    }

    // Returns true if an undo or restore must leave a nested object in its field.
    // An undo leaves the object if it has edits that are not being undone.
    // A nested list that stores the order of items is never simply removed, because other items still need it.
    private bool MustStayInField(ContentHash id, ContentHash assignedBy, bool isReplaced)
    {
        var (log, child) = (_record.Scope.Log, _record.FindNested(id)!);
        if (IsKeyList(child) && !isReplaced) return true;
        if (_patch.IsRestore) return false;
        var filter = TagFilter.Of(_record.Scope.Tag(ReplicatedRecord.ChildKey, id));
        log.TryIndex(assignedBy, out int held);
        if (log.EntriesBetween(log.VersionOf(held), _from.At, filter).Any(_to.Has)) return true;
        return log.EntriesBetween(_from.At, _now.At, filter).Any(_now.Has) && Patch.Differs(child, _from.At, _now.At);
    }

    private IEnumerable<Literal.Map> NestedOperations(ContentHash id, IEnumerable<int> changed, ItemPatch items)
    {
        if (_record.FindNested(id) is not { } child || !IsInFieldAfterPatch(id)) return [];
        var operations = IsKeyList(child) && !_patch.IsRestore
            ? SequencePatch.OfKeyList((ReplicatedSequence)child, _patch, key => IsKey(key, items.SurvivesUndoneAdd), key => IsKey(key, items.ExistsAfterPatch))
            : _patch.OperationsForNested(child, changed);
        return operations.Select(operation => RecordPayloads.Update(id, operation));

        static bool IsKey(Literal key, Func<string, bool> predicate) => key is Literal.String text && predicate(text.Value);
    }

    // Returns true if some field will hold the nested object after the undo or restore.
    // The field in which the object was created is checked first, because finding other fields needs a scan of all entries.
    private bool IsInFieldAfterPatch(ContentHash id)
    {
        return Holds(AddPayloadOf(id).Text("field")!) || _record.ChildIndex.AssignmentsOf(id).Any(assignment => Holds(assignment.Field));

        bool Holds(string field) => (_childAfterPatch.TryGetValue(field, out var held) ? held : WinnerIn(_now, field)?.Child) == id;
    }

    private bool IsKeyList(ReplicatedObject child) => child is ReplicatedSequence
        && AddPayloadOf(child.Id) is var add && add.Text("field") == ItemLayout.Order && ((Literal.Map)add["element"]!).Text("seed") == ItemLayout.Order;

    private Literal.Map AddPayloadOf(ContentHash child)
    {
        _record.Scope.Log.TryIndex(child, out int entry);
        return _record.Scope.PayloadOf(entry);
    }

    private IEnumerable<int> Changed(string key) => _patch.ChangedEntries(_record.Scope, _record.Authority, key);

    private ConflictCandidate? WinnerIn(PatchVersion sight, string field) => ConflictWinner.Among(_record.CandidatesIn(sight, field));

    private static bool AreSame(ConflictCandidate? one, ConflictCandidate? other) => one?.Child == other?.Child && Equals(one?.Value, other?.Value);
}
