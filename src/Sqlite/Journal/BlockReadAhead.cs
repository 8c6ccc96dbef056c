using Hhs.Actors.Journal;

namespace Hhs.Sqlite;

/// <summary>Unpacks the next block on another thread while a device reads a log in order, as it does for a map's first query.</summary>
/// <remarks>The other thread only decompresses bytes that are in memory, so it may outlive the store.</remarks>
internal sealed class BlockReadAhead
{
    private Ahead? _ahead;
    private long _lastEnd = -1;   // The place after the block that was read last.

    /// <summary>Returns the block that was read ahead if it has the entry at that place. Otherwise returns null.</summary>
    /// <param name="session">The caller's connection, which reads the block after the returned one.</param>
    /// <param name="objectId">The entry's object.</param>
    /// <param name="place">The entry's place.</param>
    /// <param name="entry">The entry.</param>
    /// <param name="generation">The <see cref="UnpackedBlockCache.Generation"/>, which changes when blocks are rewritten.</param>
    internal UnpackedBlock? Take(SqliteSession session, ContentHash objectId, long place, ContentHash entry, long generation)
    {
        if (Interlocked.Exchange(ref _ahead, null) is not { } ahead) return null;
        if (ahead.Generation != generation || !ahead.Block.Contains(place, entry)) return null;
        OnRead(session, objectId, ahead.Block, generation);
        return ahead.Unpacking.GetAwaiter().GetResult();
    }

    /// <summary>Starts unpacking the next block, if <paramref name="block"/> follows the block that was read last.</summary>
    internal void OnRead(SqliteSession session, ContentHash objectId, SqliteBlock block, long generation)
    {
        long end = block.Place + block.Count;
        bool isInOrder = Interlocked.Exchange(ref _lastEnd, end) == block.Place;
        if (isInOrder && block.Count > 1 && ReadIfIntact(session, objectId, end) is { } next) _ahead = new(next, generation, Task.Run(next.UnpackAlone));
    }

    // Damage in the next block must not fail the read of this one.
    private static SqliteBlock? ReadIfIntact(SqliteSession session, ContentHash objectId, long place)
    {
        try
        {
            return SqliteBlock.At(session, objectId, place) is { IsIntact: true } block ? block : null;
        }
        catch (JournalException)
        {
            return null;
        }
    }

    private sealed record Ahead(SqliteBlock Block, long Generation, Task<UnpackedBlock?> Unpacking);
}
