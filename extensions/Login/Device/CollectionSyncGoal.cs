using Hhs.Actors.Collections;
using Hhs.Loop;

namespace Hhs.Login;

/// <summary>One wait for the sync of a collection with the server. <see cref="WhyNotSynced"/> names the thing that is still missing.</summary>
/// <remarks>
/// The goal is fixed, so the wait also ends while this device or others keep writing.
/// First the server must save or reject the device's present writes. Then the heads that it has announced by that time must arrive.
/// Use the class on the event loop.
/// </remarks>
internal sealed class CollectionSyncGoal(ServerCollection collection, ServerLink link, OpenObjects objects, SyncStateTracker states, WriteOrder order)
{
    private (WriteTally Tally, long WriteCount, Position Heads)? _ownWrites;
    private Position? _serverHeads;

    /// <summary>Returns the reason why the collection is not synced, or null if it is synced or has nothing to sync.</summary>
    public SyncObstacle? WhyNotSynced()
    {
        if (!states.IsOpen(collection)) return null;
        bool isDenied = collection is { Answer.IsReceived: true, Access: Access.None };
        if (isDenied && !states.IsDownloaded(collection)) return null;

        var offline = states.WhyNotOnline(collection);
        if (offline == SyncObstacle.Heads) return FindMissingDownload();
        if (offline is not null) return offline;
        if (FindUnsaved(collection.Published.Latest!) is { } unsaved) return unsaved;
        if (!isDenied && !HasServerEntries()) return FindMissingDownload();

        // The published state can be older than the log. Computing a new one counts all unsaved writes, so it comes last.
        if (states.ComputeState(collection) is not { } current) return SyncObstacle.Permissions;
        if (current.Access != collection.Access) return SyncObstacle.Grant;
        return FindUnsaved(current);
    }

    private FullCopyDriver? LoadedCopy => objects.FindOpen(collection.Id!.Value) as FullCopyDriver;

    private SyncObstacle? FindUnsaved(CopyState state)
    {
        if (state.HasUncounted) return SyncObstacle.Writes;
        bool hasUnsavedWrites = state.CountedUnsaved > state.UnsavedFiles;
        if (hasUnsavedWrites && !AreOnlyLaterWritesUnsaved()) return order.IsHeld(collection) ? SyncObstacle.EarlierWrites : SyncObstacle.Writes;
        return state.UnsavedFiles > 0 ? SyncObstacle.Files : null;
    }

    private bool AreOnlyLaterWritesUnsaved()
    {
        if (LoadedCopy is not { } copy) return false;
        // A replay or a move gives the writes new entries, and the collection a new tally.
        if (_ownWrites?.Tally != collection.Tally)
            (_ownWrites, _serverHeads) = ((collection.Tally, collection.WriteCount, copy.Local.Replica.Log.Frontier), null);
        var (_, writeCount, heads) = _ownWrites!.Value;
        return collection.WriteCount > writeCount && copy.IsIncluded(heads, collection.Saved);
    }

    private bool HasServerEntries()
    {
        if (states.ProgressOf(collection) is { IsSynced: true }) return true;
        if (LoadedCopy is not { HasCaughtUp: true } copy) return false;
        _serverHeads ??= copy.Sync!.AnnouncedBy(link.Server);
        return _serverHeads?.All(copy.Local.Durable.Contains) == true;
    }

    private SyncObstacle FindMissingDownload()
    {
        if (collection.Id is null || states.ProgressOf(collection) is not { Peers: > 0 }) return SyncObstacle.Heads;
        if (LoadedCopy is not { } copy) return SyncObstacle.Entries;
        bool lacksPermissions = copy.Sync is { HasDeferredEntries: true } || ServerCollection.ReadableObjectOf(copy) is null;
        return lacksPermissions ? SyncObstacle.Permissions : SyncObstacle.Entries;
    }
}
