using Hhs.Actors.Collections;
using Hhs.Peer;

namespace Hhs.Login;

/// <summary>The part of a <see cref="SyncState"/> that does not depend on the connection.</summary>
/// <param name="Access">The user's access, as far as the log shows it.</param>
/// <param name="CountedUnsaved">The number of writes and files that are known to be unsaved.</param>
internal sealed record CopyState(Access Access, int CountedUnsaved)
{
    /// <summary>The number of files in <see cref="CountedUnsaved"/>.</summary>
    public int UnsavedFiles { get; private init; }

    /// <summary>Whether the server may lack an unknown number of writes or files, beyond the counted ones.</summary>
    public bool HasUncounted { get; init; }

    /// <inheritdoc cref="SyncState.Rejected"/>
    public IReadOnlyList<(Position Before, Position Version)> Rejected { get; init; } = [];

    /// <inheritdoc cref="SyncState.Refused"/>
    public IReadOnlyList<RejectedWrite> Refused { get; init; } = [];

    /// <inheritdoc cref="SyncState.RejectedWrites"/>
    public IReadOnlyList<RejectedWrite> RejectedWrites { get; init; } = [];

    public bool IsAllSaved => CountedUnsaved == 0 && !HasUncounted;

    public bool HasRejected => Rejected.Count > 0 || Refused.Count > 0;

    /// <summary>The number that apps see. They read 0 as "everything is saved", so an unknown number counts as 1.</summary>
    public int ReportedUnsaved => CountedUnsaved + (HasUncounted ? 1 : 0);

    public CopyState WithUnsavedFiles(int count) => this with { CountedUnsaved = CountedUnsaved + count, UnsavedFiles = count };

    /// <summary>Returns a state that does not say that everything is saved.</summary>
    public CopyState WithDoubt() => IsAllSaved ? this with { HasUncounted = true } : this;

    /// <summary>Returns the state for apps. The caller adds the status of the connection.</summary>
    public SyncState ToSyncState() => new(Access, SyncStatus.Offline, null, ReportedUnsaved, Rejected) { Refused = Refused, RejectedWrites = RejectedWrites };
}
