namespace Hhs.Model;

/// <summary>
/// The contents of a set at the version <paramref name="at"/>. Changes whose author lacked permission are ignored.
/// The permissions are taken from the version <paramref name="from"/>, which may be later.
/// </summary>
/// <remarks>
/// An add wins over a concurrent delete, unless the delete is marked as a barrier. Membership tests use only the log's index and read no payloads.
/// Source: docs/protocol/sets.md#what-is-in-a-set.
/// </remarks>
internal sealed class SetView(ReplicatedSet set, DagVersion at, DagVersion from)
{
    private readonly ObjectScope _scope = set.Scope;
    private readonly Lazy<Func<int, bool>?> _isEffective = new(() => set.Scope.EffectiveEntries(set.Authority, from), isThreadSafe: false);
    // The index of the set's create entry, or -1 until IsDelete has seen that entry. IsDelete skips it from then on.
    // It deletes nothing, and scanning it is slow, because it has one tag for each initial element.
    private int _initialEntry = -1;

    /// <summary>
    /// Sets a filter that decides which entries apply, in place of the set's permission rules.
    /// The filter returns false for an entry to ignore. With null, all entries apply.
    /// </summary>
    internal Func<int, bool>? EntryFilter { init => _isEffective = new(() => value, isThreadSafe: false); }

    /// <summary>
    /// Returns false if this view ignores the entry because its author lacked permission, and true otherwise.
    /// For a set without permission rules, it always returns true.
    /// </summary>
    /// <exception cref="MissingDependencyException">The permissions object, or one of its entries, is not available locally.</exception>
    public bool Counts(int entry) => _isEffective.Value?.Invoke(entry) ?? true;

    /// <summary>Returns true if the set contains the value.</summary>
    /// <exception cref="InvalidOperationException">The set holds nested objects. Call <see cref="HasByHash"/> with an object's id instead.</exception>
    public bool Has(Literal element)
    {
        if (set.Create.ContentType is not null) throw new InvalidOperationException("the set holds nested objects: call HasByHash with an object's id");
        return HasByHash(set.HashOf(element));
    }

    /// <summary>Returns true if the set contains the element with the given hash, or the nested object with the given id.</summary>
    public bool HasByHash(ContentHash element) => Has(_scope.Tag(ReplicatedSet.ElementsKey, element), _scope.Tag(ReplicatedSet.DeletesKey, element));

    internal bool HasByTagValue(string element) => Has(_scope.Tag(ReplicatedSet.ElementsKey, element), _scope.Tag(ReplicatedSet.DeletesKey, element));

    /// <summary>Returns an entry of this version that makes the element present, or null if there is none.</summary>
    internal int? AddOf(ContentHash element) => AddOf(_scope.Tag(ReplicatedSet.ElementsKey, element), _scope.Tag(ReplicatedSet.DeletesKey, element));

    private int? AddOf(Tag elements, Tag deletes)
    {
        _scope.PartialData?.Require(elements);
        var latest = _scope.Log.Cover(at, TagFilter.Of(elements), _isEffective.Value);
        if (set.HasBarrierDeletesOnly)
        {
            bool isDeleted = latest.Any(entry => IsDelete(entry, deletes))
                || _scope.ConcurrentCover(from, at, BarrierOn(elements), _isEffective.Value).Count > 0;
            return isDeleted || latest.Count == 0 ? null : latest[0];
        }
        foreach (int entry in latest)
        {
            if (IsDelete(entry, deletes)) continue;
            if (!set.Create.SupportBarrierDelete) return entry;
            if (_scope.Log.ConcurrentCover(from, _scope.Log.VersionOf(entry), BarrierOn(elements), _isEffective.Value).Count == 0) return entry;
        }
        return null;
    }

    private bool Has(Tag elements, Tag deletes)
    {
        if (AddOf(elements, deletes) is not null) return true;
        if (!set.Create.SupportBarrierAdd) return false;
        foreach (int entry in _scope.ConcurrentCover(from, at, BarrierOn(elements), _isEffective.Value))
        {
            if (!IsDelete(entry, deletes)) return true;
        }
        return false;
    }

    /// <summary>Returns the hashes of the elements, or the ids of the nested objects, in ordinal order.</summary>
    public IReadOnlyList<ContentHash> ElementHashes()
    {
        var present = new List<ContentHash>();
        foreach (var tag in _scope.TagsWithKey(ReplicatedSet.ElementsKey))
        {
            if (tag.ValueAsHash is { } element && HasByHash(element)) present.Add(element);
        }
        present.Sort();
        return present;
    }

    /// <summary>Returns the elements, in ordinal order of their hashes. A nested object is returned as its create payload.</summary>
    public IEnumerable<Literal> Elements() => Contents().Select(one => one.Element);

    /// <summary>Returns the elements with their hashes, in ordinal order of the hashes.</summary>
    /// <remarks>
    /// The payloads are read in storage order, for speed.
    /// Neighbouring payloads are stored together in blocks, so reading in another order would load a whole block for each payload.
    /// </remarks>
    internal IReadOnlyList<(ContentHash Hash, Literal Element)> Contents()
    {
        var elements = ElementHashes();
        int[] entries = [.. elements.Select(element => EntryOf(element, at) ?? EntryOf(element, from) ?? 0)], order = [.. Enumerable.Range(0, entries.Length)];
        Array.Sort(entries, order);
        var contents = new (ContentHash, Literal? Element)[order.Length];
        foreach (int i in order) contents[i] = (elements[i], ElementOf(elements[i]));
        return contents.Where(one => one.Element is not null).ToArray()!;
    }

    private int? EntryOf(ContentHash element, DagVersion version)
    {
        var deletes = _scope.Tag(ReplicatedSet.DeletesKey, element);
        var cover = _scope.Log.Cover(version, TagFilter.Of(_scope.Tag(ReplicatedSet.ElementsKey, element)), e => !IsDelete(e, deletes));
        return cover.Count > 0 ? cover[0] : null;
    }

    /// <summary>
    /// Returns the element with the given hash, even if it was deleted since.
    /// Returns null if neither the version <c>at</c> nor the version <c>from</c> contains an add of the element.
    /// </summary>
    public Literal? ElementOf(ContentHash element) => ElementOf(element, at) ?? ElementOf(element, from);

    private Literal? ElementOf(ContentHash element, DagVersion version)
    {
        var deletes = _scope.Tag(ReplicatedSet.DeletesKey, element);
        foreach (int entry in _scope.Log.Cover(version, TagFilter.Of(_scope.Tag(ReplicatedSet.ElementsKey, element)), e => !IsDelete(e, deletes)))
        {
            // Look in the cached initial elements first. For such an element, the code below would load the whole create payload.
            if (Initial.TryGetValue(element, out var initial)) return initial;
            var payload = _scope.PayloadOf(entry);
            if (payload.Text("action") == "add") return payload["element"];
        }
        return null;
    }

    /// <summary>
    /// The set's initial elements, keyed by hash. The dictionary is cached, because a set can have up to 1024 initial elements and each is
    /// looked up separately.
    /// </summary>
    internal Dictionary<ContentHash, Literal> Initial => field ??= set.Create.InitialElements
        .SelectMany(element => set.PossibleHashesOf(element).Select(name => (name, element)))
        .DistinctBy(each => each.name).ToDictionary(each => each.name, each => each.element);

    private TagFilter BarrierOn(Tag elements) => TagFilter.Of(elements, _scope.Tag(ReplicatedSet.BarrierTag.Key, ReplicatedSet.BarrierTag.Value));

    private bool IsDelete(int entry, Tag deletes)
    {
        if (entry == _initialEntry) return false;
        var tags = _scope.Log.TagsOf(entry);
        if (tags.Count > FewTags && !tags.Any(tag => tag.Key == deletes.Key)) _initialEntry = entry;
        return tags.Contains(deletes);
    }

    private const int FewTags = 16;
}
