namespace Hhs.Replicas;

/// <summary>
/// Reads a collection and its changes, off the UI thread, and keeps a live list's sorted items up to date.
/// After a failure, the live list creates a new source.
/// </summary>
internal abstract class LiveSource<T>
{
    /// <summary>The scope of the collection's calls.</summary>
    public abstract CallScope Scope { get; }

    /// <summary>
    /// Applies the collection's changes to <paramref name="order"/>.
    /// It yields once when all stored changes are applied, and then after each further batch.
    /// After the enumeration has ended, a new call continues where it stopped.
    /// </summary>
    public abstract IAsyncEnumerable<bool> FollowAsync(LiveOrder<T> order, CancellationToken cancel);
}
