using Hhs.Model.Types.Sequence;

namespace Hhs.Model.Types.Record;

/// <summary>
/// Undo and restore for a record. A field is written only if it still has its value from the patch's <c>from</c> version.
/// The nested objects in the fields are then patched too.
/// </summary>
/// <remarks>A removed nested object retains its contents, so restoring the object also restores them.</remarks>
internal sealed class RecordPatch
{
    private readonly ReplicatedRecord _record;
    private readonly Patch _patch;
    private readonly Sight _from, _to, _now;
    private readonly FieldWrites _writes = new();
    // For each field that the patch writes, the nested object that it will hold, or null for none.
    private readonly Dictionary<string, ContentHash?> _holds = new(StringComparer.Ordinal);

    private RecordPatch(ReplicatedRecord record, Patch patch)
    {
        (_record, _patch) = (record, patch);
        (_from, _to, _now) = patch.Sights(record.Scope, record.Authority);
    }

    public static IEnumerable<Literal.Map> Of(ReplicatedRecord record, Patch patch) => new RecordPatch(record, patch).Operations();

    private IEnumerable<Literal.Map> Operations()
    {
        var fields = _record.FieldsOf(Changed(ReplicatedRecord.FieldKey))
            .Where(field => !_record.IsAmount(field))
            .ToLookup(field => ItemPatch.IsOfItem(_record, _now.At, field));
        var items = new ItemPatch(_record, _patch, [.. fields[true]], _writes);
        foreach (string field in fields[false]) Plan(field);
        var nested = Changed(ReplicatedRecord.ChildKey)
            .GroupBy(entry => _record.Scope.TagsOf(entry, ReplicatedRecord.ChildKey).First().ValueAsHash!.Value)
            .SelectMany(about => Within(about.Key, about, items))
            .ToLookup(update => ((Literal.Map)update["updatePayload"]!).Text("action") == "delete");
        var keeps = _holds.Where(each => each.Value is not null).Select(each => RecordPayloads.Keep(each.Key, each.Value!.Value));
        // Order the operations so that an item of a typed list always has a position: list inserts first, list deletes last.
        // Otherwise a peer with only some of these entries would show the item at the end.
        return [.. nested[false], .. keeps, .. _writes.Operations(), .. nested[true]];
    }

    private void Plan(string field)
    {
        ConflictCandidate? was = ShownIn(_from, field), wanted = ShownIn(_to, field);
        if (_patch.Spares(was) || AreSame(was, wanted) || !AreSame(was, ShownIn(_now, field))) return;
        if (was?.Child is { } child && IsNeeded(child, was.Entry, isReplaced: wanted is { Child: not null } or { Value: not null })) return;
        _holds[field] = wanted?.Child;
        if (wanted?.Value is { } value) _writes.Set((field, value));
        else if (wanted?.Child is null) _writes.Remove(field);
    }

    // Returns true if a nested object must stay in its field: either it has edits that are not undone, or it holds the order that all items
    // of a typed list share.
    private bool IsNeeded(ContentHash id, ContentHash heldBy, bool isReplaced)
    {
        var (log, child) = (_record.Scope.Log, _record.Nested(id)!);
        if (IsOrder(child) && !isReplaced) return true;
        if (_patch.IsRestore) return false;
        var filter = TagFilter.Of(_record.Scope.Tag(ReplicatedRecord.ChildKey, id));
        log.TryIndex(heldBy, out int held);
        if (log.EntriesBetween(log.VersionOf(held), _from.At, filter).Any(_to.Has)) return true;
        return log.EntriesBetween(_from.At, _now.At, filter).Any(_now.Has) && Patch.Differs(child, _from.At, _now.At);
    }

    private IEnumerable<Literal.Map> Within(ContentHash id, IEnumerable<int> changed, ItemPatch items)
    {
        if (_record.Nested(id) is not { } child || !IsHeld(id)) return [];
        var operations = IsOrder(child) && !_patch.IsRestore
            ? SequencePatch.OfKeys((ReplicatedSequence)child, _patch, key => IsKey(key, items.IsKept), key => IsKey(key, items.IsThere))
            : _patch.ForNested(child, changed);
        return operations.Select(operation => RecordPayloads.Update(id, operation));

        static bool IsKey(Literal key, Func<string, bool> which) => key is Literal.String text && which(text.Value);
    }

    // Returns true if a field holds the nested object after the patch.
    // The field in which the object was created is checked first, because finding other fields needs a scan of all entries.
    private bool IsHeld(ContentHash id)
    {
        return Holds(AddOf(id).Text("field")!) || _record.Holdings.Of(id).Any(holding => Holds(holding.Field));

        bool Holds(string field) => (_holds.TryGetValue(field, out var held) ? held : ShownIn(_now, field)?.Child) == id;
    }

    private bool IsOrder(ReplicatedObject child) => child is ReplicatedSequence
        && AddOf(child.Id) is var add && add.Text("field") == ItemLayout.Order && ((Literal.Map)add["element"]!).Text("seed") == ItemLayout.Order;

    private Literal.Map AddOf(ContentHash child)
    {
        _record.Scope.Log.TryIndex(child, out int entry);
        return _record.Scope.PayloadOf(entry);
    }

    private IEnumerable<int> Changed(string key) => _patch.Changed(_record.Scope, _record.Authority, key);

    private ConflictCandidate? ShownIn(Sight sight, string field) => ConflictWinner.Among(_record.CandidatesIn(sight, field));

    private static bool AreSame(ConflictCandidate? one, ConflictCandidate? other) => one?.Child == other?.Child && Equals(one?.Value, other?.Value);
}
