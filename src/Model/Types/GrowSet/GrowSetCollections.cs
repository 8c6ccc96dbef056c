using Hhs.Model.Types.GrowSet;

namespace Hhs.Model;

/// <summary>Snapshot contents of a grow-only set: its elements.</summary>
/// <remarks>Source: docs/protocol/states.md.</remarks>
internal sealed class GrowSetCollections
{
    private readonly ReplicatedGrowSet _set;
    private readonly GrowSetView _view;
    // Caches the elements of each entry, because an add has up to 1024 elements that are looked up one by one.
    private readonly Dictionary<int, Dictionary<ContentHash, Literal>> _elementsByEntry = [];

    private GrowSetCollections(ReplicatedGrowSet set, DagVersion at) => (_set, _view) = (set, set.View(at));

    public static StateCollection Of(ReplicatedGrowSet set, DagVersion at)
    {
        var elements = new GrowSetCollections(set, at);
        return new(StateNames.Elements, IsKeyed: true, elements.AllItems)
        {
            ChangedKeysSince = before => set.Scope.EntriesSince(set.Authority, before, at, ReplicatedGrowSet.ElementsKey)
                .SelectMany(entry => set.Scope.TagsOf(entry, ReplicatedGrowSet.ElementsKey))
                .Select(tag => (ReadOnlyMemory<byte>)CollectionItems.KeyOf(tag.ValueAsHash!.Value)),
            Find = key => key.Length == ContentHash.SizeBytes ? elements.Find(ContentHash.FromDigest(key.Span)) : null,
        };
    }

    private IEnumerable<StateItem> AllItems()
    {
        var added = new List<(int Entry, ContentHash Element)>();
        foreach (var tag in _set.Scope.TagsWithKey(ReplicatedGrowSet.ElementsKey))
        {
            if (tag.ValueAsHash is { } element && _view.AddsOf(element) is [var entry, ..]) added.Add((entry, element));
        }
        // Sort by entry number. Elements that one entry added are then adjacent, so each entry's payload is read only once.
        added.Sort(static (one, other) => one.Entry.CompareTo(other.Entry));
        return added.Select(each => ItemOf(each.Element, each.Entry, entriesMax: 1));
    }

    private StateItem? Find(ContentHash element) => _view.AddsOf(element) is [var entry, ..] ? ItemOf(element, entry, CachedEntries) : null;

    private StateItem ItemOf(ContentHash element, int entry, int entriesMax)
    {
        if (!_elementsByEntry.TryGetValue(entry, out var elements))
        {
            if (_elementsByEntry.Count >= entriesMax) _elementsByEntry.Clear();
            _elementsByEntry.Add(entry, elements = _set.ElementsIn(entry).DistinctBy(CanonicalJson.Hash).ToDictionary(CanonicalJson.Hash));
        }
        return CollectionItems.Element(element, elements[element]);
    }

    private const int CachedEntries = 64;
}
