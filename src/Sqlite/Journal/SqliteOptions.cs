using Hhs.Actors.Journal;

namespace Hhs.Sqlite;

/// <summary>Options for opening a SQLite store.</summary>
internal sealed record SqliteOptions
{
    /// <summary>The options for an app's store. Its blocks are large, so that many versions of a long text are compressed together.</summary>
    internal static SqliteOptions Device { get; } = new() { IsDevice = true, BlockBytes = 1 << 20, PreloadedObjects = long.MaxValue };

    /// <summary>Whether an app uses the store. A new store then gets the tables for devices, and the journal compacts as it appends.</summary>
    internal bool IsDevice { get; private init; }

    /// <summary>The key, or null for a plain store. The caller has checked it with <see cref="StoreHeader.Check"/>.</summary>
    internal StoreCipher? Cipher { get; init; }

    /// <summary>Whether the store keeps a <see cref="DiskReserve"/> beside its file.</summary>
    internal bool KeepsReserve { get; init; }

    /// <summary>Receives newly quarantined records, instead of <see cref="Log"/>. It is called under the journal's write lock.</summary>
    internal Action<IReadOnlyList<QuarantinedRecord>>? Repaired { get; init; }

    /// <summary>The size limit of the file in bytes, or null for no limit.</summary>
    internal long? BytesMax { get; init; }

    /// <summary>How many of the newest objects are read at opening. The others are read when they are first used.</summary>
    internal long PreloadedObjects { get; init; } = 4096;

    /// <summary>The number of entries in a full block.</summary>
    internal int BlockEntries { get; init; } = 256;

    /// <summary>
    /// The maximum size of a compressed block's content before compression, in bytes. An entry that is larger on its own gets a block to itself.
    /// </summary>
    internal int BlockBytes { get; init; } = DefaultBlockBytes;

    /// <summary>
    /// The size limit, in bytes of data, for shrinking the file with VACUUM at opening. A larger store is not shrunk, because that would take minutes.
    /// </summary>
    internal long RewrittenBytesMax { get; init; } = 1L << 30;

    /// <summary>Whether a file of 0 bytes is refused as a lost store. If false, a new store is created in it.</summary>
    internal bool RefusesEmpty { get; init; }

    /// <summary>Receives log messages about slow operations, damage and other warnings.</summary>
    internal Action<string>? Log { get; init; }

    /// <summary>The interval between two progress messages.</summary>
    internal TimeSpan ProgressInterval { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The usual size of a block, which holds one piece of an attachment.</summary>
    internal const int DefaultBlockBytes = 128 << 10;
}
