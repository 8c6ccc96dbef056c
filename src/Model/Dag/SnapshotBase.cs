using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model.Dag;

/// <summary>Translates between hashes and entry numbers in the log of a partial copy, which starts from a snapshot.</summary>
/// <remarks>
/// Such a log lacks the history before the snapshot. It begins with synthetic entries that reproduce the snapshot's data,
/// followed by one base entry that represents all heads of the snapshot's version. An entry that names all of these heads
/// as predecessors is attached to the base entry. An entry that names only some of them is concurrent with the snapshot,
/// so its predecessors stay missing.
/// </remarks>
/// <param name="version">The heads of the snapshot's version.</param>
/// <param name="baseEntry">The number of the base entry.</param>
/// <param name="hashes">The hashes of the log's entries.</param>
internal sealed class SnapshotBase(Position version, int baseEntry, InternTable<ContentHash> hashes)
{
    /// <summary>Finds the entry numbers of a position. Returns false if an entry is missing.</summary>
    public bool TryResolve(Position position, [NotNullWhen(true)] out int[]? numbers)
    {
        numbers = null;
        var found = new List<int>(position.Count);
        bool hasBase = version.All(position.Contains);
        if (hasBase) found.Add(baseEntry);
        foreach (var hash in position)
        {
            if (hasBase && version.Contains(hash)) continue;
            if (!TryFindAfterBase(hash, out int number)) return false;
            found.Add(number);
        }
        numbers = [.. found];
        return true;
    }

    /// <summary>Returns the hashes of a position that cannot be resolved.</summary>
    /// <remarks>An entry without predecessors is concurrent with the snapshot, so the empty position lacks all of the snapshot's heads.</remarks>
    public Position MissingOf(Position position)
    {
        if (position.Count == 0) return version;
        bool hasBase = version.All(position.Contains);
        return Position.Of([.. position.Where(hash => !(hasBase && version.Contains(hash)) && !TryFindAfterBase(hash, out _))]);
    }

    /// <summary>Returns the hashes of entries that include the base entry, which is replaced by the snapshot's heads.</summary>
    public Position PositionOf(ReadOnlySpan<int> entries) =>
        Position.Of([.. version, .. entries.ToArray().Where(entry => entry != baseEntry).Select(entry => hashes[entry])]);

    // Synthetic entries can have the hashes of real entries, but not their real histories, so they must not be found as predecessors.
    private bool TryFindAfterBase(ContentHash hash, out int number) => hashes.TryFind(hash, out number) && number > baseEntry;
}
