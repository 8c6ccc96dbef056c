using Hhs.Actors.Collections;

namespace Hhs.Replicas;

/// <summary>The place that an entry would take in the log.</summary>
/// <param name="Hash">The entry's hash, which decides its conflicts.</param>
/// <param name="BasedOn">The version that its predecessors define. The entry is concurrent with all other entries.</param>
internal sealed record ProposedEntry(ContentHash Hash, DagVersion BasedOn)
{
    /// <summary>True to pretend that the entry wins all its conflicts. That shows the values that concurrent writes would hide.</summary>
    public bool AlwaysWins { get; init; }

    /// <summary>Returns true if this entry wins against a write of the same field.</summary>
    public bool WinsAgainst(DagLog log, int write) => AlwaysWins || log.Includes(BasedOn, write) || Hash > log.HashOf(write);

    /// <summary>Returns the candidates that a field has after this entry has written it. The winner is last.</summary>
    public IReadOnlyList<ConflictCandidate> Merge(DagLog log, IReadOnlyList<ConflictCandidate> present, ConflictCandidate written)
    {
        if (AlwaysWins || present.Count == 0) return [written];
        var concurrent = present.Where(candidate => log.TryIndex(candidate.Entry, out int write) && !log.Includes(BasedOn, write));
        return [.. concurrent.Append(written).OrderBy(candidate => candidate.Entry)];
    }
}
