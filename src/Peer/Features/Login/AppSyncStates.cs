using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Reports an app's sync states and rejected writes. It leaves out the items while another user than the store's owner is logged in.</summary>
internal sealed class AppSyncStates(HhsPeer app)
{
    /// <inheritdoc cref="HhsPeer.SyncStatesAsync"/>
    public IAsyncEnumerable<SyncState> OfCollectionAsync(string name, CancellationToken cancel) =>
        app.Lifetime.WatchAsync(stop => app.Server is null ? ReadWithPeersAsync(name, stop) : ReadCollectionAsync(name, stop), cancel);

    /// <inheritdoc cref="HhsPeer.StoreSyncStatesAsync"/>
    public IAsyncEnumerable<StoreSyncState> OfStoreAsync(CancellationToken cancel) =>
        app.Lifetime.WatchAsync(stop => app.Server is null ? ReadStoreWithPeersAsync(stop) : ReadStoreAsync(stop), cancel);

    /// <inheritdoc cref="HhsPeer.UnsavedKeysAsync"/>
    public IAsyncEnumerable<IReadOnlySet<string>> UnsavedKeysAsync(string name, MapTable? table, CancellationToken cancel) =>
        app.Lifetime.WatchAsync(stop => ReadKeysAsync(name, table, stop), cancel);

    /// <inheritdoc cref="HhsPeer.RejectedAsync"/>
    public async Task<IReadOnlyList<RejectedWrite<T>>> RejectedAsync<T>(string name, JsonTypeInfo<T> type, CancellationToken cancel) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(type);
        var writes = await RejectedAsync(name, cancel).ConfigureAwait(false);
        var serializer = ItemSerializer<T>.ForWeb(type);
        return writes.Select(write => write.Read(serializer)).ToArray();
    }

    /// <summary>Returns the rejected writes of a collection in their stored form.</summary>
    public Task<IReadOnlyList<RejectedWrite>> RejectedAsync(string name, CancellationToken cancel) => app.Lifetime.Scope.RunAsync(async stop =>
    {
        var peer = await app.Lifetime.OpenForUserAsync(stop);
        var id = await app.ServerCollections.OpenAsync(name, expectedKind: null, stop).ConfigureAwait(false);
        return await peer.Loop.GetAsync(() => peer.Login.ListRejected(id)).ConfigureAwait(false);
    }, cancel);

    /// <inheritdoc cref="HhsPeer.DismissRejectedAsync"/>
    public Task DismissRejectedAsync(string name, CancellationToken cancel) => app.Lifetime.Scope.RunAsync(async stop =>
    {
        var peer = await app.Lifetime.OpenForUserAsync(stop);
        var id = await app.ServerCollections.OpenAsync(name, expectedKind: null, stop).ConfigureAwait(false);
        await peer.Loop.InvokeAsync(() => peer.Login.Dismiss(id)).ConfigureAwait(false);
    }, cancel);

    private async IAsyncEnumerable<SyncState> ReadWithPeersAsync(string name, [EnumeratorCancellation] CancellationToken cancel)
    {
        var peer = (await app.Lifetime.OpenAsync(cancel)).Peer;
        if (!new LocalNames(peer.Journal).TryFind(name, out var id))
            throw HhsException.Invalid($"this peer has no Server, and no object '{name}': create or join it first");
        await foreach (var state in new RelaySyncStates(peer).OfObjectAsync(id, cancel).ConfigureAwait(false)) yield return state;
    }

    private async IAsyncEnumerable<StoreSyncState> ReadStoreWithPeersAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        var peer = (await app.Lifetime.OpenAsync(cancel)).Peer;
        await foreach (var state in new RelaySyncStates(peer).OfStoreAsync(cancel).ConfigureAwait(false)) yield return state;
    }

    private async IAsyncEnumerable<SyncState> ReadCollectionAsync(string name, [EnumeratorCancellation] CancellationToken cancel)
    {
        var running = await app.Lifetime.OpenAsync(cancel);
        var id = await app.ServerCollections.OpenAsync(name, expectedKind: null, cancel).ConfigureAwait(false);
        await foreach (var state in running.Peer.Login.StatesAsync(id, cancel).ConfigureAwait(false))
            yield return running.Guard!.Refusal is null ? state : state with { Refused = [], RejectedWrites = [] };
    }

    private async IAsyncEnumerable<StoreSyncState> ReadStoreAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        var running = await app.Lifetime.OpenAsync(cancel);
        await running.WaitForLoginAsync(cancel).ConfigureAwait(false);
        await foreach (var state in running.Peer.Login.StoreStates.StatesAsync(cancel).ConfigureAwait(false))
            yield return running.Guard!.Refusal is null ? state : state with { Rejected = new Dictionary<string, IReadOnlyList<RejectedWrite>>() };
    }

    private async IAsyncEnumerable<IReadOnlySet<string>> ReadKeysAsync(string name, MapTable? table, [EnumeratorCancellation] CancellationToken cancel)
    {
        var running = await app.Lifetime.OpenAsync(cancel);
        var id = await app.ServerCollections.OpenAsync(name, "map", cancel).ConfigureAwait(false);
        // Successive sets share their nodes, so a change does not copy a long backlog.
        var keys = ImmutableHashSet<string>.Empty;
        await foreach (var (added, removed) in running.Peer.Login.States.UnsavedKeysAsync(id, table, cancel).ConfigureAwait(false))
        {
            running.Guard!.ThrowIfRefused();
            yield return keys = keys.Except(removed).Union(added);
        }
    }
}
