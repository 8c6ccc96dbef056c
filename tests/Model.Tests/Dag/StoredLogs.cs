using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.Dag;

/// <summary>Logs as a store keeps them and gives them back.</summary>
internal static class StoredLogs
{
    /// <summary>The same log, read back from blocks of any lengths and, for its last entries, from single records.</summary>
    public static DagLog Restore(DagLog log, Random random)
    {
        int inBlocks = random.Next(log.Count + 1);
        var blocks = new List<LogBlock>();
        for (int from = 0, count; from < inBlocks; from += count) blocks.Add(Block(log, from, count = random.Next(1, inBlocks - from + 1)));
        var restored = new DagLog(new([.. Enumerable.Range(0, inBlocks).Select(log.HashOf), .. new ContentHash[random.Next(3)]], blocks), (name, _) => log.TryIndex(name, out int entry) ? log.PayloadHashOf(entry) : throw new InvalidOperationException("never asked for"));
        var keys = new TagCode.KeyPool();
        for (int entry = inBlocks; entry < log.Count; entry++)
        {
            if (!TagCode.TryDecode(TagCode.Encode(log.TagsOf(entry)), keys, out var tags)) throw new InvalidOperationException("tags");
            restored.Append(log.HeaderOf(entry), tags);
        }
        return restored;
    }

    /// <summary>Some entries of a log as one block.</summary>
    public static LogBlock Block(DagLog log, int from, int count)
    {
        JsonBuffer prev = new(), tags = new();
        for (int entry = from; entry < from + count; entry++)
        {
            Varint.Write(log.PrevOf(entry).Length, prev);
            foreach (int p in log.PrevOf(entry)) Varint.Write(entry - p, prev);
            byte[] ofEntry = TagCode.Encode(log.TagsOf(entry));
            Varint.Write(ofEntry.Length, tags);
            tags.Add(ofEntry);
        }
        return new(count, prev.Written.ToArray(), tags.Written.ToArray());
    }
}
