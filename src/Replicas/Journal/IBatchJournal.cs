using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>A journal for which each call is a round trip to a server, and that therefore handles many objects or settings in one call.</summary>
internal interface IBatchJournal : IJournal
{
    /// <summary>Reads settings by their names. Those that do not exist are left out.</summary>
    Dictionary<string, ReadOnlyMemory<byte>> GetSettings(IReadOnlyCollection<string> names);

    /// <summary>Reads the summaries of objects. Objects without entries are left out.</summary>
    Dictionary<ContentHash, ObjectSummary> GetSummaries(IReadOnlyCollection<ContentHash> objectIds);

    /// <summary>Reads the sizes of objects, as <see cref="IJournal.BytesOf"/> counts them. Unknown objects are left out.</summary>
    Dictionary<ContentHash, long> GetSizes(IReadOnlyCollection<ContentHash> objectIds);

    /// <summary>Reads the whole logs of objects, with their payloads. Objects that are unknown, too large or damaged are left out.</summary>
    Dictionary<ContentHash, List<JournalEntry>> ReadLogs(IReadOnlyCollection<ContentHash> objectIds, long objectBytesMax);

    /// <summary>Reads an entry's payload, and the small payloads in its block of <see cref="BlockEntries"/> entries. Damaged ones are left out.</summary>
    List<(ContentHash Entry, ReadOnlyMemory<byte> Payload)> ReadPayloadsAround(ContentHash objectId, ContentHash entry, int payloadBytesMax);

    /// <summary>Ends the epochs of objects as <see cref="IJournal.Acquire"/> does, but makes nobody their writer.</summary>
    /// <returns>The objects that were fenced. Those that are unknown, or locked by a running commit, are left out.</returns>
    HashSet<ContentHash> FenceWriters(IReadOnlyCollection<ContentHash> objectIds);

    const int BlockEntries = 64;
}
