using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.Versioning;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;

namespace Hhs.Peer.App;

/// <summary>Reports an app's sync states and rejected writes. It leaves out the items while another user than the store's owner is logged in.</summary>
[UnsupportedOSPlatform("browser")]
internal sealed class AppSyncStates(HhsPeer app)
{
    /// <inheritdoc cref="HhsPeer.SyncStatesAsync"/>
    public async IAsyncEnumerable<SyncState> OfCollectionAsync(string name, [EnumeratorCancellation] CancellationToken cancel)
    {
        var running = await app.Lifetime.OpenAsync(cancel);
        var id = await app.ServerCollections.OpenAsync(name, expectedKind: null, cancel).ConfigureAwait(false);
        await foreach (var state in running.Peer.Login.StatesAsync(id, cancel).ConfigureAwait(false))
            yield return running.Guard!.Refusal is null ? state : state with { Refused = [], RejectedWrites = [] };
    }

    /// <inheritdoc cref="HhsPeer.StoreSyncStatesAsync"/>
    public async IAsyncEnumerable<StoreSyncState> OfStoreAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        app.ServerCollections.RequireServer();
        var running = await app.Lifetime.OpenAsync(cancel);
        await running.WaitForLoginAsync(cancel).ConfigureAwait(false);
        await foreach (var state in running.Peer.Login.StoreStates.StatesAsync(cancel).ConfigureAwait(false))
            yield return running.Guard!.Refusal is null ? state : state with { Rejected = new Dictionary<string, IReadOnlyList<RejectedWrite>>() };
    }

    /// <inheritdoc cref="HhsPeer.UnsavedKeysAsync"/>
    public async IAsyncEnumerable<IReadOnlySet<string>> UnsavedKeysAsync(string name, MapTable? table, [EnumeratorCancellation] CancellationToken cancel)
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

    /// <inheritdoc cref="HhsPeer.RejectedAsync"/>
    public async Task<IReadOnlyList<RejectedWrite<T>>> RejectedAsync<T>(string name, JsonTypeInfo<T> type, CancellationToken cancel) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(type);
        var writes = await RejectedAsync(name, cancel).ConfigureAwait(false);
        var serializer = ItemSerializer<T>.ForWeb(type);
        return writes.Select(write => write.Read(serializer)).ToArray();
    }

    /// <summary>Returns the rejected writes of a collection in their stored form.</summary>
    public async Task<IReadOnlyList<RejectedWrite>> RejectedAsync(string name, CancellationToken cancel)
    {
        var peer = await app.Lifetime.OpenForUserAsync(cancel);
        var id = await app.ServerCollections.OpenAsync(name, expectedKind: null, cancel).ConfigureAwait(false);
        return await peer.Loop.GetAsync(() => peer.Login.ListRejected(id)).ConfigureAwait(false);
    }

    /// <inheritdoc cref="HhsPeer.DismissRejectedAsync"/>
    public async Task DismissRejectedAsync(string name, CancellationToken cancel)
    {
        var peer = await app.Lifetime.OpenForUserAsync(cancel);
        var id = await app.ServerCollections.OpenAsync(name, expectedKind: null, cancel).ConfigureAwait(false);
        await peer.Loop.InvokeAsync(() => peer.Login.Dismiss(id)).ConfigureAwait(false);
    }
}
