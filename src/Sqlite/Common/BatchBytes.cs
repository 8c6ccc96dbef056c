using Hhs.Actors.Journal;

namespace Hhs.Sqlite;

/// <summary>Estimates the stored size of a batch, for queue limits and metrics.</summary>
internal static class BatchBytes
{
    /// <summary>Returns the estimate in bytes.</summary>
    public static long Of(ObjectBatch batch) => batch.Entries.Sum(entry => (long)entry.Payload.Length + entry.Tags.Length + EntryOverheadBytes);

    private const int EntryOverheadBytes = 256;   // This is the approximate size of a record's header, keys and checksums.
}
