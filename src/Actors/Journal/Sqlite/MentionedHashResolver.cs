using Hhs.Model.Hashing;

namespace Hhs.Actors.Journal;

/// <summary>Resolves the entry hashes that a block's payloads mention. The block stores them as distances to earlier entries.</summary>
internal sealed class MentionedHashResolver(SqliteSession session, long place)
{
    // The blocks that were already read. Payloads mention nearby entries, so the next hash is often in one of them.
    private readonly List<(long First, byte[] Names)> _cachedBlocks = [];

    /// <summary>Returns the hash of an earlier entry, where 0 means the entry directly before the block. Returns null if it is missing.</summary>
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
            // An entry that was damaged when its neighbours were compacted is still a row.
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
