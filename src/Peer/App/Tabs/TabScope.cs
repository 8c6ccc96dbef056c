using Hhs.Actors.Node;

namespace Hhs.Peer.App;

/// <summary>Runs the app's calls of several steps in the turns of its tab.</summary>
internal sealed class TabScope(TabTurns turns, TabObjectHost host) : CallScope
{
    public override Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancel) =>
        turns.RunAsync(CallKind.Operation, attempt => call(attempt.Cancel), cancel);

    public override Task RunAsync(Func<CancellationToken, Task> call, CancellationToken cancel) => RunAsync(async stop =>
    {
        await call(stop).ConfigureAwait(false);
        return true;
    }, cancel);

    public override Task<T> RunToEndAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancel) =>
        turns.RunAsync(CallKind.Uninterruptible, attempt => call(attempt.Cancel), cancel);

    public override Task WhenActiveAsync(CancellationToken cancel) => turns.Current is null ? turns.NextAsync(CallKind.Passive, cancel) : Task.CompletedTask;

    public override ObjectHandle ForApp(ObjectHandle handle) => host.Adopt(handle);
}
