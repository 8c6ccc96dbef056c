using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting;

/// <summary>Runs a series of the app's callbacks, one at a time, on the thread pool and with a time limit for each.</summary>
/// <remarks>
/// The calls share one dependency injection scope, so a scoped service can answer all of them from one database query.
/// After a failure, the next call gets a new scope, because a call that has timed out may still be using the old one.
/// </remarks>
internal sealed class CallbackScope(IServiceProvider services, TimeSpan timeout) : IAsyncDisposable
{
    private AsyncServiceScope? _scope;

    /// <summary>Runs one call. Throws the call's exception, or a <see cref="TimeoutException"/>.</summary>
    public async Task<T> RunAsync<T>(Func<IServiceProvider, CancellationToken, Task<T>> call)
    {
        var scope = _scope ??= services.CreateAsyncScope();
        using var deadline = new CancellationTokenSource();
        var cancel = deadline.Token;
        var running = Task.Run(() => call(scope.ServiceProvider, cancel), cancel);
        try
        {
            return await running.WaitAsync(timeout, CancellationToken.None).ConfigureAwait(false);
        }
        catch
        {
            _scope = null;
            _ = DisposeAfterAsync(running, scope);
            await deadline.CancelAsync().ConfigureAwait(false);
            throw;
        }
    }

    public ValueTask DisposeAsync() => _scope?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static async Task DisposeAfterAsync(Task call, AsyncServiceScope scope)
    {
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await scope.DisposeAsync().ConfigureAwait(false);
    }
}
