using System.Text;

namespace Hhs.Model;

/// <summary>Builds an object's snapshot in small steps, so that millions of items do not block other work.</summary>
/// <remarks>The log may grow between steps, because new entries do not change the contents of an existing version.</remarks>
internal sealed class SnapshotBuilder
{
    private readonly ReplicatedObject _object;
    private readonly DagVersion _at;
    private readonly ObjectState? _before;
    private readonly IEnumerator<object?> _steps;

    /// <param name="obj">A top-level object, not a nested object.</param>
    /// <param name="at">The version, which must not be empty.</param>
    /// <param name="before">The snapshot of an earlier version to update, or null to build from scratch.</param>
    public SnapshotBuilder(ReplicatedObject obj, DagVersion at, ObjectState? before)
    {
        var log = obj.Scope.Log;
        (_object, _at) = (obj, log.MinimalCover(at));
        _before = before is not null && log.Includes(_at, before.Version) ? before : null;
        _steps = Steps().GetEnumerator();
    }

    /// <summary>The finished snapshot, or null while it is being built.</summary>
    public ObjectState? State { get; private set; }

    /// <summary>Processes up to the given number of items. Returns true if the snapshot is finished.</summary>
    /// <exception cref="MissingDependencyException">
    /// A referenced object, such as the permissions object, is not available locally. The builder cannot continue afterwards.
    /// </exception>
    public bool Advance(int items)
    {
        while (State is null && items-- > 0) _steps.MoveNext();
        return State is not null;
    }

    private IEnumerable<object?> Steps()
    {
        // Ask the data type which collections changed, and reuse the others from the previous snapshot without reading them.
        // Reading all would be slow, because every nested object can have its own collections.
        var since = _before is null ? null : _object.StateSince(_before.Version, _at);
        var reused = since is null ? null : _before;
        var trees = new Dictionary<string, StateTree>(reused?.Trees ?? [], StringComparer.Ordinal);
        var longValuesByName = new Dictionary<string, Dictionary<ContentHash, ReadOnlyMemory<byte>>>(reused?.LongValues ?? [], StringComparer.Ordinal);
        var sources = new Dictionary<string, object>(reused?.Sources ?? [], StringComparer.Ordinal);
        var empty = StateTree.Build(_object.Id, isKeyed: true, []);
        var named = new SortedSet<string>(StringComparer.Ordinal);   // Names are ASCII, so ordinal order equals byte order.
        foreach (var collection in since ?? _object.StateAt(_at))
        {
            string name = collection.Name;
            Dictionary<ContentHash, ReadOnlyMemory<byte>> longValues = [];
            var tree = _before?.Trees.GetValueOrDefault(name);
            if (_before is not null && collection.ChangedKeysSince is not null) tree ??= empty;
            if (tree is not null && _before!.Sources.TryGetValue(name, out object? source) && ReferenceEquals(source, collection.Source))
            {
                if (!collection.IsKeyed) longValues = _before.LongValues[name];
            }
            else if (tree is not null && collection is { ChangedKeysSince: { } touched, Find: { } find })
            {
                // Look up the changed keys in the order in which they were written.
                // Payloads are stored in blocks, so any other order would read a whole block again for each payload.
                // Also look up each key only once: a lookup compares all concurrent writes of the key, so repeating it for each write would
                // take quadratic time.
                var changes = new SortedDictionary<ReadOnlyMemory<byte>, StateItem?>(StateTree.ByKey);
                foreach (var key in touched(_before!.Version))
                {
                    if (!changes.ContainsKey(key)) changes.Add(key, find(key));
                    yield return null;
                }
                tree = tree.With([.. changes.Select(change => (change.Key, change.Value))]);
            }
            else
            {
                var (builder, sorter) = (new TreeBuilder(_object.Id, collection.IsKeyed), new ItemSorter());
                foreach (var item in collection.Items())
                {
                    var treeItem = TreeItem.Of(item);
                    if (collection.IsKeyed) sorter.Add(treeItem);
                    else builder.Add(treeItem);
                    if (!collection.IsKeyed && !treeItem.IsShort) longValues.TryAdd(ContentHash.FromDigest(treeItem.ValueOrDigest.Span), item.Value);
                    yield return null;
                }
                foreach (var item in sorter.InOrder())
                {
                    builder.Add(item);
                    yield return null;
                }
                tree = builder.Build();
            }
            named.Add(name);
            SetOrRemove(trees, name, tree.Size == 0 ? null : tree);
            SetOrRemove(longValuesByName, name, tree.Size == 0 || collection.IsKeyed ? null : longValues);
            SetOrRemove(sources, name, tree.Size == 0 ? null : collection.Source);
            yield return null;
        }
        if (since is null && _before is not null) named.UnionWith(_before.Trees.Keys);
        var changed = named.Where(name => _before?.Trees.GetValueOrDefault(name) != trees.GetValueOrDefault(name));
        var names = (_before?.Names ?? empty).With([.. changed.Select(name => ItemOf(name, trees.GetValueOrDefault(name)))]);
        int entries = (int)HistoryClock.Differences(HistoryClock.Empty, _at.Clock).Sum(part => (long)part.Right);
        State = new(new(_object.Id, _object.TypeId, _object.Scope.Log.PositionOf(_at), entries, names.Root),
            _at, names) { Trees = trees, LongValues = longValuesByName, Sources = sources };
    }

    private static (ReadOnlyMemory<byte> Key, StateItem? Item) ItemOf(string name, StateTree? tree)
    {
        byte[] key = Encoding.UTF8.GetBytes(name);
        return (key, tree is null ? null : new(key, CanonicalJson.Write(new Literal.Array(tree.Root.ToString(), tree.Size))));
    }

    private static void SetOrRemove<T>(Dictionary<string, T> into, string name, T? value) where T : class
    {
        if (value is null) into.Remove(name);
        else into[name] = value;
    }
}
