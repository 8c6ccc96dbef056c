using Hhs.Model.Packing;

namespace Hhs.Model.Settling;

/// <summary>Writes the order of a whole log to a local snapshot, and rebuilds the nodes that a replay would give, without their states.</summary>
internal static class SavedOrder
{
    public static void Write<TState>(SnapshotWriter writer, Settled<TState> last) where TState : class
    {
        int[] entries = new int[last.Place + 1];   // A seal is stored as the complement of its number.
        List<(int Place, SettledVerdict Verdict)> notLive = [];
        for (var node = last; node is not null; node = node.Before)
        {
            entries[node.Place] = node.Seal == node ? ~node.Entry : node.Entry;
            if (!node.Verdict.IsLive) notLive.Add((node.Place, node.Verdict));
        }
        writer.WriteInts(entries);
        SavedVerdicts.Write(writer, notLive);
    }

    /// <summary>Returns the nodes by place.</summary>
    public static Settled<TState>[] Read<TState>(SnapshotReader reader, DagLog log, ReadOnlySpan<int> historySizes) where TState : class
    {
        var entries = reader.ReadInts();
        if (entries.Length != log.Count) throw new InvalidDataException("the snapshot has the order of another log");
        var verdicts = SavedVerdicts.Read(reader, entries.Length);
        var nodes = new Settled<TState>[entries.Length];
        Settled<TState>? node = null;
        var authority = DagVersion.Empty;
        for (int place = 0; place < entries.Length;)
        {
            int end = place;
            while (end < entries.Length - 1 && entries[end] >= 0) end++;

            // The entries up to a seal are judged with the histories of all seals so far, and the unsealed ones with the whole log.
            int seal = ~entries[end];
            if (seal < 0) authority = log.FrontierVersion;
            else if (historySizes[seal] == end + 1) authority = log.VersionOf(seal);
            else authority = log.MinimalCover(log.VersionOf([.. authority.Tips, seal]));

            for (; place <= end; place++)
            {
                bool isSeal = entries[place] < 0;
                nodes[place] = node = new(node, isSeal ? seal : entries[place], isSeal, authority, verdicts[place] ?? SettledVerdict.Live, null);
            }
        }
        return nodes;
    }
}
