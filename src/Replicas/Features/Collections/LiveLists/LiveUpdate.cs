using Hhs.Actors.Collections;

namespace Hhs.Replicas;

/// <summary>All changes that a view has not shown yet, merged into one batch.</summary>
internal sealed class LiveUpdate<T>
{
    /// <summary>The entries that replace all rows before the edits apply; null if the rows stay.</summary>
    public LiveEntry<T>[]? Snapshot { get; set; }

    public List<LiveEdit<T>> Edits { get; } = [];

    /// <summary>The callers of <see cref="LiveList{T}.WhenCurrentAsync"/> that wait for this update.</summary>
    public List<TaskCompletionSource> Waiters { get; } = [];

    public bool IsEmpty => Snapshot is null && Edits.Count == 0;
}
