using Hhs.Model.Types.Record;

namespace Hhs.Model;

/// <summary>
/// Computes the writes that undo changes to a map's items or restore an earlier version.
/// Undoing an add removes the item, unless it was changed since. Undoing a removal adds the item back if it is still missing.
/// Properties are reverted one by one.
/// </summary>
/// <remarks>
/// The record that stores the map cannot simply be reverted field by field. A property gets its own field only when it is first changed.
/// Before that, its value is inside the field of the whole item. See <see cref="ItemLayout"/>.
/// </remarks>
internal sealed class ItemPatch
{
    private readonly ReplicatedRecord _record;
    private readonly Patch _patch;
    private readonly PatchVersion _from, _to, _now;
    // For each item key, the properties that were written by the reverted changes or by later changes.
    private readonly ILookup<string?, string> _changedProperties;
    // For each item that the undo or restore affects, whether the item exists afterwards.
    private readonly Dictionary<string, bool> _existsAfterPatch = new(StringComparer.Ordinal);

    /// <summary>Computes the writes for an undo or restore of a map, and adds them to <paramref name="writes"/>.</summary>
    /// <param name="record">The record that stores the map.</param>
    /// <param name="patch">The undo or restore to perform.</param>
    /// <param name="changed">The item fields that the reverted changes wrote, in the order of their arrival.</param>
    /// <param name="writes">Receives the field writes and removals.</param>
    public ItemPatch(ReplicatedRecord record, Patch patch, IReadOnlyList<string> changed, FieldWrites writes)
    {
        (_record, _patch) = (record, patch);
        (_from, _to, _now) = patch.VersionsFor(record.Scope, record.Authority);
        var later = changed.Count == 0 ? [] : record.FieldsOf(patch.LaterEntries(record.Scope, ReplicatedRecord.FieldKey));
        _changedProperties = changed.Union(later, StringComparer.Ordinal).Select(ItemLayout.ParseField).Where(field => field.Property.Length > 0)
            .ToLookup(field => field.Key, field => field.Property, StringComparer.Ordinal);
        string[] keys = [.. changed.Select(field => ItemLayout.ParseField(field).Key!).Distinct(StringComparer.Ordinal)];
        // Read all items of one version before the next version. Items that were added together share a payload, and only the last payload read is cached.
        Item?[] from = Read(_from), to = Read(_to), now = Read(_now);
        for (int i = 0; i < keys.Length; i++) _existsAfterPatch[keys[i]] = Plan(from[i], to[i], now[i], writes);

        Item?[] Read(PatchVersion sight) => [.. keys.Select(key => ItemIn(sight, key))];
    }

    /// <summary>
    /// Returns true if the field belongs to a map item. The name is not enough, because the fields of a plain record can contain slashes too.
    /// </summary>
    public static bool IsItemField(ReplicatedRecord record, DagVersion at, string field)
    {
        if (ItemLayout.ParseField(field) is not ({ } key, var property)) return false;
        string itemField = ItemLayout.Field(key, "");
        return record.Scope.Log.Cover(at, TagFilter.Of(record.FieldTag(itemField)), entry => IsItemValue(record.CandidateOf(entry, itemField).Value)).Count > 0;

        bool IsItemValue(Literal? added) => added is not null && (property.Length == 0 || ItemLayout.WithoutProperties(added).Equals(Literal.Boolean.True));
    }

    /// <summary>Returns true if the item exists once the undo or restore is applied.</summary>
    public bool ExistsAfterPatch(string key) => _existsAfterPatch.TryGetValue(key, out bool exists) ? exists : ItemIn(_now, key) is not null;

    /// <summary>
    /// Returns true if an item stays in the map although its addition is being undone. This happens, for example, when someone has edited the item since.
    /// </summary>
    public bool SurvivesUndoneAdd(string key)
    {
        var log = _record.Scope.Log;
        var writes = log.EntriesBetween(DagVersion.Empty, _from.At, TagFilter.Of(_record.FieldTag(ItemLayout.Field(key, ""))));
        return ExistsAfterPatch(key) && writes.Any(entry => !_to.Has(entry) && ItemIn(_now with { At = log.VersionOf(log.PrevOf(entry)) }, key) is null);
    }

    private sealed record Item(PatchVersion Sight, string Key, Literal Added)
    {
        public Literal WithoutProperties => ItemLayout.WithoutProperties(Added);
    }

    // Plans the writes for one item, and returns true if the item exists afterwards.
    private bool Plan(Item? from, Item? to, Item? now, FieldWrites writes)
    {
        if (from is not null && to is not null && !from.Added.Equals(to.Added) && IsWinnerPreserved(from, "")) to = to with { Added = from.Added };
        if (now is null)
        {
            if (from is not null || to is null) return false;
            WriteItem(to, writes);
        }
        else if (from is not null && to is not null && from.WithoutProperties.Equals(to.WithoutProperties))
        {
            if (!now.WithoutProperties.Equals(from.WithoutProperties)) return true;
            var overwritten = new List<(string Name, Literal Value)>();
            foreach (string name in DifferingProperties(from, to).Where(name => !IsWinnerPreserved(from, name) && !AreUndoneWritesAdditions(now.Key, name)))
                if (PatchedValue(from, to, now, name) is { } value) overwritten.Add((name, value));
            Write(now, overwritten, writes);
            UndoAdditions(now, [.. overwritten.Select(each => each.Name)], writes);
        }
        else if (from is not null && now.WithoutProperties.Equals(from.WithoutProperties) && !DifferingProperties(from, now).Any())
        {
            if (to is not null) WriteItem(to, writes);
            else writes.Remove(ItemLayout.Field(now.Key, ""));
            return to is not null;
        }
        else
        {
            UndoAdditions(now, [], writes);
        }
        return true;
    }

    // Returns the value that reverts a property, or null if the property has been overwritten since and must be left alone.
    // Later counter additions do not count as overwriting. Their amounts are added to the restored number.
    private Literal? PatchedValue(Item from, Item to, Item now, string name)
    {
        var (fromValue, toValue, currentValue) = (ValueOf(from, name), ValueOf(to, name), ValueOf(now, name));
        if (currentValue.Equals(fromValue)) return toValue;
        string field = ItemLayout.Field(now.Key, name);
        var since = _now.Log.EntriesBetween(_from.At, _now.At, TagFilter.Of(_record.FieldTag(field))).Where(_now.Has);
        if (!_record.HasAmounts(field) || since.Any(entry => _record.AdditionIn(entry, field) is null)) return null;
        if (!ItemNumber.TryRead(fromValue, out decimal count) || !ItemNumber.TryRead(currentValue, out decimal sum)) return null;
        return ItemNumber.TryRead(toValue, out decimal old) && ItemNumber.Fits(old + sum - count) ? ItemNumber.ToLiteral(old + sum - count) : null;
    }

    // Returns true if only counter additions are being undone for this property. They are undone by subtracting their amounts.
    // A restore of an earlier version writes the old total instead, so it always gets false.
    // If a restore subtracted, two people who restore the same version offline would subtract twice.
    private bool AreUndoneWritesAdditions(string key, string name)
    {
        string field = ItemLayout.Field(key, name);
        return UndoneIn(field) is [_, ..] undone && undone.All(entry => _record.AdditionIn(entry, field) is not null);
    }

    // Undoes counter additions by adding the opposite amount, even if others have added more since.
    // Suppose that an undo covers both "add 2" and a later "set to 10".
    // Undoing the "set" already accounts for the addition, so the addition is skipped here.
    private void UndoAdditions(Item now, string[] overwritten, FieldWrites writes)
    {
        foreach (string name in _changedProperties[now.Key].Except(overwritten, StringComparer.Ordinal))
        {
            string field = ItemLayout.Field(now.Key, name);
            var undone = UndoneIn(field).Select(entry => (Entry: entry, Addition: _record.AdditionIn(entry, field))).ToList();
            var absoluteWrites = _now.Log.VersionOf([.. undone.Where(write => write.Addition is null).Select(write => write.Entry)]);
            decimal amount = -undone.Where(write => !_now.Log.Includes(absoluteWrites, write.Entry)).Sum(write => write.Addition!.Value.Amount);
            if (amount == 0 || !ItemNumber.TryRead(ValueOf(now, name), out decimal number)) continue;
            if (!ItemNumber.Fits(amount) || !ItemNumber.Fits(number + amount)) continue;
            var added = new ItemCounterReader(_record, _now.At, _now.Counts).FieldsForAddition(field, amount, number + amount);
            writes.Set([.. added, (ItemLayout.Field(now.Key, ""), now.Added)]);
        }
    }

    // Returns the entries that wrote a counter field and are being undone.
    // Returns none when restoring an earlier version, or if nothing was ever added to the field.
    private int[] UndoneIn(string field) => _patch.IsRestore || !_record.HasAmounts(field) ? [] : [.. Undone[field]];

    private ILookup<string, int> Undone => field ??= _patch.ChangedEntries(_record.Scope, _record.Authority, ReplicatedRecord.FieldKey)
        .SelectMany(entry => _record.FieldsOf([entry]).Select(name => (Field: name, Entry: entry)))
        .ToLookup(write => write.Field, write => write.Entry, StringComparer.Ordinal);

    // Returns true if a property must keep its value, because the winning write is not being undone.
    // Pass an empty name to ask about the item itself. A removal of the item never counts as the winner, because it loses against concurrent writes.
    private bool IsWinnerPreserved(Item from, string name) =>
        _patch.Preserves(_record.CandidatesIn(_from, ItemLayout.Field(from.Key, name)).LastOrDefault(write => name.Length > 0 || write.Value is not null));

    // Brings back an earlier state of an item. A removed item leaves its property fields behind, possibly with newer values.
    // This method overwrites those fields too, so that the newer values do not reappear.
    private void WriteItem(Item item, FieldWrites writes) =>
        writes.Set([.. PropertiesOf(item, DifferingProperties(item, item with { Sight = _now })), (ItemLayout.Field(item.Key, ""), item.Added)]);

    // Writes the given properties of an item. It also rewrites the field that holds the item itself, so that the item survives if someone
    // removes it concurrently.
    private static void Write(Item now, List<(string Name, Literal Value)> properties, FieldWrites writes)
    {
        if (properties.Count == 0) return;
        writes.Set([.. properties.Select(each => (ItemLayout.Field(now.Key, each.Name), each.Value)), (ItemLayout.Field(now.Key, ""), now.Added)]);
    }

    private (string, Literal)[] PropertiesOf(Item item, IEnumerable<string> names) =>
        [.. names.Select(name => (ItemLayout.Field(item.Key, name), ValueOf(item, name)))];

    private IEnumerable<string> DifferingProperties(Item one, Item other)
    {
        var names = _changedProperties[one.Key];
        if (!one.Added.Equals(other.Added)) names = names.Concat(NamesIn(one.Added)).Concat(NamesIn(other.Added)).Distinct(StringComparer.Ordinal);
        return names.Where(name => !ValueOf(one, name).Equals(ValueOf(other, name)));

        static IEnumerable<string> NamesIn(Literal added) => (added as Literal.Map)?.Entries.ToArray().Select(property => property.Key) ?? [];
    }

    private Literal ValueOf(Item item, string name) => ItemLayout.ValueOf(item.Added, name, _record.CandidatesIn(item.Sight, ItemLayout.Field(item.Key, name)));

    private Item? ItemIn(PatchVersion sight, string key) =>
        ItemLayout.AddedValueOf(_record.CandidatesIn(sight, ItemLayout.Field(key, ""))) is { } added ? new(sight, key, added) : null;
}
