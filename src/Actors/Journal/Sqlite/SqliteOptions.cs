namespace Hhs.Actors.Journal;

/// <summary>Options for opening a SQLite store.</summary>
internal sealed record SqliteOptions
{
    /// <summary>Size that the file may grow to.</summary>
    internal long? BytesMax { get; init; }

    /// <summary>Entries that fill a block.</summary>
    internal int BlockEntries { get; init; } = 256;

    /// <summary>Bytes of payloads, tags and predecessors that fill a block before that. A single entry may have more.</summary>
    internal int BlockBytes { get; init; } = 128 << 10;

    /// <summary>Most bytes in use of a store that is written anew to give space back. With more, its opening would take minutes.</summary>
    internal long RewrittenBytesMax { get; init; } = 1L << 30;

    /// <summary>Whether a file of 0 bytes is a store that was lost, and not a place for a new one.</summary>
    internal bool RefusesEmpty { get; init; }

    /// <summary>Told what takes long, in whole sentences.</summary>
    internal Action<string>? Tell { get; init; }

    /// <summary>Time between two of these.</summary>
    internal TimeSpan TellEvery { get; init; } = TimeSpan.FromSeconds(2);
}
