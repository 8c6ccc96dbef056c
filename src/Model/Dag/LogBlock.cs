namespace Hhs.Model;

/// <summary>The stored entries of a log, from the first entry on, without their payloads and payload hashes.</summary>
/// <param name="Hashes">The entries' hashes. The array may have spare capacity for later entries. The restored log takes ownership of it.</param>
/// <param name="Blocks">The entries' predecessors and tags, in consecutive blocks.</param>
internal sealed record StoredLogData(ContentHash[] Hashes, IReadOnlyList<LogBlock> Blocks)
{
    public static readonly StoredLogData Empty = new([], []);

    /// <summary>The number of entries.</summary>
    public int Count { get; } = Blocks.Sum(block => block.Count);
}

/// <summary>The encoded predecessors and tags of consecutive entries in a log.</summary>
/// <param name="Count">The number of entries.</param>
/// <param name="Prev">For each entry, the number of predecessors as a varint, then one varint for each predecessor's distance back in the log.</param>
/// <param name="Tags">For each entry, the byte length of its tags as a varint, then the tags as <see cref="TagCode"/> encodes them.</param>
internal sealed record LogBlock(int Count, ReadOnlyMemory<byte> Prev, ReadOnlyMemory<byte> Tags);
