using System.Collections.Concurrent;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Performs one call of <see cref="HhsPeer.SyncAsync"/>: it reconnects, then waits until the other peers need nothing more from this device.</summary>
/// <param name="app">The app's <c>HhsPeer</c>, which knows the collections that the server hosts.</param>
/// <param name="peer">The internal peer that does the work for <paramref name="app"/>.</param>
/// <param name="server">The client for the app's server; null if the app has no server.</param>
internal sealed class OnDemandSync(HhsPeer app, LoopPeer peer, AppServerClient? server)
{
    private readonly ConcurrentDictionary<ContentHash, bool> _unsynced = [];
    private readonly Dictionary<ContentHash, RemovedDeviceWait> _removals = [];   // Only the event loop uses it.

    /// <summary>Returns true when everything is in sync, or false at once if there is no server or peer to sync with.</summary>
    /// <remarks>It reconnects first, because after a sleep a dead connection still looks alive and in sync.</remarks>
    public async Task<bool> RunAsync(CancellationToken cancel)
    {
        (IReadOnlyList<string> serverNames, bool hasOtherPeers) = ([], false);
        await peer.Loop.InvokeAsync(() =>
        {
            peer.SetOnline(false);
            peer.SetOnline(true);
            hasOtherPeers = app.Via.Count > 0 || peer.Peers.Count > (Login is { IsDialling: true } ? 1 : 0);
            if (Login is not null) serverNames = [.. Login.OpenedNames.Union(app.ServerCollections.Pending)];
        }).ConfigureAwait(false);
        if (!hasOtherPeers && server is null) return false;
        // If the server is not being dialled yet, ask for its key again. Dialling needs that key, and the earlier HTTP request for it may have failed.
        if (Login is { IsDialling: false }) _ = server!.CheckLoginAsync(peer, CancellationToken.None);
        await peer.PrivateIndex.UpdateAsync().ConfigureAwait(false);
        var withPeers = hasOtherPeers ? SyncAllWithPeersAsync(cancel) : Task.CompletedTask;
        await Task.WhenAll([.. serverNames.Select(name => SyncWithServerAsync(name, cancel)), withPeers]).ConfigureAwait(false);
        // If there are no objects, the waits above succeed without a connection. So wait for a connection explicitly.
        while (app.Via.Count == 0 && !peer.Peers.Any(state => state.IsConnected)) await Task.Delay(RetryInterval / 10, cancel).ConfigureAwait(false);
        if (server is not null) await WaitForKeptAsync(isOptional: hasOtherPeers && serverNames.Count == 0, cancel).ConfigureAwait(false);
        return true;
    }

    /// <summary>Logs the reason for a timeout if a peer or the server is connected, because no connection shows an error then.</summary>
    public void LogTimeout() => peer.Loop.Post(() =>
    {
        if (Login?.DescribeObstacle() is { } reason) peer.Replicas.Log($"SyncAsync has timed out: {reason}");
        else if (!_unsynced.IsEmpty && peer.Peers.Any(state => state.IsConnected))
        {
            string troubles = string.Concat(peer.Peers.Where(state => state is { IsConnected: true, Trouble: not null }).Select(state => $"; {state.Trouble}"));
            peer.Replicas.Log($"SyncAsync has timed out: it waits until a peer has all changes and attachments of {NamesOf(_unsynced.Keys)}{troubles}");
        }
    });

    private ILoginClient? Login => server is null ? null : peer.LoginClient;

    private string NamesOf(IEnumerable<ContentHash> ids)
    {
        var names = new LocalNames(peer.Journal).All.ToLookup(named => named.Id, named => $"'{named.Name}'");
        return string.Join(", ", ids.Take(NamesShownMax).Select(Describe).Order(StringComparer.Ordinal));

        string Describe(ContentHash id) => id == peer.PrivateIndex.Home.Id ? "the list of your private objects" : names[id].FirstOrDefault($"object {id}");
    }

    private async Task SyncAllWithPeersAsync(CancellationToken cancel)
    {
        var own = await peer.Loop.GetAsync(OwnObjects).ConfigureAwait(false);
        await SyncAsync(own).ConfigureAwait(false);
        var needed = await peer.Loop.GetAsync(() => NeededBy(own)).ConfigureAwait(false);
        await SyncAsync(needed).ConfigureAwait(false);
        if (peer.PrivateIndex.Home.Id is null) return;
        // The received entries can ask something of this device, such as a key. The background work would wait some seconds before it answers.
        foreach (var id in own) await peer.Device.Entrance.FinishAsync(new(peer, id), cancel).ConfigureAwait(false);
        await peer.PrivateIndex.UpdateAsync().ConfigureAwait(false);
        for (int pass = 0; pass < MaintenancePassesMax; pass++)
        {
            if (await peer.KeyUpkeep.MaintainAsync(isAfterSync: true, cancel).ConfigureAwait(false)) break;
        }
        await SyncAsync([.. own.Concat(needed).Where(id => PrivateObjects.HasMembers(peer.Journal, id))]).ConfigureAwait(false);

        Task SyncAsync(IReadOnlyList<ContentHash> ids) => Task.WhenAll(ids.Select(async id =>
        {
            _unsynced[id] = true;
            await SyncWithPeersAsync(id, cancel).ConfigureAwait(false);
            _unsynced.TryRemove(id, out _);
        }));
    }

    private List<ContentHash> OwnObjects()
    {
        var named = new LocalNames(peer.Journal).All.Where(named => Login?.HasName(named.Name) != true).Select(named => named.Id)
            .Except(UnsharedObjects.In(peer.Journal));
        return [.. peer.PrivateIndex.Home.Id is { } index ? named.Append(index).Distinct() : named.Distinct()];
    }

    // Returns the objects without a name that the peers sync: those that the app has joined or followed, and the permissions of other objects.
    // A server judges its own collections and their permissions, so with one, only joined objects and dependencies count.
    private List<ContentHash> NeededBy(List<ContentHash> own)
    {
        var named = new LocalNames(peer.Journal).All.Select(named => named.Id).Concat(own);
        var inviters = new StoredInviters(peer.Journal);
        var all = peer.Objects.Select(stored => stored.ObjectId).Except(UnlistedObjects.In(peer.Journal));
        var unnamed = server is null ? all : ObjectNeeds.WithDependencies(own.Concat(all.Where(id => inviters.Of(id) is not null)), peer.Journal);
        return [.. unnamed.Except(named).Where(id => peer.Replicas.ProgressOf(id) is { } progress && progress.Peers + progress.Unheard > 0)];
    }

    // An app that has nothing from its server may be in sync with its relays while the server is away.
    private Task<string> WaitForKeptAsync(bool isOptional, CancellationToken cancel) => peer.Login.States.Signals.WaitUntilAsync(StateSignals.Store, () =>
        peer.Login.Kept is { IsCurrent: true, LoadingCount: 0 } || (isOptional && peer.Login.WhyUnreachable is not null) ? "" : null, cancel);

    private async Task SyncWithServerAsync(string name, CancellationToken cancel)
    {
        for (; ; await Task.Delay(RetryInterval, cancel).ConfigureAwait(false))
        {
            try
            {
                if (await NeedsOpeningAsync(name).ConfigureAwait(false))
                    await app.ServerCollections.OpenAsync(name, expectedKind: null, cancel).ConfigureAwait(false);
                await WaitForGoalAsync(name, cancel).ConfigureAwait(false);
                return;
            }
            catch (HhsException refused) when (refused.Why.Code == RejectCode.Declined)
            {
                // Give up if the user has no access to the collection. Any other refusal is retried, because it may be a temporary network failure.
                if (refused.Message.EndsWith(LoginClient.NoAccess, StringComparison.Ordinal)) return;
            }
        }
    }

    // A name that the server has stopped keeping may be closed during the sync, and must not be opened again.
    private Task<bool> NeedsOpeningAsync(string name) => peer.Loop.GetAsync(() =>
        app.ServerCollections.Pending.Contains(name) || (peer.Login.Find(name) is { } open && !peer.Login.States.IsDownloaded(open)));

    private async Task WaitForGoalAsync(string name, CancellationToken cancel)
    {
        var goal = await peer.Loop.GetAsync(() => peer.Login.Find(name) is { } open ? peer.Login.CreateGoal(open) : null).ConfigureAwait(false);
        if (goal is null) return;
        while (await peer.Loop.GetAsync(goal.WhyNotSynced).ConfigureAwait(false) is not null)
            await Task.Delay(RetryInterval / 20, cancel).ConfigureAwait(false);
    }

    private async Task SyncWithPeersAsync(ContentHash id, CancellationToken cancel)
    {
        try
        {
            if (await IsRefusedGroupAsync(id, cancel).ConfigureAwait(false)) return;
            if (!await WaitForEntriesAsync().ConfigureAwait(false)) return;
            while (await UnsentFilesAsync(id, cancel).ConfigureAwait(false) is { Length: > 0 } files)
            {
                if (await peer.Loop.GetAsync(() => GivesUpUpload(id, files)).ConfigureAwait(false)) break;
                await Task.Delay(RetryInterval, cancel).ConfigureAwait(false);
            }
            // The search for attachments reads the object, and so can find damaged entries, which the peers must send again.
            if (peer.Journal.QuarantinedOf(id) > 0) await WaitForEntriesAsync().ConfigureAwait(false);
        }
        catch (HhsException) when (!IsStillNamed())
        {
            // The object was deleted during the sync.
        }

        // Returns false if the object has been deleted.
        async Task<bool> WaitForEntriesAsync()
        {
            var goal = new PeerSyncGoal(peer.Replicas, id);
            if (await WaitWithoutLoadingAsync(id, goal, cancel).ConfigureAwait(false)) return true;
            // Check that the object still exists, and request it, in one work item of the event loop.
            // Otherwise another thread could delete the object in between, and the request would download the deleted object again.
            if (!await peer.RunAndCommitAsync(FollowIfStillNamedAsync).ConfigureAwait(false)) return false;
            var wait = new SyncWait(SyncGoal.Both) { ShouldStopAsync = _ => peer.Loop.GetAsync(() => MayStop(id, goal)) };
            await wait.WaitAsync(new(peer, id), cancel).ConfigureAwait(false);
            return true;
        }

        bool IsStillNamed() => new LocalNames(peer.Journal).All.Any(named => named.Id == id) || id == peer.PrivateIndex.Home.Id;

        async Task<bool> FollowIfStillNamedAsync()
        {
            if (!peer.Replicas.Has(id) && !IsStillNamed()) return false;
            await peer.WhenHereAsync(id, cancel).ConfigureAwait(false);
            return true;
        }
    }

    // No other member takes the file of a group's rolled-back write. It stays here for the review.
    private async Task<ContentHash[]> UnsentFilesAsync(ContentHash id, CancellationToken cancel)
    {
        ContentHash[] files = [.. (await peer.Attachments.LocalOnlyAsync(id, cancel).ConfigureAwait(false)).Select(file => file.Id)];
        if (files.Length == 0 || !StoredGroups.IsGroup(peer.Journal, id)) return files;
        var query = new GroupAttachmentMessages.FindRolledBack(files);
        return [.. files.Except(await new ObjectHandle(peer, id).AskAsync<ContentHash[]>(query, null, cancel).ConfigureAwait(false))];
    }

    // Peers send a group only to its members, so one whose invitation was refused never gets in sync.
    private async Task<bool> IsRefusedGroupAsync(ContentHash id, CancellationToken cancel) =>
        peer.Journal.TryGetSetting(StoreKeys.LinkRefused + id, out _)
        && StoredGroups.IsGroup(peer.Journal, id)
        && !await GroupWait.HasItemsAsync(new(peer, id), cancel).ConfigureAwait(false);

    // Waits until a stored object that the app does not use is in sync. Returns false for any other object.
    // The goal must be met twice in a row, because another peer may be about to join.
    private async Task<bool> WaitWithoutLoadingAsync(ContentHash id, PeerSyncGoal goal, CancellationToken cancel)
    {
        for (bool wasSynced = false; ; await Task.Delay(RetryInterval / 10, cancel).ConfigureAwait(false))
        {
            var progress = await peer.Loop.GetAsync(() => peer.Replicas.Loading.IsPinned(id) ? null : peer.Replicas.ProgressOf(id)).ConfigureAwait(false);
            if (progress is null) return false;
            bool isSynced = progress is { IsSynced: true, Untaken: 0 };
            if (isSynced && wasSynced) return true;
            if (await peer.Loop.GetAsync(() => MayStop(id, goal)).ConfigureAwait(false)) return true;
            wasSynced = isSynced;
        }
    }

    private bool MayStop(ContentHash id, PeerSyncGoal goal) => goal.IsMet() || (peer.Replicas.ProgressOf(id) is { Untaken: > 0 } && GivesUpUpload(id, []));

    private bool GivesUpUpload(ContentHash id, IReadOnlyList<ContentHash> files)
    {
        if (!_removals.TryGetValue(id, out var removal)) _removals[id] = removal = new(peer.Replicas, id, WarnOfRemoval);
        return removal.IsOver(files);

        void WarnOfRemoval() => peer.Replicas.Log(
            $"this device was removed from {NamesOf([id])}, or may no longer write there. "
            + "No peer has taken all of its later changes and files. Export them if you need them");
    }

    private const int NamesShownMax = 5;
    // One pass can make a second necessary. A third would only follow the writes of other members.
    private const int MaintenancePassesMax = 2;
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
}
