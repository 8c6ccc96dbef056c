using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>One item while a <see cref="MapTransaction"/> changes it.</summary>
/// <param name="key">The item's key.</param>
/// <param name="seen">The stored item, or null if there is none.</param>
internal sealed class DraftItem(string key, StoredItem? seen)
{
    private readonly List<AdditionMessages.Addition> _additions = [];
    // An amount for a property that the transaction has set is written as a part of that value.
    private readonly HashSet<string> _setProperties = new(StringComparer.Ordinal);
    private StoredItem? _lastExisting = seen;
    private bool _wasReplaced;

    public string Key => key;

    public StoredItem? Seen { get; } = seen;

    /// <summary>The item after the changes so far, or null if it does not exist.</summary>
    public StoredItem? Current { get; private set; } = seen;

    /// <summary>Returns <see cref="Current"/> for an update.</summary>
    /// <exception cref="HhsException">The item does not exist.</exception>
    public StoredItem Require() =>
        Current ?? throw new HhsException(new(RejectCode.Declined, $"there is no row '{Reject.Excerpt(key)}' to update, so the transaction wrote nothing"));

    /// <summary>Runs a change, and returns its step. Returns null if the item stays as it is.</summary>
    public ItemStep? Apply(Action<DraftItem> change)
    {
        var before = Current;
        change(this);
        if (Equals(StoredItemChange.ValueOf(before), StoredItemChange.ValueOf(Current))) return null;
        // For the server, a stored item that is removed and added again is only edited.
        var step = ItemStep.Between(key, (Seen is null ? before : _lastExisting)?.Properties, Current?.Properties);
        _lastExisting = Current ?? _lastExisting;
        return step;
    }

    /// <summary>Replaces the whole item. Null removes it.</summary>
    public void Replace(StoredItem? item)
    {
        (Current, _wasReplaced) = (item, true);
        _additions.Clear();
    }

    /// <summary>Writes some properties and amounts, and keeps the other properties. A missing item or a plain value is replaced.</summary>
    public void Merge(StoredItem written)
    {
        if (Current is null || !Current.Itself!.Equals(written.Itself)) Replace(new(key, written.Itself, Literal.Map.Empty));
        var properties = Current!.Properties;
        var spelled = written.SpelledAs(properties.Entries.ToArray().Select(property => property.Key), properties.Has);
        foreach (var (name, value) in spelled.Properties.Entries)
        {
            properties = value.Equals(ItemJson.Absent) ? properties.Without(name) : properties.With(name, value);
            _setProperties.Add(name);
            _additions.RemoveAll(addition => addition.Property == name);
        }
        foreach (var addition in written.Additions)
        {
            decimal start = ItemNumber.TryRead(properties[addition.Property], out decimal number) ? number : addition.Start;
            properties = properties.With(addition.Property, ItemNumber.ToLiteral(start + addition.Amount));
            if (!_wasReplaced && !_setProperties.Contains(addition.Property)) _additions.Add(addition);
        }
        Current = new(key, written.Itself, properties);
    }

    /// <summary>Returns the item to write, given the properties that the map may have for its key. The item must exist.</summary>
    public StoredItem ToWritten(IEnumerable<string> storedNames) =>
        _additions.Aggregate(Current!.WithoutOthers(storedNames), (item, addition) => item.Adding(addition.Property, addition.Amount, addition.Start));
}
