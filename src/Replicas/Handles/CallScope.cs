using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Runs an app's call that uses the node or peer in several steps. This class runs it directly.</summary>
/// <remarks>In a browser, tabs take turns with one store, and each turn has a new peer. A derived class keeps the steps of a call in one turn.</remarks>
internal class CallScope
{
    /// <summary>Runs a call that can begin again after an interruption, as after a crash. The interruption cancels the call's token.</summary>
    public virtual Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancel) => call(cancel);

    /// <inheritdoc cref="RunAsync{T}"/>
    public virtual Task RunAsync(Func<CancellationToken, Task> call, CancellationToken cancel) => call(cancel);

    /// <summary>Runs a call that waits for no peer. Only a frozen tab is interrupted in it, and then begins it again.</summary>
    public virtual Task<T> RunToEndAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancel) => call(cancel);

    /// <summary>Marks the rest of the calling method, which must be async, as a write that first opens or reads its object.</summary>
    /// <remarks>A hidden tab then gets the store at once, whereas its other reads may wait.</remarks>
    public virtual void AnnounceWrite()
    {
    }

    /// <summary>Waits while another tab has the store. A loop that polls must await it, because each poll would take the store back.</summary>
    public virtual Task WhenActiveAsync(CancellationToken cancel) => Task.CompletedTask;

    /// <summary>Returns a handle that the app can keep, for one that a call has made.</summary>
    public virtual ObjectHandle ForApp(ObjectHandle handle) => handle;

    /// <summary>Runs a query of a collection. On a UI thread, a query that must first read many items does so in steps.</summary>
    public virtual Task<T> AskAsync<T>(ObjectHandle target, IObjectQuery query, CancellationToken cancel) => target.AskAsync<T>(query, null, cancel);

    /// <summary>Returns the pause that a UI thread needs after some items of a long loop, such as one that deserializes. Mostly there is none.</summary>
    public virtual Task? PauseAfter(int items) => null;

    /// <summary>Sorts by the app's comparer. On a UI thread, it pauses in between.</summary>
    public virtual ValueTask<List<T>> SortAsync<T>(IEnumerable<T> items, IComparer<T> comparer) => new([.. items.Order(comparer)]);

    public static readonly CallScope Direct = new();
}
