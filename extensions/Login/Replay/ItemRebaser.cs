using Hhs.Actors.Collections;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Turns writes of items in a forgotten history into writes that have only the user's own values, and otherwise the server's.</summary>
/// <remarks>
/// Suppose that Ann clears a phone number and undoes that, while the server erases the number. Her first write replaces the old copy's number,
/// and in the new object the server's value. The class remembers that pair, so her second write restores the server's value.
/// </remarks>
internal sealed class ItemRebaser
{
    // For each value of the old copy that a write has replaced, the value that the new object had at that time.
    private readonly Dictionary<(string Key, string Property, Literal Value), Literal> _counterparts = [];
    private readonly Dictionary<string, (StoredItem Old, StoredItem Current)> _removed = new(StringComparer.Ordinal);

    /// <summary>The reason for a write that would have restored a value of the erased history.</summary>
    public const string NotRestored = "the history was erased, so earlier values were not restored";

    /// <summary>The result for one write.</summary>
    /// <param name="Write">The write for the new object, or null if nothing is to be written.</param>
    /// <param name="Rejection">The reason why the write is rejected as a whole, or null.</param>
    /// <param name="LacksEarlierValues">True if the item gets the server's values instead of those that the user has restored.</param>
    public readonly record struct Result(ItemPut? Write, string? Rejection = null, bool LacksEarlierValues = false);

    /// <summary>Remembers an item that is about to be removed from the new object.</summary>
    public void OnRemoval(ItemRemoval removal, StoredItem? current)
    {
        if (removal.Before is { } old && current is not null) _removed[removal.Key] = (old, current);
    }

    /// <param name="put">The write in the old copy.</param>
    /// <param name="current">The item in the new object. It must exist if the write is an edit.</param>
    /// <param name="isUndo">Whether the write's values come from the history.</param>
    public Result Rebase(ItemPut put, StoredItem? current, bool isUndo)
    {
        if (put.Edit is not null) return Merge(put, put.Before!, current!, isUndo);
        if (_removed.TryGetValue(put.Key, out var removed)) return Merge(put, removed.Old, removed.Current, isUndo);
        return isUndo ? new(null, NotRestored) : new(put);
    }

    private Result Merge(ItemPut put, StoredItem old, StoredItem current, bool isUndo)
    {
        var (before, after, now) = (ItemValues.Of(old), ItemValues.Of(put.Item), ItemValues.Of(current));
        var (merged, lacksEarlierValues) = (now, false);
        foreach (string name in ChangedNames(put, before, after))
        {
            var (from, to, present) = (ValueMerge.MemberOf(before, name), ValueMerge.MemberOf(after, name), ValueMerge.MemberOf(now, name));
            var value = ValueMerge.Apply(from, to, present);
            bool hasData = !ValueMerge.IsEmpty(to);
            if ((hasData || isUndo) && _counterparts.TryGetValue((put.Key, name, to), out var counterpart))
            {
                lacksEarlierValues |= hasData && !counterpart.Equals(value);
                value = counterpart;
            }
            else if (hasData && (isUndo || put.ChoosesHiddenValue) && !present.Equals(value)) return new(null, NotRestored);
            _counterparts[(put.Key, name, from)] = present;
            if (value is null) return new(null, DeviceRejections.PartChanged);
            merged = ValueMerge.WithMember(merged, name, value);
        }
        bool mixesValueAndProperties = merged.Has(ItemValues.Unnamed) && merged.Count > 1;
        if (mixesValueAndProperties) return new(null, DeviceRejections.PartChanged);

        var item = ItemValues.ToItem(put.Key, merged);
        if (put.Edit is null) return new(new(item, Edit: null, Before: null), LacksEarlierValues: !merged.Equals(after));
        var contested = put is { IsOfRow: true, ReplacesUnseen: true } ? put.Edit.Properties : Literal.Map.Empty;
        bool changesNothing = merged.Equals(now) && put.Edit.Additions.Count == 0 && contested.Count == 0;
        var edit = changesNothing ? null : EditOf(current, item, contested, put.Edit.Additions);
        return new(edit is null ? null : new(item, edit, current), LacksEarlierValues: lacksEarlierValues);
    }

    private static IEnumerable<string> ChangedNames(ItemPut put, Literal.Map before, Literal.Map after)
    {
        var written = put.Edit is { } edit
            ? ValueMerge.NamesOf(edit.Properties).Append(ItemValues.Unnamed)
            : ValueMerge.NamesOf(before).Union(ValueMerge.NamesOf(after));
        return written.Where(name => !Equals(before[name], after[name]));
    }

    // The contested properties are written even if they have the value already.
    private static StoredItem EditOf(StoredItem current, StoredItem item, Literal.Map contested, IReadOnlyList<AdditionMessages.Addition> additions)
    {
        var wanted = item.WithoutOthers(ValueMerge.NamesOf(current.Properties)).Properties.Entries.ToArray();
        var changed = wanted.Where(property => !current.Has(property.Key, property.Value) || contested.Has(property.Key));
        return new(item.Key, item.Itself, Literal.Map.FromPairs([.. changed])) { Additions = additions };
    }
}
