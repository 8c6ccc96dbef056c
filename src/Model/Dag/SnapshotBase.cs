using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model;

/// <summary>Translates between hashes and entry numbers in a log that starts from a snapshot, and lacks the history before that snapshot.</summary>
/// <remarks>
/// Such a log begins with generated entries that reproduce the snapshot's data.
/// They are followed by one base entry, which stands for all heads of the snapshot's version.
/// If a new entry names all those heads as predecessors, the base entry becomes its predecessor.
/// If it names only some of them, it is concurrent with the snapshot, and its predecessors count as missing.
/// </remarks>
/// <param name="version">The heads of the snapshot's version.</param>
/// <param name="baseEntry">The number of the base entry.</param>
/// <param name="hashes">The hashes of the log's entries.</param>
internal sealed class SnapshotBase(Position version, int baseEntry, InternTable<ContentHash> hashes)
{
    /// <summary>Converts the entry hashes in <paramref name="position"/> to entry numbers of this log. Returns false if an entry is missing.</summary>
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

    /// <summary>Returns the hashes in <paramref name="position"/> that cannot be converted to entry numbers of this log.</summary>
    /// <remarks>
    /// For an empty position, all heads of the snapshot are returned.
    /// An entry without predecessors is concurrent with the snapshot, and so must not be accepted.
    /// </remarks>
    public Position MissingOf(Position position)
    {
        if (position.Count == 0) return version;
        bool hasBase = version.All(position.Contains);
        return Position.Of([.. position.Where(hash => !(hasBase && version.Contains(hash)) && !TryFindAfterBase(hash, out _))]);
    }

    /// <summary>
    /// Converts entry numbers to hashes. <paramref name="entries"/> must include the base entry, the placeholder for the log's initial
    /// snapshot. The result has the hashes of the snapshot's heads in its place.
    /// </summary>
    public Position PositionOf(ReadOnlySpan<int> entries) =>
        Position.Of([.. version, .. entries.ToArray().Where(entry => entry != baseEntry).Select(entry => hashes[entry])]);

    // Finds an entry by its hash, but ignores the generated entries that reproduce the log's initial snapshot.
    // Those can have the hashes of real entries without having their histories, so they must not be used as predecessors.
    private bool TryFindAfterBase(ContentHash hash, out int number) => hashes.TryFind(hash, out number) && number > baseEntry;
}
