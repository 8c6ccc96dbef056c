namespace Hhs.Actors.Collections;

/// <summary>The next changes of one collection in a feed. Save <see cref="To"/> in the same transaction as the effects of the changes.</summary>
/// <param name="Name">The collection's whole name, such as <c>jobs/a</c>.</param>
/// <param name="From">
/// The cursor before these changes; empty if the collection had none. If your stored cursor differs, another worker is ahead: start the feed again.
/// </param>
/// <param name="To">The cursor after these changes, with at most 200 ASCII characters; empty if the collection no longer exists.</param>
/// <param name="Changes">At most 500 changes, in the order in which the server stored them. The list can be empty.</param>
public sealed record FeedBatch<T>(string Name, string From, string To, IReadOnlyList<Change<T>> Changes) where T : notnull
{
    /// <summary>
    /// True if the server no longer has the history up to <see cref="From"/>, after a deletion, a forgetting or a restored backup.
    /// Discard your copy of the collection: this batch and the following ones build it again from empty.
    /// </summary>
    public bool IsReset { get; init; }

    /// <summary>True if a deletion or a forgetting may have erased changes before this worker read them. <see cref="IsReset"/> is then true too.</summary>
    public bool MayHaveMissedChanges { get; init; }
}
