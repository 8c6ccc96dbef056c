using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>Selects the fields that an <see cref="ObjectCopy"/> takes from a record. If the record stores a map, outdated values are left out.</summary>
/// <remarks>
/// A map keeps two kinds of outdated values. An item's main field still holds the properties as they were first added.
/// And the separate fields of changed properties remain after the item is removed. See <see cref="ItemLayout"/>.
/// </remarks>
internal sealed class CopiedRecord
{
    private readonly ReplicatedRecord _record;
    private readonly DagVersion _at;
    private readonly RecordView _view;
    private readonly HashSet<string> _writtenFields;
    private readonly bool _isMap;

    public CopiedRecord(ReplicatedRecord record, DagVersion at)
    {
        (_record, _at, _view) = (record, at, record.View(at));
        _writtenFields = record.AllFieldNames.ToHashSet(StringComparer.Ordinal);
        // A map stores its items in fields named "key/property", but an ordinary record can have slashes in its field names too.
        // Check strictly, because a record that is mistaken for a map would lose such fields in the copy.
        _isMap = _writtenFields.All(field => field == ItemLayout.Order || ItemLayout.ParseField(field).Key is not null)
            && _writtenFields.Any(field => ItemLayout.ParseField(field) is (not null, "") && HasProperties(_view.LastValue(field)));
    }

    /// <summary>
    /// The outdated map fields, with their values. For example, a later write of <c>Title</c> makes the field for <c>title</c> outdated.
    /// <see cref="Fields"/> omits these fields.
    /// </summary>
    public Literal.Map OldSpellings => field ??= _isMap ? FindOldSpellings() : Literal.Map.Empty;

    /// <summary>Returns the fields of the copy that hold literals rather than nested objects.</summary>
    public Literal.Map Fields()
    {
        var fields = new List<KeyValuePair<string, Literal>>();
        foreach (string field in _writtenFields)
            if (ValueOf(field) is { } value) fields.Add(new(field, value));
        return Literal.Map.FromPairs([.. fields]);
    }

    /// <summary>
    /// Returns the elements to copy from a nested list. Usually that is all of them.
    /// But a typed list stores its order as a nested list of item keys, and there the keys of removed items are left out.
    /// </summary>
    public IEnumerable<Literal> Elements(string field, IEnumerable<Literal> all) =>
        _isMap && field == ItemLayout.Order ? all.Where(element => element is not Literal.String key || AddedValueOf(key.Value) is not null) : all;

    private Literal? ValueOf(string field)
    {
        var value = _view.Value(field);
        if (ItemLayout.ParseField(field) is not ({ } key, var property)) return value;
        // The name looks like "key/property", but no item with that key was ever written.
        // Copy the field unchanged, because it may be an ordinary field with a slash in its name.
        if (!ItemPatch.IsItemField(_record, _at, field)) return value;
        var added = AddedValueOf(key);
        if (OldSpellings.Has(field)) return null;
        if (property.Length > 0) return HasProperties(added) && !ItemLayout.Absent.Equals(value) ? value : null;
        if (_view.Child(field) is not null) return null;
        if (added is not Literal.Map { Count: > 0 } properties) return added;
        KeyValuePair<string, Literal>[] unchanged = [.. properties.Entries.ToArray().Where(each => !IsChanged(key, each.Key))];
        return unchanged.Length > 0 ? Literal.Map.FromPairs(unchanged) : Literal.Boolean.True;
    }

    private Literal? AddedValueOf(string key) =>
        ItemLayout.Field(key, "") is var field && _writtenFields.Contains(field) ? ItemLayout.AddedValueOf(_view.Candidates(field)) : null;

    private bool IsChanged(string key, string property)
    {
        if (property.Length == 0) return false;
        string field = ItemLayout.Field(key, property);
        return OldSpellings.Has(field) || (_writtenFields.Contains(field) && _view.SummedCandidates(field).Count > 0);
    }

    private Literal.Map FindOldSpellings()
    {
        var fields = new List<KeyValuePair<string, Literal>>();
        var changed = _writtenFields.Where(field => !_record.IsAmountField(field)).Select(ItemLayout.ParseField).Where(field => field is (not null, not ""));
        foreach (var item in changed.GroupBy(field => field.Key!, field => field.Property, StringComparer.Ordinal))
        {
            if (AddedValueOf(item.Key) is not { } added || !HasProperties(added)) continue;
            foreach (var (name, value) in new ItemSpellings(_record, _view, item.Key).Overwritten(added, item))
                fields.Add(new(ItemLayout.Field(item.Key, name), value));
        }
        return Literal.Map.FromPairs([.. fields]);
    }

    private static bool HasProperties(Literal? added) => added is not null && ItemLayout.WithoutProperties(added).Equals(Literal.Boolean.True);
}
