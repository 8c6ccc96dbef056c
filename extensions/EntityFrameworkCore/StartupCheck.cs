using Microsoft.Extensions.Hosting;

namespace Hhs.EntityFrameworkCore;

/// <summary>Maps a family's tables before the host's services start, so that a mistake stops the start. It needs no connection to the database.</summary>
internal sealed class StartupCheck(RowFamily family) : IHostedLifecycleService
{
    public Task StartingAsync(CancellationToken cancellationToken)
    {
        _ = family.Tables;
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
