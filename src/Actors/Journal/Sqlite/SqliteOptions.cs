namespace Hhs.Actors.Journal;

/// <summary>Options for opening a SQLite store.</summary>
internal sealed record SqliteOptions
{
    /// <summary>The size limit of the file in bytes, or null for no limit.</summary>
    internal long? BytesMax { get; init; }

    /// <summary>The number of entries in a full block.</summary>
    internal int BlockEntries { get; init; } = 256;

    /// <summary>The bytes of payloads, tags and predecessors at which a block is full, even with fewer entries. A single entry may be larger.</summary>
    internal int BlockBytes { get; init; } = 128 << 10;

    /// <summary>The most data, in bytes, that a store may hold to be shrunk at opening. A larger rewrite would take minutes.</summary>
    internal long RewrittenBytesMax { get; init; } = 1L << 30;

    /// <summary>Whether a file of 0 bytes is refused as a lost store. If false, a new store is created in it.</summary>
    internal bool RefusesEmpty { get; init; }

    /// <summary>Receives log messages about slow operations, damage and other warnings.</summary>
    internal Action<string>? Log { get; init; }

    /// <summary>The interval between two progress messages.</summary>
    internal TimeSpan ProgressInterval { get; init; } = TimeSpan.FromSeconds(2);
}
