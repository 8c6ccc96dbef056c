using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>The maps of a family that your server keeps on this device, such as one for each open job. Source: docs/server/many-collections.md.</summary>
/// <remarks>
/// Reads cover the maps that have arrived, and work offline. The first read on a new device needs the server's list, or throws <see cref="HhsException"/>.
/// The key of a query's row names both the map and the item: <see cref="SplitKey"/> separates them. All members are thread-safe.
/// </remarks>
public sealed class KeptMaps<T> where T : notnull
{
    private readonly HhsPeer _app;
    private readonly string _family;
    private readonly ItemSerializer<T> _serializer;

    internal KeptMaps(HhsPeer app, string family, JsonTypeInfo<T> type) => (_app, _family, _serializer) = (app, family, ItemSerializer<T>.ForWeb(type));

    /// <summary>Returns the map <c>FAMILY/KEY</c>, as <c>HhsPeer.Map</c> does.</summary>
    /// <remarks>Reuse the returned instance, because calls keep their order only within one instance.</remarks>
    public IReplicatedMap<T> this[string key] =>
        new ReplicatedMap<T>($"{_family}/{ArgumentChecks.NotNull(key)}", _app.ServerCollections.Of("map"), _serializer);

    /// <summary>A query for the items of all maps, ordered by the keys of its rows. Items that do not fit the class are omitted.</summary>
    public MapQuery<T> Items => MapQuery<T>.Over(() => new FamilyQuery<T>(_app, _family, _serializer));

    /// <summary>Starts a query for the items of all maps that meet a condition.</summary>
    public MapQuery<T> Where(Expression<Func<T, bool>> condition) => Items.Where(condition);

    /// <summary>Creates a live list of the items of all maps. It follows the items, and the maps that come and go.</summary>
    public LiveList<T> Live() => Items.Live();

    /// <summary>Returns the key of the map and the key of the item in a row of a query or live list.</summary>
    /// <exception cref="ArgumentException">The key does not come from a row of this family.</exception>
    public (string Map, string Item) SplitKey(string rowKey) => FamilyQuery<T>.SplitKey(_family, ArgumentChecks.NotNull(rowKey));

    /// <summary>Returns the keys of the maps that have arrived, in ordinal order.</summary>
    public async Task<IReadOnlyList<string>> NamesAsync(CancellationToken cancel = default)
    {
        var names = await _app.Lifetime.Scope.RunAsync(stop => WatchAsync(stop).FirstAsync(stop).AsTask(), cancel).ConfigureAwait(false);
        return names.Ready.Select(map => map.Name[(_family.Length + 1)..]).ToArray();
    }

    /// <summary>Waits until all maps in the latest list from the server have arrived.</summary>
    public Task WhenLoadedAsync(CancellationToken cancel = default) =>
        _app.Lifetime.Scope.RunAsync(stop => WatchAsync(stop).FirstAsync(names => names.Loading == 0, stop).AsTask(), cancel);

    private async IAsyncEnumerable<KeptNames> WatchAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        var peer = await _app.ServerCollections.OpenForFamilyAsync(cancel).ConfigureAwait(false);
        await foreach (var names in peer.Login.Kept.WatchAsync(_family, cancel).ConfigureAwait(false)) yield return names;
    }
}
