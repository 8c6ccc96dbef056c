namespace Hhs.Files;

/// <summary>Queue of an import's writes in progress. It limits their number, and tracks the last line that is stored.</summary>
internal sealed class PendingWrites
{
    private readonly Queue<(Task Done, int Line, Action Stored)> _pending = [];
    private bool _hasGap;

    /// <summary>The line number in the imported file up to which all writes have been stored.</summary>
    public int Line { get; private set; }

    /// <summary>Adds a write. If the queue is then full, waits for the oldest write.</summary>
    /// <param name="done">Completes when the write is stored.</param>
    /// <param name="line">The last line that the write contains.</param>
    /// <param name="onStored">Runs after the write is stored, to count its rows.</param>
    public async Task AddAsync(Task done, int line, Action onStored)
    {
        _pending.Enqueue((done, line, onStored));
        if (_pending.Count >= PendingMax) await WaitForOldestAsync().ConfigureAwait(false);
    }

    /// <summary>Waits for all writes in order. Throws at the first write that fails.</summary>
    public async Task WaitForAllAsync()
    {
        while (_pending.Count > 0) await WaitForOldestAsync().ConfigureAwait(false);
    }

    /// <summary>Waits for the remaining writes after a failure or cancellation, up to a timeout, so that the report can count the stored rows.</summary>
    public async Task DrainAsync(TimeSpan timeout)
    {
        await Task.WhenAll(_pending.Select(w => w.Done)).WaitAsync(timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (_pending.Count > 0) CountOldest();
    }

    private async Task WaitForOldestAsync()
    {
        await _pending.Peek().Done.ConfigureAwait(false);
        CountOldest();
    }

    // A write can succeed after an earlier one has failed. Its rows count, but the file is then complete only up to the failed write.
    private void CountOldest()
    {
        var (done, line, onStored) = _pending.Dequeue();
        bool isStored = done.IsCompletedSuccessfully;
        _hasGap |= !isStored;
        if (!_hasGap) Line = line;
        if (isStored) onStored();
    }

    private const int PendingMax = 64;
}
