using Hhs.Model.Types.Record;
using Hhs.Replicas;
using static Hhs.Login.HiddenValues;

namespace Hhs.Hosting;

/// <summary>Previews the change that a proposed entry makes to one item of a map or list.</summary>
/// <remarks>
/// <para>The merged item is the one that readers see after the entry is admitted.</para>
/// <para>
/// The written item is the present item with all of the entry's values, even those that lose a conflict.
/// It must pass the check too, because readers download losing values, and a later write can make them win.
/// It includes other users' concurrent changes of other properties. Otherwise an offline edit would seem to undo them.
/// </para>
/// <para>
/// If two devices have added one key, each edit can change which addition wins. Only the merged item shows that, because the writer has not caused it.
/// </para>
/// </remarks>
internal sealed class ItemPreview(PresentItems present, ProposedEntry entry, ItemWrite write)
{
    private readonly string _mainField = ItemLayout.Field(write.Key, "");

    // The record as the entry's writer saw it.
    private RecordView Seen => field ??= present.Record.View(entry.BasedOn);

    /// <summary>Adds the written and the merged change. Returns a reason instead if the check could not see all that is written.</summary>
    public string? AddChangesTo(List<StoredItemChange> changes)
    {
        bool isNewKey = !present.Record.WasWritten(_mainField) && PropertyNameIndex.NamesOf(present.Record, write.Key).Count == 0;
        var added = write.Main is Literal.Map properties && (isNewKey || !WasWrittenBefore(properties)) ? properties : null;
        if ((FindHiddenProperty(added, isNewKey) ?? FindFalseAddition()) is { } reason) return reason;
        if (isNewKey && added is { Count: > 0 } && write.Properties.Count == 0)
        {
            changes.Add(new(write.Key, null, added));   // The usual new item has nothing to merge with.
            return null;
        }

        var mergedMain = MergedMain();
        var writtenMain = WrittenMain();
        if (FindInProperties(writtenMain, write.Properties.Values.Select(property => property.Value)) is { } hidden) return hidden;

        var before = present.Get(write.Key);
        var merged = Read(mergedMain, entry, present.CandidatesOf);
        // A new item is shown as its writer saw it, because edits of another item with the same key can hide its properties.
        var written = IsUncontested(mergedMain)
            ? merged
            : Read(writtenMain, entry with { AlwaysWins = true }, added is null ? present.CandidatesOf : SeenCandidatesOf);
        if (before is not null || written is not null) changes.Add(new(write.Key, before, written));
        if (!Equals(written, merged) && (before is not null || merged is not null)) changes.Add(new(write.Key, before, merged) { IsMerged = true });
        return null;
    }

    private bool IsUncontested(Literal? mergedMain) => mergedMain is not null && present.Log.Includes(entry.BasedOn, present.At);

    private Literal? MergedMain()
    {
        var candidates = present.CandidatesOf(_mainField);
        if (write.IsRemoval || write.Main is not null) candidates = entry.Merge(present.Log, candidates, CandidateOf(write.Main));
        return ItemLayout.AddedValueOf(candidates);
    }

    private Literal? WrittenMain()
    {
        if (write.IsRemoval) return null;
        var current = ItemLayout.AddedValueOf(present.CandidatesOf(_mainField));
        // Resolving a conflict writes only a property. If the item is removed, the value shows when the item comes back.
        if (write.Main is null) return current ?? present.View.LastValue(_mainField);
        if (write.Main.Equals(current)) return current;
        // An edit repeats the main field only to keep the item alive. The writer does not mean to replace a concurrently added item.
        bool isEdit = HasProperties(current) && HasProperties(write.Main) && write.Main.Equals(ItemLayout.AddedValueOf(SeenCandidatesOf(_mainField)));
        return isEdit ? current : write.Main;
    }

    private Literal? Read(Literal? main, ProposedEntry proposed, Func<string, IReadOnlyList<ConflictCandidate>> unwritten)
    {
        return present.Read(write.Key, CandidatesOf, write.Properties.Keys);

        IReadOnlyList<ConflictCandidate> CandidatesOf(string field)
        {
            if (field == _mainField) return [CandidateOf(main)];
            if (!write.Properties.TryGetValue(field[_mainField.Length..], out var property)) return unwritten(field);
            if (property.Addition is not null || present.IsCounter(field))
                return [new CounterPreview(present.Record, field, present.At).After(proposed, property)];
            return proposed.Merge(present.Log, present.CandidatesOf(field), CandidateOf(property.Value));
        }
    }

    // Edits, undos and resolved conflicts repeat an earlier value of the main field, which has been checked already.
    private bool WasWrittenBefore(Literal main)
    {
        var writes = TagFilter.Of(present.Record.FieldTag(_mainField));
        return present.Log.Cover(entry.BasedOn, writes, earlier => main.Equals(present.Record.CandidateOf(earlier, _mainField).Value)).Count > 0;
    }

    private string? FindHiddenProperty(Literal.Map? added, bool isNewKey) => added is null
        ? null
        : FindInMainField(added, name => write.Properties.ContainsKey(name) || (!isNewKey && SeenCandidatesOf(ItemLayout.Field(write.Key, name)).Count > 0));

    // Readers use either an addition's amount or its total, depending on the concurrent writes. So the two must agree.
    private string? FindFalseAddition()
    {
        foreach (var (name, property) in write.Properties)
        {
            if (property.Addition is not { } addition) continue;
            if (!addition.IsExact || !IsTrueSum(name, addition.Amount, property.Value)) return $"The addition to {Quote(name)} has a false sum.";
        }
        return null;
    }

    private bool IsTrueSum(string name, decimal amount, Literal total)
    {
        var seen = new ItemFields(SeenCandidatesOf, write.Key, []);
        if (!HasProperties(seen.Itself)) return false;
        // A missing counter starts at the default of the writer's class, which can be any number. The written item shows it.
        var value = seen.ValueOf(name);
        if (value.Equals(ItemLayout.Absent)) return true;
        return ItemNumber.TryRead(value, out decimal start) && ItemNumber.TryRead(total, out decimal sum) && start + amount == sum;
    }

    private IReadOnlyList<ConflictCandidate> SeenCandidatesOf(string field) => present.Record.WasWritten(field) ? Seen.SummedCandidates(field) : [];

    private ConflictCandidate CandidateOf(Literal? value) => new(entry.Hash, null, value);
}
