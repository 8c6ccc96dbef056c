using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Warns at the start if another library's activator has replaced <see cref="BrowserComponentGuard"/>. Blazor uses only one.</summary>
internal sealed partial class GuardCheckService(IServiceScopeFactory scopes, ILogger<HhsUsers> log) : IHostedService
{
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var scope = scopes.CreateAsyncScope();
        await using var disposal = scope.ConfigureAwait(false);
        var activator = scope.ServiceProvider.GetService<IComponentActivator>();
        if (activator is not BrowserComponentGuard) LogReplaced(log, activator?.GetType());
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    [LoggerMessage(62, LogLevel.Warning, "{Activator} creates your components, so Hhs cannot refuse a WebAssembly component that runs on the server. "
        + "There it gets the server's collections without the access callback. Use InteractiveWebAssemblyRenderMode(prerender: false)")]
    private static partial void LogReplaced(ILogger log, Type? activator);
}
