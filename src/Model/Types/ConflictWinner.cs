namespace Hhs.Model;

/// <summary>The rule for the winner of concurrent writes: the write whose entry has the greatest hash wins.</summary>
/// <remarks>
/// Candidates are always sorted by the ordinal order of their entries' hashes in Base64, so the winner is the last candidate.
/// Every replica computes the same hashes, and therefore shows the same value. Clocks and arrival order play no part.
/// The other writes are not lost: they remain candidates of a <see cref="Conflict"/> until a later write replaces them.
/// </remarks>
internal static class ConflictWinner
{
    /// <summary>The index of the winner in a list of concurrent writes that is sorted by hash.</summary>
    public static Index Index => ^1;

    /// <summary>Returns the winner among candidates that are sorted by hash, or null if the list is empty.</summary>
    public static ConflictCandidate? Among(IReadOnlyList<ConflictCandidate> candidates) =>
        candidates.Count == 0 ? null : candidates[Index];
}
