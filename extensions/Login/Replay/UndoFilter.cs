using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Takes the parts out of an undo that take back a rejected write. Otherwise the undo of a refused "add 5" would subtract 5.</summary>
/// <remarks>
/// <para>
/// A replay passes each entry to <see cref="Filter"/>, writes the result, and reports the outcome to <see cref="Record"/>.
/// A part that is taken out counts as rejected itself, so a redo goes with it. The user is told only of the first write.
/// </para>
/// <para>An undo descends from the writes that it takes back. So the replay that removes a refused write always passes its undo too.</para>
/// </remarks>
/// <param name="undos">The records of the old log.</param>
internal sealed class UndoFilter(UndoRecords undos)
{
    private readonly Dictionary<string, List<Outcome>> _outcomesByKey = new(StringComparer.Ordinal);
    private readonly HashSet<string> _writeIds = new(StringComparer.Ordinal);

    private sealed record Outcome(string WriteId, WriteIntent Intent, bool IsRejected);

    /// <summary>Returns the intents of an entry that are still to be written.</summary>
    public IReadOnlyList<WriteIntent> Filter(int entry, string writeId, IReadOnlyList<WriteIntent> intents)
    {
        _writeIds.Add(writeId);
        if (undos.FindUndone(entry) is not { } undone) return intents;
        bool mayUndoSavedWrites = !undone.IsSubsetOf(_writeIds);
        var remaining = new List<WriteIntent>();
        foreach (var intent in intents)
        {
            var (kept, dropped) = Split(intent, undone, mayUndoSavedWrites);
            if (kept is not null) remaining.Add(kept);
            if (dropped is not null) Add(new(writeId, dropped, IsRejected: true));
        }
        return remaining;
    }

    /// <summary>Records which of the filtered intents were rejected.</summary>
    public void Record(string writeId, IEnumerable<WriteIntent> intents, Func<string, bool> isKeyRejected)
    {
        foreach (var intent in intents) Add(new(writeId, intent, isKeyRejected(intent.Key)));
    }

    private void Add(Outcome outcome)
    {
        _outcomesByKey.TryAdd(outcome.Intent.Key, []);
        _outcomesByKey[outcome.Intent.Key].Add(outcome);
    }

    private (WriteIntent? Kept, WriteIntent? Dropped) Split(WriteIntent undo, IReadOnlySet<string> undone, bool mayUndoSavedWrites)
    {
        var earlier = _outcomesByKey.GetValueOrDefault(undo.Key, []).FindAll(outcome => ChangeTheSame(outcome.Intent, undo));
        int first = earlier.FindIndex(outcome => outcome.IsRejected && undone.Contains(outcome.WriteId));
        if (first < 0) return (undo, null);

        WriteIntent[] keptSince = [.. earlier.Skip(first).Where(outcome => !outcome.IsRejected).Select(outcome => outcome.Intent)];
        bool undoesKeptWrites = mayUndoSavedWrites || earlier.Exists(outcome => !outcome.IsRejected && undone.Contains(outcome.WriteId));
        var start = (earlier[first].Intent as ItemWriteIntent)?.Before;
        if (keptSince.Length == 0 && (!undoesKeptWrites || AddsOrRemovesToReach(undo, start))) return (null, undo);
        if (undo is not ItemPut { Edit: not null } put) return (undo, null);

        var rejected = earlier.Where(outcome => outcome.IsRejected && undone.Contains(outcome.WriteId)).Select(outcome => outcome.Intent);
        return SplitEdit(put, start, [.. rejected.OfType<ItemPut>()], keptSince);
    }

    // A step can have several edits of one item, which the server has judged one by one. Its undo is a single edit.
    private static (WriteIntent? Kept, WriteIntent? Dropped) SplitEdit(ItemPut undo, StoredItem? start, ItemPut[] rejected, WriteIntent[] keptSince)
    {
        var edit = undo.Edit!;
        var properties = edit.Properties.Entries.ToArray().ToLookup(property => IsAlreadyRestored(property.Key, property.Value));
        StoredItem kept = EditOf(properties[false]), dropped = EditOf(properties[true]);
        foreach (var (name, amount, from) in edit.Additions)
        {
            decimal rejectedAmount = rejected.SelectMany(put => put.Edit?.Additions ?? []).Where(each => each.Property == name).Sum(each => each.Amount);
            if (amount + rejectedAmount != 0) kept = kept.Adding(name, amount + rejectedAmount, from);
            if (rejectedAmount != 0) dropped = dropped.Adding(name, -rejectedAmount, from);
        }
        if (IsEmpty(dropped)) return (undo, null);
        return IsEmpty(kept) ? (null, undo) : (undo with { Edit = kept, IsReduced = true }, undo with { Edit = dropped });

        bool IsAlreadyRestored(string name, Literal value) => start?.Has(name, value) == true && !keptSince.Any(intent => Writes(intent, name));

        StoredItem EditOf(IEnumerable<KeyValuePair<string, Literal>> some) => new(edit.Key, edit.Itself, Literal.Map.FromPairs([.. some]));
    }

    // An item and its place in a list change independently.
    private static bool ChangeTheSame(WriteIntent one, WriteIntent other) =>
        (one, other) is (ItemWriteIntent, ItemWriteIntent) or (KeyPlacement { IsMove: true }, KeyPlacement { IsMove: true });

    private static bool AddsOrRemovesToReach(WriteIntent undo, StoredItem? item) => undo switch
    {
        ItemRemoval => item is null,
        ItemPut { Edit: null } put => item is not null && ItemValues.Of(item).Equals(ItemValues.Of(put.Item)),
        _ => false,
    };

    private static bool Writes(WriteIntent intent, string property) =>
        intent is not ItemPut { Edit: { } edit } || edit.Properties.Has(property) || edit.Additions.Any(addition => addition.Property == property);

    private static bool IsEmpty(StoredItem edit) => edit.Properties.Count == 0 && edit.Additions.Count == 0;
}
