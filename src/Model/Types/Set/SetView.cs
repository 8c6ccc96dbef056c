namespace Hhs.Model.Types.Set;

/// <summary>View of a set at a version, as judged from a later one. Reads the log's index, and no payload to tell what is in.</summary>
/// <remarks>An add wins against a concurrent delete, unless that is a barrier. Source: docs/protocol/sets.md#what-is-in-a-set.</remarks>
[EditorBrowsable(Never)] public sealed class SetView(ReplicatedSet set, DagVersion at, DagVersion from)
{
    private readonly ObjectScope _scope = set.Scope;
    private readonly Lazy<Func<int, bool>?> _counts = new(() => set.Scope.Counting(set.Authority, from), isThreadSafe: false);
    private int _beginning = -1;   // an entry with many tags and no delete: that of the initial elements, each of which asks about it

    /// <summary>Which entries count, in the place of what the set's authority says; null for all.</summary>
    internal Func<int, bool>? Counted { init => _counts = new(() => value, isThreadSafe: false); }

    /// <summary>Whether an entry counts in this view; always, in a set without an authority.</summary>
    /// <exception cref="MissingDependencyException">The capability object is not here, or lacks an entry.</exception>
    public bool Counts(int entry) => _counts.Value?.Invoke(entry) ?? true;

    /// <summary>Whether a literal is in the set.</summary>
    /// <exception cref="InvalidOperationException">The set holds nested objects: ask by id.</exception>
    public bool Has(Literal element)
    {
        if (set.Create.ContentType is not null) throw new InvalidOperationException("a set of nested objects is asked by the child's id");
        return HasByHash(set.HashOf(element));
    }

    /// <summary>Whether the element with a hash, or the child with an id, is in the set.</summary>
    public bool HasByHash(ContentHash element) => Has(_scope.Tag(ReplicatedSet.ElementsKey, element), _scope.Tag(ReplicatedSet.DeletesKey, element));

    internal bool HasByTagValue(string element) => Has(_scope.Tag(ReplicatedSet.ElementsKey, element), _scope.Tag(ReplicatedSet.DeletesKey, element));

    /// <summary>An entry of the version by which the element with a hash is in the set; null if there is none.</summary>
    internal int? AddOf(ContentHash element) => AddOf(_scope.Tag(ReplicatedSet.ElementsKey, element), _scope.Tag(ReplicatedSet.DeletesKey, element));

    private int? AddOf(Tag elements, Tag deletes)
    {
        _scope.Held?.Require(elements);
        var latest = _scope.Log.Cover(at, TagFilter.Of(elements), _counts.Value);
        if (set.HasBarrierDeletesOnly)
        {
            bool isDeleted = latest.Any(entry => IsDelete(entry, deletes)) || _scope.ConcurrentCover(from, at, BarrierOn(elements), _counts.Value).Count > 0;
            return isDeleted || latest.Count == 0 ? null : latest[0];
        }
        foreach (int entry in latest)
        {
            if (IsDelete(entry, deletes)) continue;
            if (!set.Create.SupportBarrierDelete) return entry;
            if (_scope.Log.ConcurrentCover(from, _scope.Log.VersionOf(entry), BarrierOn(elements), _counts.Value).Count == 0) return entry;
        }
        return null;
    }

    private bool Has(Tag elements, Tag deletes)
    {
        if (AddOf(elements, deletes) is not null) return true;
        if (!set.Create.SupportBarrierAdd) return false;
        foreach (int entry in _scope.ConcurrentCover(from, at, BarrierOn(elements), _counts.Value))
        {
            if (!IsDelete(entry, deletes)) return true;
        }
        return false;
    }

    /// <summary>The hashes of the elements (or ids of the children) in the set, in ordinal order.</summary>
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

    /// <summary>The elements in the set, in ordinal order of their hashes; for nested objects their create payloads.</summary>
    public IEnumerable<Literal> Elements() => Contents().Select(one => one.Element);

    /// <summary>The elements with their hashes, in ordinal order of these.</summary>
    /// <remarks>Payloads are read in the order in which they were stored: in any other, each costs as much as its neighbours together.</remarks>
    internal IReadOnlyList<(ContentHash Hash, Literal Element)> Contents()
    {
        var elements = ElementHashes();
        int[] entries = [.. elements.Select(element => EntryOf(element, at) ?? EntryOf(element, from) ?? 0)], order = [.. Enumerable.Range(0, entries.Length)];
        Array.Sort(entries, order);
        var contents = new (ContentHash, Literal? Element)[order.Length];
        foreach (int i in order) contents[i] = (elements[i], ElementOf(elements[i]));
        return [.. contents.Where(one => one.Element is not null)!];
    }

    private int? EntryOf(ContentHash element, DagVersion version)
    {
        var deletes = _scope.Tag(ReplicatedSet.DeletesKey, element);
        var cover = _scope.Log.Cover(version, TagFilter.Of(_scope.Tag(ReplicatedSet.ElementsKey, element)), e => !IsDelete(e, deletes));
        return cover.Count > 0 ? cover[0] : null;
    }

    /// <summary>The element with a hash, read from an entry that added it; null when no entry in sight did.</summary>
    public Literal? ElementOf(ContentHash element) => ElementOf(element, at) ?? ElementOf(element, from);

    private Literal? ElementOf(ContentHash element, DagVersion version)
    {
        var deletes = _scope.Tag(ReplicatedSet.DeletesKey, element);
        foreach (int entry in _scope.Log.Cover(version, TagFilter.Of(_scope.Tag(ReplicatedSet.ElementsKey, element)), e => !IsDelete(e, deletes)))
        {
            if (Initial.TryGetValue(element, out var initial)) return initial;   // first: the payload that has it has all others, too
            var payload = _scope.PayloadOf(entry);
            if (payload.Text("action") == "add") return payload["element"];
        }
        return null;
    }

    /// <summary>The elements that the set began with, by hash: there can be a thousand, and each is looked for.</summary>
    internal Dictionary<ContentHash, Literal> Initial => field ??= set.Create.InitialElements
        .SelectMany(element => set.NamesOf(element).Select(name => (name, element)))
        .DistinctBy(each => each.name).ToDictionary(each => each.name, each => each.element);

    private TagFilter BarrierOn(Tag elements) => TagFilter.Of(elements, _scope.Tag(ReplicatedSet.BarrierTag.Key, ReplicatedSet.BarrierTag.Value));

    private bool IsDelete(int entry, Tag deletes)
    {
        if (entry == _beginning) return false;
        var tags = _scope.Log.TagsOf(entry);
        if (tags.Count > FewTags && !tags.Any(tag => tag.Key == deletes.Key)) _beginning = entry;
        return tags.Contains(deletes);
    }

    private const int FewTags = 16;
}
