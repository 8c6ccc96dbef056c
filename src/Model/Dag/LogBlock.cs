namespace Hhs.Model.Dag;

/// <summary>The first entries of a log as a store gives them back: without what only their payloads tell.</summary>
/// <param name="Names">Their hashes. There may be room behind them, for entries to come; whoever takes the log up takes the array over.</param>
/// <param name="Blocks">All else, in parts that follow one another.</param>
internal sealed record LogStart(ContentHash[] Names, IReadOnlyList<LogBlock> Blocks)
{
    public static readonly LogStart Empty = new([], []);

    /// <summary>How many entries there are.</summary>
    public int Count { get; } = Blocks.Sum(block => block.Count);
}

/// <summary>Predecessors and tags of entries that follow one another in a log.</summary>
/// <param name="Count">How many there are.</param>
/// <param name="Prev">For each a varint of how many predecessors it has, and for each of those how far back it is in the log.</param>
/// <param name="Tags">For each a varint of the length of its tags, and these as <see cref="TagCode"/> writes them.</param>
internal sealed record LogBlock(int Count, ReadOnlyMemory<byte> Prev, ReadOnlyMemory<byte> Tags);
