using Hhs.Actors.Audiences;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Finds data that may exist only on this device, before a sign-out deletes the store or a collection is deleted.</summary>
internal sealed class DataLossCheck(CollectionTable table, ServerLink link, SyncStateTracker tracker, OpenObjects objects, Device device)
{
    /// <summary>
    /// Checks that deleting the store would lose no data, and then runs the action.
    /// The end of the check and the action run in one work item of the event loop, so no write can come between them.
    /// </summary>
    /// <exception cref="HhsException">Data would be lost, even after a short wait, and <paramref name="lose"/> is false.</exception>
    public async Task RunIfNoLossAsync(bool lose, Action action)
    {
        var loss = await WaitForNoLossAsync(lose ? () => Task.FromResult<Func<string?>>(() => null) : CheckStoreAsync, action).ConfigureAwait(false);
        if (loss is not null) throw LocalDataCheck.Refusal(loss);
    }

    /// <summary>Checks whether deleting a server-hosted collection from this device would lose data. Returns a description of that data, or null.</summary>
    /// <remarks>
    /// This method considers only what the server has saved. For an object that the server does not host, a copy at a peer is enough.
    /// The caller checks for such copies separately.
    /// </remarks>
    public Task<string?> FindLossByDropAsync(ContentHash id) => WaitForNoLossAsync(() => CheckCollectionsAsync(only: id), () => { });

    private EventLoop Loop => objects.Loop;

    private IJournal Journal => objects.Journal;

    // Runs the action if no data would be lost. Otherwise it retries briefly, and then returns a message about the data at risk.
    // 'check' does the slow work, such as asking peers, and returns a function that finishes the check.
    // That function and the action run in one work item of the event loop, so no write can come between them.
    private async Task<string?> WaitForNoLossAsync(Func<Task<Func<string?>>> check, Action action)
    {
        for (var deadline = Loop.Now + ServerTimeout; ; await Task.Delay(SyncStateTracker.RefreshDelay * 5, Loop.Time).ConfigureAwait(false))
        {
            var finishCheck = await check().ConfigureAwait(false);
            string? loss = null;
            await Loop.InvokeAsync(() =>
            {
                objects.Commit();
                if ((loss = finishCheck()) is null) action();
            }).ConfigureAwait(false);
            if (loss is null || !link.IsConnected || Loop.Now >= deadline) return loss;
        }
    }

    private async Task<Func<string?>> CheckStoreAsync()
    {
        // The order of the counts matters: first the files that are in no item, and then the files that the server lacks.
        // A file may be added to an item between the two counts. In this order, the second count still finds that file.
        int unreferencedFiles = await device.Attachments.CountUnreferencedAsync().ConfigureAwait(false);
        var finishServerCheck = await CheckCollectionsAsync(only: null).ConfigureAwait(false);
        var rejectedFiles = await Loop.GetAsync(() => table.ById.ToDictionary(item => item.Key, item => item.Value.Tally.RejectedFiles)).ConfigureAwait(false);
        var finishLocalCheck = await new LocalDataCheck(objects, device, IsOfServer)
            .BeginAsync(unreferencedFiles, (id, file) => rejectedFiles.GetValueOrDefault(id)?.Contains(file) == false).ConfigureAwait(false);
        return () => finishServerCheck() ?? finishLocalCheck();
    }

    // Checks the server's collections: all of them for a sign-out, or a single collection before it is deleted.
    private async Task<Func<string?>> CheckCollectionsAsync(ContentHash? only)
    {
        var collections = table.ById.Values
            .Where(collection => only is null || (collection.Id == only && Journal.Contains(only.Value, only.Value)));
        var (files, serverHadAnswered) = await Loop.GetAsync(() =>
        {
            objects.Commit();
            // ComputeState is called for its side effect: it updates RejectedFiles, the attachments that only rejected writes refer to.
            foreach (var collection in collections) tracker.ComputeState(collection);
            return (collections.Where(tracker.HasFiles).Select(tracker.CountUnsavedFilesAsync).ToList(), !collections.Any(IsAwaitingServer));
        }).ConfigureAwait(false);
        int unsavedFiles = (await Task.WhenAll(files).ConfigureAwait(false)).Sum();
        return () =>
        {
            if (collections.FirstOrDefault(collection => collection.MayBeOnlyCopy) is { } copy) return $"'{copy.Name}': {ServerCollection.OnlyCopy}";
            var states = collections.Select(collection => (collection.Name, State: tracker.ComputeState(collection))).ToList();
            int unsaved = unsavedFiles + states.Sum(item => item.State?.ReportedUnsaved ?? 0);
            if (unsaved > 0) return $"the server has not saved {unsaved} of your changes and files yet: connect first";
            if (states.Find(item => item.State is { HasRejected: true }).Name is { } name)
                return $"'{name}' has rejected changes: dismiss them first";
            bool isOtherServer = link.Failure?.Status == SyncStatus.OtherServer && (only is null || states.Count > 0);
            return !serverHadAnswered || collections.Any(IsAwaitingServer) || isOtherServer ? "the server has not saved your data yet: connect first" : null;
        };
    }

    // Returns true if the server has not yet reported, on the current connection, which of this device's writes it has.
    // A report from an earlier connection is not enough, because the server may have been restored from a backup since.
    private bool IsAwaitingServer(ServerCollection collection) =>
        link.IsConnected && collection is { MayHaveWritten: true, Answer.Error: null }
        && tracker.IsDownloaded(collection) && !tracker.HasServerAnnounced(collection);

    // Returns true if the object is a server-hosted collection, or the permissions object of such a collection.
    // A permissions object has no local name, so it is recognized by having the server's key in its allow list.
    private bool IsOfServer(ContentHash id) => table.ById.ContainsKey(id)
        || (link.Owner is not null && Journal.TryGetSetting(StoreKeys.Audience + id, out var text)
            && Audience.Read(text.Span) is Audience.Keys(var keys) && keys.Contains(link.Server));

    public static readonly TimeSpan ServerTimeout = TimeSpan.FromSeconds(3);
}
