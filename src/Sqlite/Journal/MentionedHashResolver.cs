using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>
/// Restores the entry hashes inside the payloads of a compressed block.
/// To save space, a block stores the hash of an earlier entry as the distance back to that entry.
/// </summary>
internal sealed class MentionedHashResolver(SqliteSession session, long place)
{
    // The entry hashes of the blocks that were already read. A payload usually refers to nearby entries, so the next lookup often hits the same block.
    private readonly List<(long First, byte[] Names)> _cachedBlocks = [];

    /// <summary>
    /// Returns the hash of an entry that precedes the block, or null if it is missing.
    /// <paramref name="before"/> counts backwards: 0 is the entry directly before the block.
    /// </summary>
    internal ContentHash? HashAtDistance(int before)
    {
        long wanted = place - 1 - before;
        if (before > RecordCodec.Number(place) - 1) return null;
        foreach (var read in _cachedBlocks) if (HashIn(read, wanted) is { } known) return known;
        try
        {
            var row = session["SELECT place, names FROM block WHERE place <= ? AND place >= ? ORDER BY place DESC LIMIT 1 /* mentioned */"]
                .Bind(wanted).Bind(wanted - RecordCodec.Number(wanted));
            if (row.Step())
            {
                (long First, byte[] Names) block = (row.Integer(0), row.Blob(1).ToArray());
                row.Reset();
                _cachedBlocks.Add(block);
                if (HashIn(block, wanted) is { } name) return name;
            }
            // The entry is in no block, so try the uncompacted rows. Compaction leaves a damaged entry there.
            row = session["SELECT hash FROM entry WHERE place = ? /* mentioned */"].Bind(wanted);
            if (!row.Step()) return null;
            ContentHash? rowHash = row.Blob(0) is { Length: ContentHash.SizeBytes } hash ? ContentHash.FromDigest(hash) : null;
            row.Reset();
            return rowHash;
        }
        catch (JournalException e) when (e.Fault == JournalFault.Corrupt)
        {
            return null;   // The caller cannot reconstruct the payload without this hash, and reports it as damaged.
        }
    }

    private static ContentHash? HashIn((long First, byte[] Names) block, long wanted)
    {
        long index = wanted - block.First;
        if (index < 0 || index >= block.Names.Length / ContentHash.SizeBytes) return null;
        return ContentHash.FromDigest(block.Names.AsSpan((int)index * ContentHash.SizeBytes, ContentHash.SizeBytes));
    }
}
