using Hhs.Loop;

namespace Hhs.Login;

/// <summary>Counts the attachments that the server lacks, adds them to a collection's unsaved writes, and only then publishes its state.</summary>
/// <remarks>Otherwise the state would say "saved" when the server has an item but not the item's file. Use the class on the event loop.</remarks>
internal sealed class FileCounts(SyncStateTracker states, ServerLink link, OpenObjects objects, Action<ServerCollection> onFinished)
{
    private readonly Dictionary<ServerCollection, Count> _running = [];
    private readonly LoopTimers<ContentHash> _polls = new(objects.Loop, states.ScheduleRefresh);

    public bool IsRunning(ServerCollection collection) => _running.ContainsKey(collection);

    public void Remove(ServerCollection collection) => _running.Remove(collection);

    public void PublishAfterCount(ServerCollection collection, CopyState state, bool isCurrent)
    {
        var inputs = new Inputs(state, isCurrent, collection.WriteCount, collection.MissingFiles.Count);
        // Each change by another user causes a refresh. If each restarted the count, a busy collection would never get a state.
        if (_running.TryGetValue(collection, out var running) && running.Inputs == inputs && collection.Published.IsLatestRefresh(running.Number))
        {
            running.MustRepeat = true;
            return;
        }
        var count = _running[collection] = new(inputs, collection.Published.BeginRefresh());
        _ = RunAsync(collection, count);
    }

    private async Task RunAsync(ServerCollection collection, Count count)
    {
        CopyState state;
        try
        {
            state = count.Inputs.State.WithUnsavedFiles(await states.CountUnsavedFilesAsync(collection).ConfigureAwait(false));
        }
        catch (Exception failure) when (failure is not (OperationCanceledException or ObjectDisposedException))
        {
            objects.Loop.Post(() => Retry(collection, count, failure));
            return;
        }
        await objects.Loop.InvokeAsync(() => Finish(collection, count, state)).ConfigureAwait(false);
    }

    private void Finish(ServerCollection collection, Count count, CopyState state)
    {
        if (collection.Published.TryFinishRefresh(count.Number, state, count.Inputs.IsCurrent))
        {
            _running.Remove(collection);
            if (count.MustRepeat) states.ScheduleRefresh(collection.Id!.Value);
            // Poll, because no event reports an uploaded file.
            else if (state.UnsavedFiles > 0 && link.IsConnected) _polls.Arm(collection.Id!.Value, PollInterval);
        }
        onFinished(collection);
    }

    // The count stays listed as running, because the files may be unsaved.
    private void Retry(ServerCollection collection, Count count, Exception failure)
    {
        if (!states.IsOpen(collection) || !collection.Published.IsLatestRefresh(count.Number)) return;
        objects.Log($"the files of '{collection.Name}' cannot be counted now: {failure.Message}");
        objects.Loop.Schedule(RetryDelay, () => _ = RunAsync(collection, count));
    }

    private sealed record Inputs(CopyState State, bool IsCurrent, long WriteCount, int MissingFileCount);

    private sealed record Count(Inputs Inputs, int Number)
    {
        public bool MustRepeat { get; set; }
    }

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1), RetryDelay = TimeSpan.FromSeconds(5);
}
