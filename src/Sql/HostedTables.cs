using Hhs.Actors.Node;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Hhs.Sql;

/// <summary>A host's tables in one database. They are filled before its other services start, or for the first that needs them.</summary>
internal sealed class HostedTables(IServiceProvider services, string target, IReadOnlyList<TableChoice> objects, bool takeEdits)
    : IHostedLifecycleService, IAsyncDisposable, IDisposable
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _ending = new();
    private Task<ObjectTables>? _tables;

    /// <summary>The tables, as soon as they are filled.</summary>
    public Task<ObjectTables> Tables
    {
        get
        {
            lock (_lock) return _tables ??= Task.Run(FillAsync, _ending.Token);
        }
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Tables.WaitAsync(cancellationToken);

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // The node ends in the next phase.
    public Task StopAsync(CancellationToken cancellationToken) => EndAsync();

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Ends tables whose host did not come as far as to stop.</summary>
    public async ValueTask DisposeAsync() => await EndAsync().ConfigureAwait(false);

    public void Dispose() => EndAsync().GetAwaiter().GetResult();

    private async Task<ObjectTables> FillAsync()
    {
        var node = services.GetRequiredService<HhsNode>();
        // A collection gets its name when it is opened, and a service's constructor can ask before the host has done that.
        foreach (var collection in services.GetServices<OpenedCollection>()) await collection.OpenAsync(_ending.Token).ConfigureAwait(false);
        return await node.TablesAsync(target, objects, takeEdits, _ending.Token).ConfigureAwait(false);
    }

    private async Task EndAsync()
    {
        await _ending.CancelAsync().ConfigureAwait(false);
        var tables = Tables;
        await ((Task)tables).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);   // the host's start has told why there are none
        if (tables.IsCompletedSuccessfully) await (await tables.ConfigureAwait(false)).DisposeAsync().ConfigureAwait(false);
    }
}
