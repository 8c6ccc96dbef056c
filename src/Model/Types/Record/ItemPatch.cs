namespace Hhs.Model.Types.Record;

/// <summary>
/// Undo and restore for the items of a map. An item is removed if it is unchanged since the patch's <c>from</c> version, and is added back
/// if it is missing. Properties are patched one by one.
/// </summary>
/// <remarks>
/// Patching the record's fields directly would be wrong, because a property without its own field is stored in the item's field.
/// See <see cref="ItemLayout"/>.
/// </remarks>
internal sealed class ItemPatch
{
    private readonly ReplicatedRecord _record;
    private readonly Patch _patch;
    private readonly PatchVersion _from, _to, _now;
    private readonly ILookup<string?, string> _changedProperties;   // For each item key, the properties whose fields differ between the three versions.
    private readonly Dictionary<string, bool> _existsAfterPatch = new(StringComparer.Ordinal);   // For each patched item, whether it exists after the patch.

    /// <summary>Plans the patch and adds the resulting writes to <paramref name="writes"/>.</summary>
    /// <param name="record">The record that stores the map.</param>
    /// <param name="patch">The versions to patch between.</param>
    /// <param name="changed">The item fields that differ between <c>from</c> and <c>to</c>, in the order of their arrival.</param>
    /// <param name="writes">Receives the field writes and removals.</param>
    public ItemPatch(ReplicatedRecord record, Patch patch, IReadOnlyList<string> changed, FieldWrites writes)
    {
        (_record, _patch) = (record, patch);
        (_from, _to, _now) = patch.VersionsFor(record.Scope, record.Authority);
        var later = changed.Count == 0 ? [] : record.FieldsOf(patch.LaterEntries(record.Scope, ReplicatedRecord.FieldKey));
        _changedProperties = changed.Union(later, StringComparer.Ordinal).Select(ItemLayout.ParseField).Where(field => field.Property.Length > 0)
            .ToLookup(field => field.Key, field => field.Property, StringComparer.Ordinal);
        string[] keys = [.. changed.Select(field => ItemLayout.ParseField(field).Key!).Distinct(StringComparer.Ordinal)];
        // Read one version at a time. Items that were added together share a payload, which is then read only once.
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

    /// <summary>Returns true if the item exists after the patch.</summary>
    public bool ExistsAfterPatch(string key) => _existsAfterPatch.TryGetValue(key, out bool exists) ? exists : ItemIn(_now, key) is not null;

    /// <summary>Returns true if the item still exists after the patch, although an undone entry added it.</summary>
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

    // Returns the value to write for a property, or null if the property was overwritten since.
    // Later additions do not block the undo: they are added to the old number.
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

    // Returns true if all undone writes of the property are additions.
    // Always false for a restore, which writes the absolute number: if two people restore the same version offline, the difference must not
    // be applied twice.
    private bool AreUndoneWritesAdditions(string key, string name)
    {
        string field = ItemLayout.Field(key, name);
        return UndoneIn(field) is [_, ..] undone && undone.All(entry => _record.AdditionIn(entry, field) is not null);
    }

    // Undoes additions by adding the opposite amount, regardless of later additions by others.
    // An addition that an undone absolute write had seen is handled together with that write.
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

    // Returns the undone writes of a counter field. Returns none for a restore, or if the field never had an addition.
    private int[] UndoneIn(string field) => _patch.IsRestore || !_record.HasAmounts(field) ? [] : [.. Undone[field]];

    private ILookup<string, int> Undone => field ??= _patch.ChangedEntries(_record.Scope, _record.Authority, ReplicatedRecord.FieldKey)
        .SelectMany(entry => _record.FieldsOf([entry]).Select(name => (Field: name, Entry: entry)))
        .ToLookup(write => write.Field, write => write.Entry, StringComparer.Ordinal);

    // Returns true if the winning write of the property is not undone and must stay. In the item's own field, a removal never wins.
    private bool IsWinnerPreserved(Item from, string name) =>
        _patch.Preserves(_record.CandidatesIn(_from, ItemLayout.Field(from.Key, name)).LastOrDefault(write => name.Length > 0 || write.Value is not null));

    // Writes the item and its differing properties. Property fields outlive a removed item, and may have been written since.
    private void WriteItem(Item item, FieldWrites writes) =>
        writes.Set([.. PropertiesOf(item, DifferingProperties(item, item with { Sight = _now })), (ItemLayout.Field(item.Key, ""), item.Added)]);

    // Like every change, this also writes the item's own field, so that the change wins over a concurrent removal.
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
