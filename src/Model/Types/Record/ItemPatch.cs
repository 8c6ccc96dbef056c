namespace Hhs.Model.Types.Record;

/// <summary>Patch of the items of a map: one goes if it is as in <c>from</c>, and comes if it is not there. Its properties are patched one by one.</summary>
/// <remarks>Patching fields would not do: a property without a field of its own is in that of the item. See <see cref="ItemLayout"/>.</remarks>
internal sealed class ItemPatch
{
    private readonly ReplicatedRecord _record;
    private readonly Patch _patch;
    private readonly Sight _from, _to, _now;
    private readonly ILookup<string?, string> _written;   // by key: the properties whose fields differ between the three versions
    private readonly Dictionary<string, bool> _isThere = new(StringComparer.Ordinal);   // of the items that were patched

    /// <summary>Plans the patch.</summary>
    /// <param name="record">The map.</param>
    /// <param name="patch">The patch.</param>
    /// <param name="changed">The fields of items that differ between <c>from</c> and <c>to</c>, in the order of their arrival.</param>
    /// <param name="writes">Takes what is to be written.</param>
    public ItemPatch(ReplicatedRecord record, Patch patch, IReadOnlyList<string> changed, FieldWrites writes)
    {
        (_record, _patch) = (record, patch);
        (_from, _to, _now) = patch.Sights(record.Scope, record.Authority);
        var later = changed.Count == 0 ? [] : record.FieldsOf(patch.Later(record.Scope, ReplicatedRecord.FieldKey));
        _written = changed.Union(later, StringComparer.Ordinal).Select(ItemLayout.Of).Where(field => field.Property.Length > 0)
            .ToLookup(field => field.Key, field => field.Property, StringComparer.Ordinal);
        string[] keys = [.. changed.Select(field => ItemLayout.Of(field).Key!).Distinct(StringComparer.Ordinal)];
        // One version after the other: items that were added together are in one payload, which is then read once.
        Item?[] from = Read(_from), to = Read(_to), now = Read(_now);
        for (int i = 0; i < keys.Length; i++) _isThere[keys[i]] = Plan(from[i], to[i], now[i], writes);

        Item?[] Read(Sight sight) => [.. keys.Select(key => ItemIn(sight, key))];
    }

    /// <summary>Whether a field is one of an item. In a plain record names can have slashes, too.</summary>
    public static bool IsOfItem(ReplicatedRecord record, DagVersion at, string field)
    {
        if (ItemLayout.Of(field) is not ({ } key, var property)) return false;
        string own = ItemLayout.Field(key, "");
        return record.Scope.Log.Cover(at, TagFilter.Of(record.FieldTag(own)), entry => Fits(record.CandidateOf(entry, own).Value)).Count > 0;

        bool Fits(Literal? added) => added is not null && (property.Length == 0 || ItemLayout.Itself(added).Equals(Literal.Boolean.True));
    }

    /// <summary>Whether an item is there after the patch.</summary>
    public bool IsThere(string key) => _isThere.TryGetValue(key, out bool isThere) ? isThere : ItemIn(_now, key) is not null;

    /// <summary>Whether an item stays although an entry that is undone has added it.</summary>
    public bool IsKept(string key)
    {
        var log = _record.Scope.Log;
        var writes = log.EntriesBetween(DagVersion.Empty, _from.At, TagFilter.Of(_record.FieldTag(ItemLayout.Field(key, ""))));
        return IsThere(key) && writes.Any(entry => !_to.Has(entry) && ItemIn(_now with { At = log.VersionOf(log.PrevOf(entry)) }, key) is null);
    }

    private sealed record Item(Sight Sight, string Key, Literal Added)
    {
        public Literal Itself => ItemLayout.Itself(Added);
    }

    // Answers whether the item is there afterwards.
    private bool Plan(Item? from, Item? to, Item? now, FieldWrites writes)
    {
        if (from is not null && to is not null && !from.Added.Equals(to.Added) && IsSpared(from, "")) to = to with { Added = from.Added };
        if (now is null)
        {
            if (from is not null || to is null) return false;
            WriteWhole(to, writes);
        }
        else if (from is not null && to is not null && from.Itself.Equals(to.Itself))
        {
            if (!now.Itself.Equals(from.Itself)) return true;
            var counted = new List<(string Name, Literal Value)>();
            foreach (string name in Differing(from, to).Where(name => !IsSpared(from, name) && !IsOnlyAddedTo(now.Key, name)))
                if (Patched(from, to, now, name) is { } value) counted.Add((name, value));
            Write(now, counted, writes);
            TakeBackAdditions(now, [.. counted.Select(each => each.Name)], writes);
        }
        else if (from is not null && now.Itself.Equals(from.Itself) && !Differing(from, now).Any())
        {
            if (to is not null) WriteWhole(to, writes);
            else writes.Remove(ItemLayout.Field(now.Key, ""));
            return to is not null;
        }
        else
        {
            TakeBackAdditions(now, [], writes);
        }
        return true;
    }

    // Null where somebody has written the property since. Additions to a count are no such writes: they go on top of the old number.
    private Literal? Patched(Item from, Item to, Item now, string name)
    {
        var (was, wanted, shown) = (ValueOf(from, name), ValueOf(to, name), ValueOf(now, name));
        if (shown.Equals(was)) return wanted;
        string field = ItemLayout.Field(now.Key, name);
        var since = _now.Log.EntriesBetween(_from.At, _now.At, TagFilter.Of(_record.FieldTag(field))).Where(_now.Has);
        if (!_record.HasAmounts(field) || since.Any(entry => _record.AdditionIn(entry, field) is null)) return null;
        if (!ItemNumber.TryRead(was, out decimal count) || !ItemNumber.TryRead(shown, out decimal sum)) return null;
        return ItemNumber.TryRead(wanted, out decimal old) && ItemNumber.Fits(old + sum - count) ? ItemNumber.ToLiteral(old + sum - count) : null;
    }

    // A restore writes a count: two people who restore one version while they are apart have its number, and not twice the difference.
    private bool IsOnlyAddedTo(string key, string name)
    {
        string field = ItemLayout.Field(key, name);
        return UndoneIn(field) is [_, ..] undone && undone.All(entry => _record.AdditionIn(entry, field) is not null);
    }

    // Adds the opposite, whatever others have added since. An addition that an undone count had seen goes or stays with that count.
    private void TakeBackAdditions(Item now, string[] counted, FieldWrites writes)
    {
        foreach (string name in _written[now.Key].Except(counted, StringComparer.Ordinal))
        {
            string field = ItemLayout.Field(now.Key, name);
            var undone = UndoneIn(field).Select(entry => (Entry: entry, Addition: _record.AdditionIn(entry, field))).ToList();
            var counts = _now.Log.VersionOf([.. undone.Where(write => write.Addition is null).Select(write => write.Entry)]);
            decimal amount = -undone.Where(write => !_now.Log.Includes(counts, write.Entry)).Sum(write => write.Addition!.Value.Amount);
            if (amount == 0 || !ItemNumber.TryRead(ValueOf(now, name), out decimal number)) continue;
            if (!ItemNumber.Fits(amount) || !ItemNumber.Fits(number + amount)) continue;
            var added = new ItemNumbers(_record, _now.At, _now.Counts).Adding(field, amount, number + amount);
            writes.Set([.. added, (ItemLayout.Field(now.Key, ""), now.Added)]);
        }
    }

    // The writes of a number that are undone; none for a restore, and for a field to which nobody has added.
    private int[] UndoneIn(string field) => _patch.IsRestore || !_record.HasAmounts(field) ? [] : [.. Undone[field]];

    private ILookup<string, int> Undone => field ??= _patch.Changed(_record.Scope, _record.Authority, ReplicatedRecord.FieldKey)
        .SelectMany(entry => _record.FieldsOf([entry]).Select(name => (Field: name, Entry: entry)))
        .ToLookup(write => write.Field, write => write.Entry, StringComparer.Ordinal);

    // In the field of the item itself, a removal is never the one that is shown.
    private bool IsSpared(Item from, string name) =>
        _patch.Spares(_record.CandidatesIn(_from, ItemLayout.Field(from.Key, name)).LastOrDefault(write => name.Length > 0 || write.Value is not null));

    // The fields of properties outlive an item, and may have been written since.
    private void WriteWhole(Item item, FieldWrites writes) =>
        writes.Set([.. PropertiesOf(item, Differing(item, item with { Sight = _now })), (ItemLayout.Field(item.Key, ""), item.Added)]);

    // With the field of the item itself, as every change: a concurrent removal does not win.
    private static void Write(Item now, List<(string Name, Literal Value)> properties, FieldWrites writes)
    {
        if (properties.Count == 0) return;
        writes.Set([.. properties.Select(each => (ItemLayout.Field(now.Key, each.Name), each.Value)), (ItemLayout.Field(now.Key, ""), now.Added)]);
    }

    private (string, Literal)[] PropertiesOf(Item item, IEnumerable<string> names) =>
        [.. names.Select(name => (ItemLayout.Field(item.Key, name), ValueOf(item, name)))];

    private IEnumerable<string> Differing(Item one, Item other)
    {
        var names = _written[one.Key];
        if (!one.Added.Equals(other.Added)) names = names.Concat(NamesIn(one.Added)).Concat(NamesIn(other.Added)).Distinct(StringComparer.Ordinal);
        return names.Where(name => !ValueOf(one, name).Equals(ValueOf(other, name)));

        static IEnumerable<string> NamesIn(Literal added) => (added as Literal.Map)?.Entries.ToArray().Select(property => property.Key) ?? [];
    }

    private Literal ValueOf(Item item, string name) => ItemLayout.ValueOf(item.Added, name, _record.CandidatesIn(item.Sight, ItemLayout.Field(item.Key, name)));

    private Item? ItemIn(Sight sight, string key) =>
        ItemLayout.AddedAs(_record.CandidatesIn(sight, ItemLayout.Field(key, ""))) is { } added ? new(sight, key, added) : null;
}
