using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model;

/// <summary>An immutable snapshot of an object at one version, with the Merkle trees that prove its contents.</summary>
/// <remarks>
/// A snapshot can always be rebuilt from the log.
/// Building it from an earlier snapshot costs only the changes, and the two share their unchanged nodes. Source: docs/protocol/states.md.
/// </remarks>
internal sealed class ObjectState
{
    internal ObjectState(StateHead head, DagVersion version, StateTree names) => (Head, Version, Names) = (head, version, names);

    /// <summary>The snapshot's header, which contains its root hash.</summary>
    public StateHead Head { get; }

    /// <summary>The version of the log from which the snapshot was built.</summary>
    public DagVersion Version { get; }

    /// <summary>The names of the non-empty collections, in ordinal order.</summary>
    public IEnumerable<string> Collections => Trees.Keys.Order(StringComparer.Ordinal);

    /// <summary>The tree that maps each collection's name to its root hash.</summary>
    internal StateTree Names { get; }

    /// <summary>The trees of the non-empty collections, by name.</summary>
    internal required Dictionary<string, StateTree> Trees { get; init; }

    /// <summary>
    /// The full values that the trees hold only as digests, by collection name and then by digest.
    /// They are kept only for collections without keys, whose values cannot be looked up in the object again.
    /// </summary>
    internal required Dictionary<string, Dictionary<ContentHash, ReadOnlyMemory<byte>>> LongValues { get; init; }

    /// <summary>
    /// For each collection name, the immutable instance from which its items were read.
    /// The next snapshot compares it to detect unchanged collections. See <see cref="StateCollection.Source"/>.
    /// </summary>
    internal required Dictionary<string, object> Sources { get; init; }

    /// <summary>Gets the tree of a collection. Returns false if the collection is empty or unknown.</summary>
    public bool TryGet(string collection, [NotNullWhen(true)] out StateTree? tree) => Trees.TryGetValue(collection, out tree);

    /// <summary>Builds the snapshot of an object at a version.</summary>
    /// <param name="source">A top-level object, not a nested object.</param>
    /// <param name="at">The version, which must not be empty.</param>
    /// <param name="before">The snapshot of an earlier version to update, or null to build from scratch.</param>
    /// <exception cref="MissingDependencyException">A referenced object, such as the permissions object, is not available locally.</exception>
    public static ObjectState Of(ReplicatedObject source, DagVersion at, ObjectState? before = null)
    {
        var builder = new SnapshotBuilder(source, at, before);
        while (!builder.Advance(int.MaxValue)) { }
        return builder.State!;
    }

    /// <summary>Returns a function that looks up the full value of an item, for long values of which the tree stores only the digest.</summary>
    internal Func<TreeItem, ReadOnlyMemory<byte>> ValuesOf(ReplicatedObject source, string collection)
    {
        if (LongValues.TryGetValue(collection, out var values)) return item => values[ContentHash.FromDigest(item.ValueOrDigest.Span)];
        var find = source.CollectionAt(Version, collection)!.Find!;
        return item => find(item.Key)!.Value.Value;
    }
}
