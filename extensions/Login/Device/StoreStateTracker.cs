using Hhs.Actors.Collections;
using Hhs.Peer;

namespace Hhs.Login;

/// <summary>Combines the sync states of all collections into one <see cref="StoreSyncState"/>.</summary>
internal sealed class StoreStateTracker(CollectionTable table, SyncStateTracker states, KeptCollections kept, DownloadTracker downloads)
{
    // The lists from which _rejected was built. Describing rejected writes reads the log, so it is repeated only after they have changed.
    private List<(ServerCollection Collection, object Ranges, object Refused)> _sources = [];
    private Dictionary<string, IReadOnlyList<RejectedWrite>> _rejected = [];

    /// <summary>Returns the current state of the store, and then each new state.</summary>
    public IAsyncEnumerable<StoreSyncState> StatesAsync(CancellationToken cancel) => states.Signals.WatchAsync(StateSignals.Store, Compute, cancel);

    /// <summary>Stops reporting the rejected writes of all collections. Call it on the event loop.</summary>
    public void DismissAll()
    {
        foreach (var collection in Downloaded().Where(HasRejected)) states.Dismiss(collection.Id!.Value);
    }

    private StoreSyncState Compute()
    {
        var collections = Downloaded();
        var (status, trouble) = states.ConnectionStatus ?? StatusOf(collections);
        trouble ??= FindStall();
        int unsaved = collections.Sum(UnsavedIn);
        var (total, byName) = downloads.Read();
        return new(status, trouble, unsaved, kept.LoadingCount, RejectedIn(collections)) { Progress = total, Downloads = byName };
    }

    // A collection whose first download has stalled has no state of its own yet.
    private string? FindStall() =>
        table.All.FirstOrDefault(collection => collection.Stall is not null) is { } stalled ? $"'{stalled.Name}': {stalled.Stall}" : kept.Stall;

    // A collection's first state waits until its files are counted. Meanwhile the store must not say that everything is saved.
    private int UnsavedIn(ServerCollection collection)
    {
        if (collection.Published.Latest is { } latest) return latest.ReportedUnsaved;
        if (!states.HasFiles(collection)) return 0;
        return states.ComputeState(collection)?.WithDoubt().ReportedUnsaved ?? 0;
    }

    private List<ServerCollection> Downloaded()
    {
        var collections = table.ById.Values.Where(states.IsDownloaded).ToList();
        foreach (var collection in collections) states.EnsureState(collection);
        return collections;
    }

    private (SyncStatus, string?) StatusOf(List<ServerCollection> collections)
    {
        bool isOnline = kept.IsCurrent;
        foreach (var collection in collections)
        {
            var state = states.CurrentStateOf(collection);
            if (state?.Trouble is { } trouble) return (SyncStatus.Offline, $"'{collection.Name}': {trouble}");
            isOnline &= state?.Status == SyncStatus.Online;
        }
        return (isOnline ? SyncStatus.Online : SyncStatus.Offline, kept.Trouble);
    }

    private Dictionary<string, IReadOnlyList<RejectedWrite>> RejectedIn(List<ServerCollection> collections)
    {
        var affected = collections.FindAll(HasRejected);
        var sources = affected.ConvertAll(collection =>
            (collection, (object)collection.Published.Latest!.Rejected, (object)collection.Published.Latest.Refused));
        if (sources.SequenceEqual(_sources)) return _rejected;
        _sources = sources;
        return _rejected = affected.ToDictionary(collection => collection.Name, collection => states.ListRejected(collection.Id!.Value));
    }

    private static bool HasRejected(ServerCollection collection) => collection.Published.Latest is { HasRejected: true };
}
