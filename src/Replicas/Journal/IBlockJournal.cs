using Hhs.Model.Dag;

namespace Hhs.Actors.Journal;

/// <summary>Journal that keeps most of a log in blocks of many entries, and hands these over as they are.</summary>
/// <remarks>No members of <see cref="IJournal"/>: a host app may wrap a journal in a generated proxy, which cannot have members that it does not see.</remarks>
internal interface IBlockJournal : IJournal
{
    /// <summary>One object's log for reopening it, out of one snapshot.</summary>
    /// <remarks>As <see cref="IJournal.ReadIndex"/>; what is damaged in blocks is in quarantine before this returns.</remarks>
    StoredLog ReadLog(ContentHash objectId);

    /// <summary>As the other, told where in the log the entry is: a store that goes by places looks there first.</summary>
    bool TryReadPayload(ContentHash objectId, ContentHash entry, long number, out ReadOnlyMemory<byte> payload);
}

/// <summary>The same for every journal.</summary>
internal static class BlockJournal
{
    public static StoredLog ReadLog(this IJournal journal, ContentHash objectId) =>
        journal is IBlockJournal blocks ? blocks.ReadLog(objectId) : new(LogStart.Empty, journal.ReadIndex(objectId));

    public static bool TryReadPayload(this IJournal journal, ContentHash objectId, ContentHash entry, long number, out ReadOnlyMemory<byte> payload) =>
        journal is IBlockJournal blocks ? blocks.TryReadPayload(objectId, entry, number, out payload) : journal.TryReadPayload(objectId, entry, out payload);
}
