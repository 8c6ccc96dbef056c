namespace Hhs.Model;

/// <summary>Describes where the histories of two versions, A and B, diverge.</summary>
/// <remarks>
/// The lists hold entry numbers, sorted by the entries' hashes. For equal versions, both forks are empty. Source: docs/protocol/entries.md#versions.
/// </remarks>
/// <param name="CommonFrontier">The heads of the history that both versions share.</param>
/// <param name="Common">The shared entries that are direct predecessors of entries in <paramref name="ForkA"/> or <paramref name="ForkB"/>.</param>
/// <param name="ForkA">The entries where A's branch starts. They are only in A's history, and have a shared predecessor or no predecessor.</param>
/// <param name="ForkB">The entries where B's branch starts. They are only in B's history, and have a shared predecessor or no predecessor.</param>
internal sealed record ForkPosition(
    DagVersion CommonFrontier, IReadOnlyList<int> Common, IReadOnlyList<int> ForkA, IReadOnlyList<int> ForkB);
