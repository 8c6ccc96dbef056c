namespace Hhs.Actors.Collections;

/// <summary>Reads a collection into the order of a live list. A source serves one attempt, and runs off the UI thread.</summary>
internal abstract class LiveSource<T>
{
    /// <summary>Yields once when the order has all stored changes, and then after each further batch. A later call resumes an ended one.</summary>
    public abstract IAsyncEnumerable<bool> FollowAsync(LiveOrder<T> order, CancellationToken cancel);
}
