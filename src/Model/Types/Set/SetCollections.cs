namespace Hhs.Model;

/// <summary>Snapshot contents of a set: its elements, and the collections of its nested objects.</summary>
/// <remarks>Source: docs/protocol/states.md.</remarks>
internal sealed class SetCollections
{
    private readonly ReplicatedSet _set;
    private readonly DagVersion _at;
    private readonly SetView _view;

    private SetCollections(ReplicatedSet set, DagVersion at) => (_set, _at, _view) = (set, at, set.View(at));

    public static IEnumerable<StateCollection> Of(ReplicatedSet set, DagVersion at)
    {
        var collections = new SetCollections(set, at);
        if (set.Create.ContentType is null) return collections.OwnCollections;
        return collections.OwnCollections.Concat(collections.PresentElements().SelectMany(each => OfChild(each.Element)));

        IEnumerable<StateCollection> OfChild(ContentHash id) => set.TryGetChild(id, out var child) ? NestedCollections.Of(child, at) : [];
    }

    /// <summary>Returns the parts of the set's snapshot that may have changed since the version <paramref name="before"/>.</summary>
    public static IEnumerable<StateCollection> Since(ReplicatedSet set, DagVersion before, DagVersion at)
    {
        SetCollections now = new(set, at), earlier = new(set, before);
        if (set.Create.ContentType is null) return now.OwnCollections;
        var touched = now.Touched(before, ReplicatedSet.ElementsKey).Concat(now.Touched(before, ReplicatedSet.ChildrenKey)).Distinct();
        return now.OwnCollections.Concat(touched.SelectMany(OfChild));

        IEnumerable<StateCollection> OfChild(ContentHash id) =>
            set.TryGetChild(id, out var child) ? NestedCollections.Since(child, earlier._view.HasByHash(id), now._view.HasByHash(id), before, at) : [];
    }

    private IEnumerable<StateCollection> OwnCollections
    {
        get
        {
            yield return new(StateNames.Elements, IsKeyed: true, () => PresentElements().Select(each => ItemOf(each.Element, each.Entry)))
            {
                ChangedKeysSince = before => Touched(before, ReplicatedSet.ElementsKey).Select(element => (ReadOnlyMemory<byte>)CollectionItems.KeyOf(element)),
                Find = key => key.Length == ContentHash.SizeBytes ? Find(ContentHash.FromDigest(key.Span)) : null,
            };
            if (_set.Authority is { } authority) yield return AuthorityCollection.Of(authority, _at);
        }
    }

    // Returns the set's elements, sorted in the order in which their add entries are stored.
    // Payloads are compressed in blocks, so in random order each read could unpack a whole block.
    private List<(int Entry, ContentHash Element)> PresentElements()
    {
        var present = new List<(int Entry, ContentHash Element)>();
        foreach (var tag in _set.Scope.TagsWithKey(ReplicatedSet.ElementsKey))
        {
            if (tag.ValueAsHash is { } element && _view.AddOf(element) is { } entry) present.Add((entry, element));
        }
        present.Sort(static (one, other) => one.Entry.CompareTo(other.Entry));
        return present;
    }

    private StateItem ItemOf(ContentHash element, int entry)
    {
        var payload = _set.Scope.PayloadOf(entry);
        return CollectionItems.Element(element, payload.Text("action") == "add" ? payload["element"]! : _view.Initial[element]);
    }

    private StateItem? Find(ContentHash element) => _view.AddOf(element) is { } entry ? ItemOf(element, entry) : null;

    // Returns the elements or nested objects that may have changed since the version `before`.
    // Only entries whose effect can differ between the two versions are examined. See SetDelta.Between.
    private IEnumerable<ContentHash> Touched(DagVersion before, string key) => _set.Scope.EntriesSince(_set.Authority, before, _at, key)
        .SelectMany(entry => _set.Scope.TagsOf(entry, key)).Select(tag => tag.ValueAsHash).OfType<ContentHash>().Distinct();
}
