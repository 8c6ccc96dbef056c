using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Peer;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Computes the <see cref="SyncState"/> of each collection of the server, and reports its changes.</summary>
/// <remarks>
/// A state is refreshed on the event loop after its object has changed or has received a message.
/// Refreshes are delayed while writes are unsaved, so that a long upload causes few of them.
/// </remarks>
internal sealed class SyncStateTracker(
    CollectionTable collections, ServerLink link, OpenObjects objects, Device device, Replayers replayers, CopyLifecycle copies, CopyEraser eraser,
    StoredSchemas schemas) : ISyncStates
{
    private readonly HashSet<ServerCollection> _refreshPending = [], _recheckPending = [], _savePending = [], _grantPending = [];
    // The last state of each collection that had nothing to report, with the inputs on which such a state depends.
    private readonly Dictionary<ServerCollection, ((DagVersion Heads, Position Saved, Access Access) Inputs, CopyState State)> _cleanStates = [];

    public StateSignals Signals { get; } = new(objects.Loop);

    public LostWriteLister LostWrites { get; } = new(link, objects);

    /// <summary>Raised when the state of a collection may have changed, or the collection was removed.</summary>
    public event Action<ServerCollection>? Changed;

    /// <summary>Raised when a refresh finds that a loaded collection has no unsaved writes.</summary>
    public event Action<ServerCollection>? FoundSaved;

    /// <summary>The status of all collections, with its reason, while the device cannot sync. Null while it is connected.</summary>
    /// <remarks>A revoked login is reported as expired regardless of the connection, so also while the device reconnects.</remarks>
    public (SyncStatus Status, string? Trouble)? ConnectionStatus => link switch
    {
        { IsRevoked: true } => (SyncStatus.Expired, ServerLink.Revoked),
        { AddressRefusal: { } why } => (SyncStatus.OtherServer, why),
        { IsConnected: false } => (link.Failure?.Status ?? SyncStatus.Offline, link.Failure?.Why),
        _ => null,
    };

    /// <summary>Returns the current sync state of a collection, and then each new state. The stream ends when the collection is closed.</summary>
    /// <exception cref="HhsException">The object does not belong to the server.</exception>
    public async IAsyncEnumerable<SyncState> StatesAsync(ContentHash id, [EnumeratorCancellation] CancellationToken cancel)
    {
        ServerCollection collection = null!;
        await Loop.InvokeAsync(() => Refresh(collection = GetCollection(id))).ConfigureAwait(false);
        var states = Signals.WatchAsync(collection.Name, () => IsOpen(collection) ? CurrentStateOf(collection) : Closed, cancel);
        await foreach (var state in states.ConfigureAwait(false))
        {
            if (ReferenceEquals(state, Closed)) yield break;
            yield return state;
        }
    }

    /// <summary>Returns true for a collection of the server.</summary>
    public bool Has(ContentHash id) => collections.ById.ContainsKey(objects.Redirects.Resolve(id));

    /// <summary>Returns the keys of a map's unsaved items, and then each change of them. The stream ends when the map is closed.</summary>
    /// <exception cref="HhsException">The object does not belong to the server.</exception>
    public async IAsyncEnumerable<UnsavedKeysChange> UnsavedKeysAsync(ContentHash id, MapTable? table, [EnumeratorCancellation] CancellationToken cancel)
    {
        ServerCollection collection = null!;
        await Loop.InvokeAsync(() => Refresh(collection = GetCollection(id))).ConfigureAwait(false);
        var keys = new UnsavedKeys(table);
        while (true)
        {
            var change = await Signals.WaitUntilAsync(collection.Name, () => Update(keys, collection), cancel).ConfigureAwait(false);
            if (ReferenceEquals(change, KeysOfClosed)) yield break;
            yield return change;
        }
    }

    /// <summary>Stops reporting the writes of a collection that have been rejected so far.</summary>
    public void Dismiss(ContentHash id)
    {
        var (collection, log) = (GetCollection(id), objects.GetOrOpen(objects.Redirects.Resolve(id)).Local!.Replica.Log);
        if (eraser.Dismiss(collection) is { } error) throw new HhsException(error);
        // Later writes may still be unsaved, and must be reported if they are rejected too.
        if (ComputeState(collection) is not null) collection.DismissUpTo(collection.Tally.EndOfRejected(objects.GetOrOpen(collection.Id!.Value).Object!));
        collection.Voided.Dismiss(log.Frontier);
        collection.Save();
        Refresh(collection);
    }

    /// <summary>Returns the rejected writes of a collection that are not dismissed.</summary>
    public IReadOnlyList<RejectedWrite> ListRejected(ContentHash id)
    {
        var collection = GetCollection(id);
        if (collection.IsUnloadedAndClean) return [];
        return ComputeState(collection) is null ? collection.Refused.All : collection.Tally.ListRejected(objects.GetOrOpen(collection.Id!.Value).Object!);
    }

    /// <summary>Records the collection's current version as a checkpoint. Does nothing if the permissions cannot be read yet.</summary>
    /// <remarks>
    /// Call it for each new connection. A server that was restored from a backup can invalidate writes that this device has already shown.
    /// Comparing later versions with the checkpoint reveals those writes.
    /// </remarks>
    public void AddCheckpoint(ServerCollection collection)
    {
        if (!IsDownloaded(collection)) return;
        if (collection.IsUnloadedAndClean)
        {
            // No write is voided, so the earlier checkpoints are not needed.
            collection.Voided.Dismiss(objects.Unloaded.Find(collection.Id!.Value)!.Heads);
            return;
        }
        if (objects.Find(collection.Id!.Value) is not FullCopyDriver { IsStored: true, Object: GuardedObject { Authority: { } authority } }) return;
        if (authority.CheckReadable(authority.Scope.Log.FrontierVersion) is null) collection.Voided.AddCheckpoint(authority);
    }

    /// <summary>
    /// Returns whether the first download of a collection is complete.
    /// The collection's name is stored locally only after the entries and the user's permission have arrived. So this method just looks up the name.
    /// </summary>
    public bool IsDownloaded(ServerCollection collection) =>
        Journal.TryGetSetting(StoreKeys.Name + collection.Name, out var named) && ContentHash.TryParse(named.Span, out var id) && id == collection.Id;

    /// <summary>
    /// Returns whether the server has reported a collection's latest entries on the current connection.
    /// The server must also have answered the request to open the collection.
    /// </summary>
    /// <remarks>For a user without access, the answer alone is enough, because the server reports no entries to that user.</remarks>
    public bool HasServerAnnounced(ServerCollection collection) =>
        collection.Answer.IsReceived
        && (collection.Access == Access.None || collection.Published.IsReplayed || HasServerHeads(collection.Id!.Value));

    /// <summary>Computes the state of a collection, without the connection status and the attachments; null while it cannot be read.</summary>
    public CopyState? ComputeState(ServerCollection collection)
    {
        var state = ComputeOwnState(collection);
        return LostWrites.MayServerLackWrites(collection, HasServerAnnounced) ? state?.WithDoubt() : state;
    }

    /// <summary>Returns the progress of a collection's download, or null if it has not begun.</summary>
    public SyncProgress? ProgressOf(ServerCollection collection) => objects.ProgressOf(collection.Id!.Value);

    /// <summary>Schedules a refresh of the state of an object. Objects that do not belong to the server are ignored.</summary>
    public void ScheduleRefresh(ContentHash id)
    {
        if (!collections.ById.TryGetValue(id, out var collection)) return;
        if (replayers.Of(collection).Windows is not null) Loop.Post(() => ContinueReplay(collection));
        // The sync forgets the server's heads when the connection closes, which may be before the refresh.
        bool isLastSaved = objects.FindOpen(id) is FullCopyDriver replica
            && UpdateSaved(collection, replica)
            && collection.Saved.Equals(replica.Local.Durable.Frontier);
        // The delay is for a long upload. Once the server has the last write, the app should hear of it at once.
        bool hasFinishedUpload = isLastSaved && collection.Published.Latest is { IsAllSaved: false };
        if (!_refreshPending.Add(collection) && !hasFinishedUpload) return;
        // Refresh at once if there is no state yet, because a caller may be waiting to open the collection.
        // Also refresh at once if the state says that everything is saved, because a new write may have made that untrue.
        // A replay after a change of keys must not wait either, because the user's writes are invisible until then.
        bool isUrgent = hasFinishedUpload || collection.Published.Latest is null or { IsAllSaved: true } || collection.Keys.ReplacedCount > 0;
        if (isUrgent) Loop.Post(() => ReplayAndRefresh(collection));
        else Loop.Schedule(DelayFor(collection.Published.Latest!), () => ReplayAndRefresh(collection));
    }

    /// <summary>Like <see cref="ReplayAndRefresh"/>, but skips the refresh while a <see cref="WindowedReplay"/> goes on, which changes no state.</summary>
    public void ContinueReplay(ServerCollection collection)
    {
        if (!replayers.Of(collection).TryContinueWindows()) ReplayAndRefresh(collection);
    }

    /// <summary>Finishes a collection's <see cref="WindowedReplay"/> now, if it has one. Call it at the start of a work item.</summary>
    public void FinishReplay(ServerCollection collection)
    {
        if (replayers.Of(collection).Windows is not { } windows) return;
        windows.End();
        ReplayAndRefresh(collection);
    }

    /// <summary>Runs a collection's replay if one is due, and refreshes its state. Call it from a work item of its own.</summary>
    public void ReplayAndRefresh(ServerCollection collection)
    {
        _refreshPending.Remove(collection);
        if (!IsOpen(collection)) return;
        replayers.Of(collection).RunIfDue();
        Refresh(collection);
    }

    /// <summary>Returns whether a collection may refer to attachments that this device still has to upload.</summary>
    /// <remarks>
    /// This can be true even after the device has lost write access, because an item may have been saved before its attachment finished uploading.
    /// </remarks>
    public bool HasFiles(ServerCollection collection) =>
        collection.MissingFiles.Count > 0 || (collection.MayHaveWritten && ReferenceMarkers.Has(Journal, collection.Id!.Value));

    /// <summary>Counts the attachments of a collection that the server has not confirmed.</summary>
    /// <remarks>
    /// The server is asked only after it has reported the user's access on this connection.
    /// It refuses a user without access, and that refusal would replace its earlier confirmation. Such a user gets a list of the missing files.
    /// </remarks>
    public Task<int> CountUnsavedFilesAsync(ServerCollection collection)
    {
        if (collection is { Access: Access.None, MissingFiles.Ids: { } missing }) return Task.FromResult(missing.Count);
        return device.Attachments.CountUnconfirmedAsync(collection.Id!.Value, link.Server, collection.SavedFiles,
            collection.Tally.RejectedFiles, canAsk: collection.Access != Access.None, askNow: collection.Answer.IsReceived);
    }

    /// <summary>Stores the server's recent confirmations, which otherwise wait for a second.</summary>
    /// <remarks>If a confirmation is lost and the collection is deleted, the saved write counts as rejected, and its values stay on the device.</remarks>
    public void SaveChanged()
    {
        var changed = _savePending.Where(IsOpen).ToList();
        _savePending.Clear();
        objects.InOneCommit(() => changed.ForEach(collection => collection.Save()));
    }

    /// <summary>Schedules a refresh of all states, and wakes all waiting callers.</summary>
    public void RefreshAll()
    {
        foreach (var id in collections.ById.Keys) ScheduleRefresh(id);
        Loop.Post(Signals.SignalAll);
    }

    /// <summary>Schedules a refresh after the server has answered for one collection.</summary>
    public void OnAnswered(ServerCollection collection)
    {
        if (collection.Id is { } id) ScheduleRefresh(id);
        bool isAwaitingEntries = collection is { Id: not null, Answer.Error: null, Access: not Access.None };
        if (!isAwaitingEntries && !IsDownloaded(collection)) Signal(collection);
    }

    /// <summary>Wakes the callers that wait for a collection which is no longer open.</summary>
    public void OnRemoved(ServerCollection collection)
    {
        FileCounts.Remove(collection);
        _cleanStates.Remove(collection);
        Signal(collection);
    }

    /// <summary>Drops the cached state of a collection, because it refers to the log in memory.</summary>
    public void OnUnloading(ServerCollection collection) => _cleanStates.Remove(collection);

    /// <summary>Returns whether the published state of a collection is about to be replaced.</summary>
    public bool IsRefreshing(ServerCollection collection) => _refreshPending.Contains(collection) || FileCounts.IsRunning(collection);

    /// <summary>Makes sure that a collection's published state does not hide an unsaved write, even if its refresh has not run yet.</summary>
    public void EnsureState(ServerCollection collection)
    {
        bool mayHideWrites = collection.Published.Latest is not { } latest || (latest.IsAllSaved && _refreshPending.Contains(collection));
        if (mayHideWrites && ComputeState(collection) is { IsAllSaved: false } state) collection.Published.ShowUnsaved(state);
    }

    /// <summary>Returns the published state of a collection with the status of the connection; null before the first refresh.</summary>
    public SyncState? CurrentStateOf(ServerCollection collection)
    {
        if (collection.State is not { } state) return null;
        var obstacle = WhyNotOnline(collection);
        string? trouble = obstacle is { IsTrouble: true } ? obstacle.Text : collection.Stall;
        if (obstacle is null && trouble is null) return state with { Status = SyncStatus.Online };
        return state with { Status = ConnectionStatus?.Status ?? SyncStatus.Offline, Trouble = trouble };
    }

    /// <summary>Returns the reason why a collection is not online, or null. This is the first part of <see cref="CollectionSyncGoal.WhyNotSynced"/>.</summary>
    public SyncObstacle? WhyNotOnline(ServerCollection collection)
    {
        if (ConnectionStatus is var (_, trouble)) return trouble is null ? SyncObstacle.Connection : SyncObstacle.Trouble(trouble);
        if (replayers.Of(collection).Error is { } error) return SyncObstacle.Trouble(error);
        if (collection.MayBeOnlyCopy) return SyncObstacle.Trouble(collection.Answer.Error ?? ServerCollection.OnlyCopy);
        if (FindMissingStep(collection) is not { } missing) return null;
        return collection.Answer.Error is { } reason ? SyncObstacle.Trouble(reason) : missing;
    }

    /// <summary>Returns false for a closed collection. Timers outlive it, and must not store it again.</summary>
    public bool IsOpen(ServerCollection collection) => collections.IsOpen(collection);

    private EventLoop Loop => objects.Loop;

    private FileCounts FileCounts => field ??= new(this, link, objects, Signal);

    private IJournal Journal => objects.Journal;

    // A refresh counts all unsaved writes, so a large backlog is refreshed less often.
    private static TimeSpan DelayFor(CopyState latest) => RefreshDelay * Math.Clamp(latest.CountedUnsaved / WritesPerDelay, 1, DelayFactorMax);

    private ServerCollection GetCollection(ContentHash id) =>
        collections.ById.GetValueOrDefault(objects.Redirects.Resolve(id))
        ?? throw new HhsException(new(RejectCode.InvalidOperation, "only a collection of the server has a sync state"));

    private CopyState? ComputeOwnState(ServerCollection collection)
    {
        if (collection.IsUnloadedAndClean) return new(collection.Access, CountedUnsaved: 0);
        if (objects.Find(collection.Id!.Value) is not FullCopyDriver replica) return null;
        UpdateSaved(collection, replica);
        var inputs = (replica.Local.Replica.Log.FrontierVersion, collection.Saved, collection.Access);
        bool hasOneKey = collection.Keys.Ids.Count == 1;
        if (hasOneKey && _cleanStates.TryGetValue(collection, out var known) && known.Inputs.Equals(inputs)) return known.State;
        bool hasSharedEntries = schemas.AllowsSharedEntries(collection.Name);
        var state = ServerCollection.ReadableObjectOf(replica) is { } target ? collection.Tally.ComputeState(target, hasSharedEntries) : null;
        // The number of entries that the server has lost is unknown, but the state must not say that everything is saved.
        if (collection.MayBeOnlyCopy) return state?.WithDoubt();
        if (state is { IsAllSaved: true, HasRejected: false }) _cleanStates[collection] = (inputs, state);
        return state;
    }

    // Returns null if nothing has changed, or while the map cannot be read.
    private UnsavedKeysChange? Update(UnsavedKeys keys, ServerCollection collection)
    {
        if (!IsOpen(collection)) return KeysOfClosed;
        if (collection.IsGone || collection.IsUnloadedAndClean) return keys.Update(null, []);
        if (objects.Find(collection.Id!.Value) is not { } driver || ServerCollection.ReadableObjectOf(driver) is not ReplicatedRecord map) return null;
        return keys.Update(map, collection.Tally.FindUnsaved(map).Entries);
    }

    // Returns true if the server's heads are known. For an unloaded object, they must be the stored ones.
    // Other heads may mean that the server has lost writes, which only the loaded log can show.
    private bool HasServerHeads(ContentHash id) =>
        objects.Unloaded.Find(id)?.IsConfirmedBy(link.Server)
        ?? (objects.Find(id) as FullCopyDriver)?.Sync?.AnnouncedBy(link.Server) is not null;

    // Returns true if the saved version has changed.
    private bool UpdateSaved(ServerCollection collection, FullCopyDriver replica)
    {
        if (collection.Answer.HasFinalReport) return false;   // The last announcement is older than the report.
        var before = collection.Saved;
        if (replica.Sync?.AnnouncedBy(link.Server) is not { } announced || announced.Equals(before)) return false;
        // A long history arrives in stages. An early stage can confirm a write that a revocation in a later stage voids.
        if (collection.Keys.Ids.Count > 1 && !HasCaughtUp(collection) && collection.HasUnsavedWriteOfEarlierKey(replica))
        {
            ScheduleRecheck(collection);
            return false;
        }
        collection.UpdateSaved(announced, replica.Local.Replica.Log, replica.ReceivedHeads);
        return !collection.Saved.Equals(before);
    }

    // Apps read Online with no unsaved writes as "everything is saved".
    // But the server can lose writes between two connections, if it is restored from a backup. So only a state from the current connection counts.
    private SyncObstacle? FindMissingStep(ServerCollection collection)
    {
        if (!collection.Answer.IsReceived) return SyncObstacle.Answer;
        if (collection.IsMoving) return SyncObstacle.Move;
        if (!collection.Published.IsCurrent) return SyncObstacle.Heads;
        if (collection.Keys.ReplacedCount > 0 || collection.Published.Latest?.Access != collection.Access) return SyncObstacle.Grant;
        return copies.IsChanging(collection) ? SyncObstacle.Erasing : null;
    }

    private void Refresh(ServerCollection collection)
    {
        if (!IsDownloaded(collection) && !TryFinishDownload(collection)) return;
        if (collection.MissingFiles.Ids is not null && HasAllEntriesAgain(collection)) eraser.SetMissingFiles(collection, null);
        if (ComputeState(collection) is { } state) Publish(collection, state);
        Signal(collection);
    }

    // When the access returns to an erased copy, its files are safe from being freed only after the entries that refer to them have arrived again.
    private bool HasAllEntriesAgain(ServerCollection collection) =>
        collection is { Access: not Access.None, IsGone: false, Answer.HasFinalReport: false }
        && HasServerAnnounced(collection)
        && ProgressOf(collection) is { Peers: > 0, Behind: 0, Waiting: 0 };

    // Stores the collection's name once its entries and the user's permission have arrived. Returns false while it has no state to report.
    private bool TryFinishDownload(ServerCollection collection)
    {
        var progress = ProgressOf(collection);
        var state = HasCaughtUp(collection) ? ComputeState(collection) : null;
        if (state?.Access == collection.Access) StoreNames(collection);
        else if (progress is not null && collection is { Answer.IsReceived: true, Access: not Access.None }) ScheduleRecheck(collection);
        return state is not null || collection.Published.Latest is not null;
    }

    // Each entry that arrives causes a refresh. But a large download ends only after a pause, and no event reports that.
    private void ScheduleRecheck(ServerCollection collection)
    {
        if (!_recheckPending.Add(collection)) return;
        var id = collection.Id!.Value;
        Loop.Schedule(RecheckDelay * _recheckPending.Count, () => { if (_recheckPending.Remove(collection)) ScheduleRefresh(id); });
    }

    // A collection that others keep changing may never be in sync.
    private bool HasCaughtUp(ServerCollection collection) =>
        ProgressOf(collection) is { IsSynced: true } || objects.FindOpen(collection.Id!.Value) is FullCopyDriver { HasCaughtUp: true };

    // Collections that have arrived together wait for their refreshes together. Their names share one commit.
    private void StoreNames(ServerCollection finished)
    {
        var waiting = _refreshPending.Where(other => other != finished && other.Published.Latest is null && IsOpen(other)).ToList();
        var arrived = waiting.FindAll(other => !IsDownloaded(other) && HasArrived(other));
        objects.Settings.Write(arrived.Append(finished).Select(each => new LocalNames(Journal).SettingFor(each.Name, each.Id!.Value)));

        bool HasArrived(ServerCollection other) => HasCaughtUp(other) && ComputeState(other)?.Access == other.Access;
    }

    private static bool LacksGrant(ServerCollection collection, CopyState? state) =>
        collection is { Answer.IsReceived: true, Access: Access.Write } && (state?.Access == Access.Read || collection.Keys.ReplacedCount > 0);

    // A restored server can get a key's revocation back from another device. It reports the key as retired only when it is asked again.
    private void AskForGrant(ServerCollection collection)
    {
        _grantPending.Remove(collection);
        if (IsOpen(collection) && LacksGrant(collection, collection.Published.Latest)) link.RequestOpen(collection);
    }

    private void Publish(ServerCollection collection, CopyState state)
    {
        var published = collection.Published;
        if (LacksGrant(collection, state) && _grantPending.Add(collection)) Loop.Schedule(GrantTimeout, () => AskForGrant(collection));
        bool isLoaded = objects.FindOpen(collection.Id!.Value) is not null;
        if (isLoaded && state.IsAllSaved) FoundSaved?.Invoke(collection);
        bool mustSave = isLoaded && collection.Access == Access.Write && !ReferenceEquals(state, published.Latest);
        if (mustSave && _savePending.Add(collection) && _savePending.Count == 1) Loop.Schedule(SaveDelay, SaveChanged);
        // Publish the unsaved writes at once. Counting the unsaved files below takes time, and meanwhile the old state would wrongly say
        // that everything is saved.
        if (!state.IsAllSaved && published.Latest is { IsAllSaved: true }) published.ShowUnsaved(state);
        bool isCurrent = HasServerAnnounced(collection);
        if (HasFiles(collection))
        {
            FileCounts.PublishAfterCount(collection, state, isCurrent);
            return;
        }
        FileCounts.Remove(collection);
        published.TryFinishRefresh(published.BeginRefresh(), state, isCurrent);
    }

    private void Signal(ServerCollection collection)
    {
        Changed?.Invoke(collection);
        Signals.Signal(collection.Name);
    }

    public static readonly TimeSpan RefreshDelay = TimeSpan.FromMilliseconds(20);

    private const int WritesPerDelay = 200, DelayFactorMax = 25;
    private static readonly SyncState Closed = new(Access.None, SyncStatus.Offline, "the collection is closed", 0, []);
    private static readonly UnsavedKeysChange KeysOfClosed = new([], []);
    // The delay grows with the number of downloads, so that the cost of polling does not.
    private static readonly TimeSpan RecheckDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan SaveDelay = TimeSpan.FromSeconds(1), GrantTimeout = TimeSpan.FromSeconds(5);
}
