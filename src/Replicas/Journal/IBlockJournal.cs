using Hhs.Model.Dag;

namespace Hhs.Actors.Journal;

/// <summary>A journal that stores most of a log in blocks of many entries, and returns those blocks without unpacking them into records.</summary>
/// <remarks>
/// These members are not in <see cref="IJournal"/>, because an app may wrap a journal in a generated proxy, which cannot implement internal members.
/// </remarks>
internal interface IBlockJournal : IJournal
{
    /// <summary>Reads an object's log from one consistent snapshot, for loading the object.</summary>
    /// <remarks>It works like <see cref="IJournal.ReadIndex"/>, but damaged blocks are quarantined before the call returns.</remarks>
    StoredLog ReadLog(ContentHash objectId);

    /// <summary>Reads a payload like <see cref="IJournal.TryReadPayload"/>. The entry's index in the log is a hint where to search first.</summary>
    bool TryReadPayload(ContentHash objectId, ContentHash entry, long number, out ReadOnlyMemory<byte> payload);
}

/// <summary>Extension methods that offer the members of <see cref="IBlockJournal"/> on every journal.</summary>
internal static class BlockJournal
{
    public static StoredLog ReadLog(this IJournal journal, ContentHash objectId) =>
        journal is IBlockJournal blocks ? blocks.ReadLog(objectId) : new(StoredLogData.Empty, journal.ReadIndex(objectId));

    public static bool TryReadPayload(this IJournal journal, ContentHash objectId, ContentHash entry, long number, out ReadOnlyMemory<byte> payload) =>
        journal is IBlockJournal blocks ? blocks.TryReadPayload(objectId, entry, number, out payload) : journal.TryReadPayload(objectId, entry, out payload);
}
