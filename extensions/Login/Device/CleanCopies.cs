using Hhs.Loop;

namespace Hhs.Login;

/// <summary>Marks the collections that have no unsaved and no rejected writes, so that they can stay unloaded, also after a restart.</summary>
/// <remarks>
/// A mark expires with any change of the log, the access or the keys. A collection without a valid mark is loaded as soon as its state is needed.
/// So a mark that a crash has prevented costs one load, and never hides a write. Use the class on the event loop.
/// </remarks>
internal sealed class CleanCopies(CollectionTable collections, SyncStateTracker states, OpenObjects objects)
{
    private readonly HashSet<ServerCollection> _changed = [];

    /// <summary>Schedules the mark of a loaded collection. The delay saves commits while the user types.</summary>
    public void MarkSoon(ServerCollection collection)
    {
        if (_changed.Add(collection) && _changed.Count == 1) objects.Loop.Schedule(MarkDelay, MarkChanged);
    }

    /// <summary>Stores the scheduled marks now.</summary>
    public void MarkChanged()
    {
        ServerCollection[] changed = [.. _changed];
        _changed.Clear();
        objects.InOneCommit(() =>
        {
            foreach (var collection in changed) TryMarkWithCheckpoint(collection);
        });
    }

    /// <summary>Prepares the unloading of an object. Returns false if it is a collection that has to stay loaded.</summary>
    public bool TryRelease(ContentHash id)
    {
        if (!collections.ById.TryGetValue(id, out var collection)) return true;
        if (states.IsRefreshing(collection)) return false;
        // Collections that have arrived together are unloaded together, so they are marked as clean in one commit.
        if (_changed.Contains(collection)) MarkChanged();
        if (!TryMark(collection)) return false;
        states.OnUnloading(collection);
        return true;
    }

    // Each connection needs a checkpoint of this version, by which VoidedWrites finds writes that a restore voids. Storing it now saves a commit then.
    private void TryMarkWithCheckpoint(ServerCollection collection)
    {
        if (TryMark(collection)) collection.Voided.Dismiss(objects.FindOpen(collection.Id!.Value)!.Local!.Replica.Log.Frontier);
    }

    private bool TryMark(ServerCollection collection)
    {
        if (objects.IsSignedOut || collection is not { IsRemoved: false, IsMoving: false, Keys.ReplacedCount: 0 }) return false;
        if (objects.FindOpen(collection.Id!.Value) is not { } driver || !states.IsDownloaded(collection)) return false;
        if (states.ComputeState(collection) is not { IsAllSaved: true, HasRejected: false } state) return false;
        return state.Access == collection.Access && collection.Tally.RejectedFiles.Count == 0 && collection.TryMarkClean(driver);
    }

    private static readonly TimeSpan MarkDelay = TimeSpan.FromSeconds(5);
}
