namespace Hhs.Loop;

/// <summary>Decides when and how a <see cref="FileJournal"/> packs entries into blocks.</summary>
internal sealed record PackingOptions
{
    public static PackingOptions Default { get; } = new();

    /// <summary>Leaves a file in the format of earlier releases, which has only a log.</summary>
    public static PackingOptions Never { get; } = new() { LogBytes = long.MaxValue };

    /// <summary>The length of the log at which a checkpoint is due. Each start replays the log.</summary>
    public long LogBytes { get; init; } = 256 << 10;

    /// <summary>The size of a full block before compression. A block can reach twice this size, plus its last entry.</summary>
    public int BlockBytes { get; init; } = 128 << 10;

    /// <summary>The level of Deflate; 0 for no compression. Level 6 saves a tenth more, and takes more than twice as long.</summary>
    public int CompressionLevel { get; init; } = 2;
}
