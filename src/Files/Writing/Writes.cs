namespace Hhs.Files.Writing;

/// <summary>Queue of an import's writes in progress. It limits their number, and tracks the last line that is stored.</summary>
internal sealed class Writes
{
    private readonly Queue<(Task Done, int Line, Action Stored)> _underWay = [];

    /// <summary>The number of the last line up to which all writes are stored.</summary>
    public int Line { get; private set; }

    /// <summary>Adds a write. If the queue is then full, waits for the oldest write.</summary>
    /// <param name="done">Completes when the write is stored.</param>
    /// <param name="line">The last line that the write contains.</param>
    /// <param name="stored">Runs after the write is stored, to count its rows.</param>
    public async Task AddAsync(Task done, int line, Action stored)
    {
        _underWay.Enqueue((done, line, stored));
        if (_underWay.Count >= AtOnce) await EndAsync().ConfigureAwait(false);
    }

    /// <summary>Waits for all writes in order. Throws at the first write that fails.</summary>
    public async Task EndAllAsync()
    {
        while (_underWay.Count > 0) await EndAsync().ConfigureAwait(false);
    }

    /// <summary>Waits for the remaining writes after a failure or cancellation, up to a timeout, so that the report can count the stored rows.</summary>
    public async Task SettleAsync(TimeSpan patience)
    {
        await Task.WhenAll(_underWay.Select(w => w.Done)).WaitAsync(patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (_underWay.TryPeek(out var next) && next.Done.IsCompletedSuccessfully) await EndAsync().ConfigureAwait(false);
    }

    private async Task EndAsync()
    {
        var (done, line, stored) = _underWay.Dequeue();
        await done.ConfigureAwait(false);
        Line = line;
        stored();
    }

    private const int AtOnce = 64;
}
