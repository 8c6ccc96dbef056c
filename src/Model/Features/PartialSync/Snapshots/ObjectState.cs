using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Types;

namespace Hhs.Model.States;

/// <summary>The state of one version of an object, with the trees that prove it. Immutable.</summary>
/// <remarks>
/// An index: it can always be made from the log. Made from an earlier one it costs what has changed since, and the two share the rest.
/// Source: docs/protocol/states.md.
/// </remarks>
internal sealed class ObjectState
{
    internal ObjectState(StateHead head, DagVersion version, StateTree names) => (Head, Version, Names) = (head, version, names);

    /// <summary>What it comes to.</summary>
    public StateHead Head { get; }

    /// <summary>The version in the log that it was made from.</summary>
    public DagVersion Version { get; }

    /// <summary>The names of the collections that hold something, in ordinal order.</summary>
    public IEnumerable<string> Collections => Trees.Keys.Order(StringComparer.Ordinal);

    /// <summary>The tree that has the roots of the collections.</summary>
    internal StateTree Names { get; }

    /// <summary>The trees of the collections that hold something, by their names.</summary>
    internal required Dictionary<string, StateTree> Trees { get; init; }

    /// <summary>The long values of collections without keys, by their digests: nothing else finds one again.</summary>
    internal required Dictionary<string, Dictionary<ContentHash, ReadOnlyMemory<byte>>> Rows { get; init; }

    /// <summary>What collections were read from: see <see cref="StateCollection.Source"/>.</summary>
    internal required Dictionary<string, object> Sources { get; init; }

    /// <summary>The tree of a collection; false if that holds nothing.</summary>
    public bool TryGet(string collection, [NotNullWhen(true)] out StateTree? tree) => Trees.TryGetValue(collection, out tree);

    /// <summary>The state of a version.</summary>
    /// <param name="of">The object: a root, not a nested one.</param>
    /// <param name="at">The version; not the empty one.</param>
    /// <param name="before">The state of an earlier version, from which this one can be made; null for none.</param>
    /// <exception cref="MissingDependencyException">An observed object is not here.</exception>
    public static ObjectState Of(ReplicatedObject of, DagVersion at, ObjectState? before = null)
    {
        var maker = new StateMaker(of, at, before);
        while (!maker.GoOn(int.MaxValue)) { }
        return maker.State!;
    }

    /// <summary>Finds the long values of a collection's items again, of which the tree has the digests.</summary>
    internal Func<TreeItem, ReadOnlyMemory<byte>> ValuesOf(ReplicatedObject of, string collection)
    {
        if (Rows.TryGetValue(collection, out var values)) return item => values[ContentHash.FromDigest(item.Held.Span)];
        var find = of.CollectionAt(Version, collection)!.Find!;
        return item => find(item.Key)!.Value.Value;
    }
}
