using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Peer;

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

    public override Task<T> RunToEndAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancel)
    {
        // Such calls write, except for the previews that a component may render.
        if (!turns.Causes.IsReaction) turns.OnWrite();
        return turns.RunAsync(CallKind.Uninterruptible, attempt => call(attempt.Cancel), cancel);
    }

    public override void AnnounceWrite()
    {
        turns.Causes.MarkWrite();
        turns.OnWrite();   // The write may first wait for an earlier call that is delayed.
    }

    public override Task WhenActiveAsync(CancellationToken cancel) => turns.Current is null ? turns.NextAsync(CallKind.Passive, cancel) : Task.CompletedTask;

    public override ObjectHandle ForApp(ObjectHandle handle) => host.Adopt(handle);

    // A map of a group has its items in memory, and knows only the plain queries.
    public override Task<T> AskAsync<T>(ObjectHandle target, IObjectQuery query, CancellationToken cancel) =>
        target.View is null && SteppedQuery.For(query) is { } stepped ? stepped.RunAsync<T>(target, cancel) : base.AskAsync<T>(target, query, cancel);

    public override Task? PauseAfter(int items) => items % ItemsBetweenPausesMin == 0 ? turns.YieldIfDue() : null;

    public override ValueTask<List<T>> SortAsync<T>(IEnumerable<T> items, IComparer<T> comparer) => PausingSort.SortAsync([.. items], comparer, PauseAfter);

    // Reading the browser's clock costs as much as a light item. A short loop never pauses.
    private const int ItemsBetweenPausesMin = 128;
}
