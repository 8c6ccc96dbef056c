using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Tracks whether one call has written entries, and whether they were stored.</summary>
/// <remarks>A call's result depends only on its own writes, and not on the writes of concurrent calls.</remarks>
/// <param name="outer">The tracker of the enclosing call; null if there is none.</param>
internal sealed class CallWrites(CallWrites? outer)
{
    /// <summary>Whether the call has written an entry. Such a call must not be run again.</summary>
    public bool HasWritten { get; private set; }

    /// <summary>
    /// The author name and time settings for this call's writes. They default to those of the enclosing call; null means that the peer's settings apply.
    /// </summary>
    public StampSettings? Stamps { get => field ?? outer?.Stamps; init; }

    /// <summary>The reason why the store refused an entry of this call; null if no entry was refused.</summary>
    public Reject? StoreError { get; set; }

    /// <summary>In a browser's tab, the commit of the call's entries; null until the journal has got them.</summary>
    public Task<CommitFailure?>? Commit { get; private set; }

    /// <summary>
    /// Returns the <c>CallWrites</c> of the call that sent a request to an object; null if the sender is something else, such as a subscription.
    /// </summary>
    public static CallWrites? Of(object? sender) => (sender as TaskCompletionSource<object>)?.Task.AsyncState as CallWrites;

    public void MarkWritten()
    {
        HasWritten = true;
        outer?.MarkWritten();
    }

    public void OnAppended(Task<CommitFailure?> commit)
    {
        Commit ??= commit;
        outer?.OnAppended(commit);
    }
}
