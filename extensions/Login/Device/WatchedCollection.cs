using Hhs.Loop;

namespace Hhs.Login;

/// <summary>Measures for the <see cref="SyncWatchdog"/> whether one collection gets closer to its goal.</summary>
/// <remarks>A longer log is no progress, because an upload can be stuck while other users' changes arrive, and a download while the user writes.</remarks>
internal sealed class WatchedCollection(ServerCollection collection, CollectionSyncGoal goal, OpenObjects objects)
{
    private (int Incoming, int Unsaved, int OldestUnsaved)? _last;

    /// <summary>The obstacle at the last <see cref="Update"/>.</summary>
    public SyncObstacle? Obstacle { get; private set; }

    public bool AwaitsServer => Obstacle is { AwaitsServer: true };

    /// <summary>Finds the present obstacle. Returns true if it has changed.</summary>
    public bool Update()
    {
        var before = Obstacle;
        Obstacle = goal.WhyNotSynced();
        return Obstacle != before;
    }

    /// <summary>Returns true if incoming entries were stored, or writes or files were saved, since the last call.</summary>
    public bool MeasureProgress()
    {
        int incoming = collection.OpenedObjects.Sum(id => objects.ProgressOf(id)?.Waiting ?? 0);
        int unsaved = collection.Published.Latest?.CountedUnsaved ?? 0;
        int oldestUnsaved = FindOldestUnsaved();
        (var last, _last) = (_last, (incoming, unsaved, oldestUnsaved));
        if (Obstacle == SyncObstacle.Writes) return unsaved < last?.Unsaved || oldestUnsaved > last?.OldestUnsaved;
        if (Obstacle == SyncObstacle.Files) return unsaved < last?.Unsaved;
        return incoming < last?.Incoming;
    }

    private int FindOldestUnsaved()
    {
        if (collection.Id is not { } id || objects.FindOpen(id)?.Object is not { } target) return 0;
        return collection.UnsavedEntriesIn(target).FirstOrDefault();
    }
}
