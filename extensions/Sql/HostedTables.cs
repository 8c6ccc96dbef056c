using System.Data.Common;
using Hhs.Actors;
using Hhs.Actors.Node;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Hhs.Sql;

/// <summary>
/// Hosted service for the live tables in one database. Fills the tables before the host's other services start, or when a service first needs them.
/// </summary>
internal sealed class HostedTables(IServiceProvider services, string target, IReadOnlyList<TableChoice> objects, bool takeEdits)
    : IHostedLifecycleService, IAsyncDisposable, IDisposable
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stopping = new();
    private Task<ObjectTables>? _tables;

    /// <summary>A task that completes when the tables are filled. The first access starts filling them.</summary>
    public Task<ObjectTables> Tables
    {
        get
        {
            lock (_lock) return _tables ??= Task.Run(FillAsync, _stopping.Token);
        }
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Tables.WaitAsync(cancellationToken);

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // The tables need the node, which stops in the host's next phase (StoppedAsync). So the tables must stop in this phase.
    public Task StopAsync(CancellationToken cancellationToken) => StopTablesAsync();

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Stops the tables if the host was disposed of without being stopped.</summary>
    public async ValueTask DisposeAsync() => await StopTablesAsync().ConfigureAwait(false);

    public void Dispose() => StopTablesAsync().GetAwaiter().GetResult();

    /// <summary>Removes the remains of deleted rows from the database's files. Returns null on success, or a sentence with the reason for a failure.</summary>
    public async Task<string?> ScrubAsync(CancellationToken cancel)
    {
        string? reason;
        try
        {
            var tables = await Tables.WaitAsync(cancel).ConfigureAwait(false);
            reason = await Task.Run(() => tables.ScrubAsync(cancel), cancel).WaitAsync(cancel).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is DbException or HhsException)
        {
            reason = failure.Message.TrimEnd('.');
        }
        return reason is null ? null : $"The live tables in {PostgresAddress.Redact(target)} may keep deleted data: {reason}.";
    }

    private async Task<ObjectTables> FillAsync()
    {
        var node = services.GetRequiredService<HhsNode>();
        // The tables find the app's collections by name, and a collection's name is registered when the collection is opened.
        // So open them first. The host may not have done that yet, because a service's constructor can request the tables early.
        foreach (var collection in services.GetServices<OpenedCollection>()) await collection.OpenAsync(_stopping.Token).ConfigureAwait(false);
        return await node.TablesAsync(target, objects, takeEdits, _stopping.Token).ConfigureAwait(false);
    }

    private async Task StopTablesAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        var tables = Tables;
        // Ignore a failure, because the host's start has already reported it.
        await ((Task)tables).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (tables.IsCompletedSuccessfully) await (await tables.ConfigureAwait(false)).DisposeAsync().ConfigureAwait(false);
    }
}
