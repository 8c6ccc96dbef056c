using Hhs.Model.Hashing;

namespace Hhs.Actors.Journal;

/// <summary>The names that the payloads of one block mention by how far before it their entries are.</summary>
internal sealed class SqliteMentions(SqliteSession session, long place)
{
    private readonly List<(long First, byte[] Names)> _read = [];   // texts mention their neighbours: the next is often in a block that was read

    /// <summary>The name of the entry so many places before the one that is right before the block; null if it is not there.</summary>
    internal ContentHash? NameOf(int before)
    {
        long wanted = place - 1 - before;
        if (before > RecordCode.Number(place) - 1) return null;
        foreach (var read in _read) if (NameIn(read, wanted) is { } known) return known;
        try
        {
            var row = session["SELECT place, names FROM block WHERE place <= ? AND place >= ? ORDER BY place DESC LIMIT 1 /* mentioned */"]
                .Bind(wanted).Bind(wanted - RecordCode.Number(wanted));
            if (row.Step())
            {
                (long First, byte[] Names) block = (row.Integer(0), row.Blob(1).ToArray());
                row.Reset();
                _read.Add(block);
                if (NameIn(block, wanted) is { } name) return name;
            }
            // One that was damaged when its neighbours were folded is a row still.
            row = session["SELECT hash FROM entry WHERE place = ? /* mentioned */"].Bind(wanted);
            if (!row.Step()) return null;
            ContentHash? alone = row.Blob(0) is { Length: ContentHash.SizeBytes } hash ? ContentHash.FromDigest(hash) : null;
            row.Reset();
            return alone;
        }
        catch (JournalException e) when (e.Fault == JournalFault.Corrupt)
        {
            return null;   // the payload cannot be told without it
        }
    }

    private static ContentHash? NameIn((long First, byte[] Names) block, long wanted)
    {
        long index = wanted - block.First;
        if (index < 0 || index >= block.Names.Length / ContentHash.SizeBytes) return null;
        return ContentHash.FromDigest(block.Names.AsSpan((int)index * ContentHash.SizeBytes, ContentHash.SizeBytes));
    }
}
