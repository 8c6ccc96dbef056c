namespace Hhs.Actors.Tests.Collections;

/// <summary>The items that an app has built from one stream of changes.</summary>
/// <param name="name">The name of the stream, for the message of a failure.</param>
/// <param name="follow">Reads the stream, and applies each change to the items.</param>
internal sealed class FoldedStream(string name, Func<FoldedStream, CancellationToken, Task> follow)
{
    private (CancellationTokenSource Stop, Task Reading)? _running;

    public string Name => name;

    public List<string> Items { get; } = [];

    /// <summary>True if the stream continues from a stored version when it is started again.</summary>
    public bool CanResume { get; init; }

    public bool IsRunning => _running is not null;

    public void Start()
    {
        var stop = new CancellationTokenSource();
        _running = (stop, follow(this, stop.Token));
    }

    public async Task StopAsync()
    {
        if (_running is not var (stop, reading)) return;
        _running = null;
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);
        stop.Dispose();
    }

    /// <summary>Throws if reading or applying a change has failed.</summary>
    public Task CheckAsync() => _running is (_, { IsCompleted: true } reading) ? reading : Task.CompletedTask;

    /// <summary>Takes out the item with a key.</summary>
    public void Remove(string key) => Items.RemoveAll(item => item.StartsWith($"{key}=", StringComparison.Ordinal));
}
