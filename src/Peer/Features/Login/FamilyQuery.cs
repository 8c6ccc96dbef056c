using System.Runtime.CompilerServices;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Reads the items of all maps of a kept family. A repeated run reads only the maps that have changed.</summary>
/// <remarks>It holds no subscription for each map. It compares the maps' versions, so it needs no special case for a map that is closed or replaced.</remarks>
internal sealed class FamilyQuery<T>(HhsPeer app, string family, ItemSerializer<T> serializer) : QueryRun<T> where T : notnull
{
    private Dictionary<MapVersion, IReadOnlyList<StoredItem>> _items = [];

    public override CallScope Scope => app.Lifetime.Scope;

    public override async Task<List<QueryMatch<T>>> RunAsync(CancellationToken cancel)
    {
        var maps = await Scope.RunAsync(ReadAsync, cancel).ConfigureAwait(false);
        var matches = new List<QueryMatch<T>>();
        foreach (var (map, items) in maps)
        {
            foreach (var stored in items)
            {
                if (!serializer.TryRead(stored, out var item, out _)) continue;
                // Results are compared by their stored items, so the key of each must include its map.
                var row = new StoredItem(RowKey(map.Name, stored.Key), stored.ToText());
                matches.Add(new(row.Key, item, stored.Version is { } version ? row.WithVersion(version) : row));
            }
        }
        matches.Sort((one, other) => string.CompareOrdinal(one.Key, other.Key));
        return matches;
    }

    public override IAsyncEnumerable<object> NotificationsAsync(CancellationToken cancel) => app.Lifetime.WatchAsync(WatchVersionsAsync, cancel);

    /// <summary>Returns the key of the map within the family, and the key of the item.</summary>
    public static (string Map, string Item) SplitKey(string family, string rowKey)
    {
        int slash = rowKey.LastIndexOf('/');
        if (slash <= family.Length || !rowKey.StartsWith($"{family}/", StringComparison.Ordinal))
            throw new ArgumentException($"'{Reject.Excerpt(rowKey)}' is not the key of a row of '{family}'", nameof(rowKey));
        return (rowKey[(family.Length + 1)..slash], Uri.UnescapeDataString(rowKey[(slash + 1)..]));
    }

    private async IAsyncEnumerable<object> WatchVersionsAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        var peer = await app.ServerCollections.OpenForFamilyAsync(cancel).ConfigureAwait(false);
        List<MapVersion>? last = null;
        while (true) yield return last = await peer.Login.States.Signals.WaitUntilAsync(StateSignals.Store, IfChanged, cancel).ConfigureAwait(false);

        List<MapVersion>? IfChanged() => VersionsOf(peer) is { } now && last?.SequenceEqual(now) != true ? now : null;
    }

    private async Task<Dictionary<MapVersion, IReadOnlyList<StoredItem>>> ReadAsync(CancellationToken cancel)
    {
        var peer = await app.ServerCollections.OpenForFamilyAsync(cancel).ConfigureAwait(false);
        return await peer.Login.States.Signals.WaitUntilAsync(StateSignals.Store, () => ReadItems(peer), cancel).ConfigureAwait(false);
    }

    // Names and keys can both contain slashes, so those of the key are escaped.
    private static string RowKey(string name, string key) =>
        $"{name}/{key.Replace("%", "%25", StringComparison.Ordinal).Replace("/", "%2F", StringComparison.Ordinal)}";

    private Dictionary<MapVersion, IReadOnlyList<StoredItem>>? ReadItems(LoopPeer peer)
    {
        peer.Replicas.Commit();   // Only stored entries may be shown.
        if (VersionsOf(peer) is not { } maps) return null;
        var query = serializer.Versioned(new MapMessages.Get());
        return _items = maps.ToDictionary(map => map, map => _items.GetValueOrDefault(map) ?? (IReadOnlyList<StoredItem>)query.Answer(map.Object, map.At));
    }

    private List<MapVersion>? VersionsOf(LoopPeer peer)
    {
        if (peer.Login.Kept.NamesOf(family) is not { } names) return null;
        var versions = new List<MapVersion>();
        foreach (var (name, id, kind) in names.Ready)
        {
            if (kind != "map") throw HhsException.Invalid($"'{name}' is a {kind} at the server, and not a map");
            if (peer.Replicas.FindAndPin(id) is { } driver && ServerCollection.ReadableObjectOf(driver) is { } map)
                versions.Add(new(name, map, map.Scope.Log.FrontierVersion));
        }
        return versions;
    }

    // A log keeps one instance of its latest version until it grows.
    private sealed record MapVersion(string Name, ReplicatedObject Object, DagVersion At);
}
