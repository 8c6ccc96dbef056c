using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Reads that work on every store. They use one of the <see cref="JournalRoles"/> if the store has it, and otherwise plain calls.</summary>
internal static class JournalExtensions
{
    /// <summary>Returns <see cref="IJournal.Objects"/> without the logs of groups. Only work on the store as a whole, such as a backup, needs those.</summary>
    public static IReadOnlyList<ObjectSummary> ReplicatedObjects(this IJournal journal) => [.. journal.Objects.Where(one => !GroupLogs.IsLog(one.ObjectId))];

    /// <summary>Returns <see cref="IJournal.ObjectsFrom"/> without the logs of groups.</summary>
    public static IReadOnlyList<NumberedObject> ReplicatedObjectsFrom(this IJournal journal, long number) =>
        [.. journal.ObjectsFrom(number).Where(one => !GroupLogs.IsLog(one.ObjectId))];

    /// <inheritdoc cref="IPersistentJournal.ReadLog"/>
    public static StoredLog ReadLog(this IJournal journal, ContentHash objectId) =>
        journal.Persistent is { } store ? store.ReadLog(objectId) : new(StoredLogData.Empty, journal.ReadIndex(objectId));

    /// <inheritdoc cref="IPersistentJournal.TryReadPayload(ContentHash, ContentHash, long, out ReadOnlyMemory{byte})"/>
    public static bool TryReadPayload(this IJournal journal, ContentHash objectId, ContentHash entry, long number, out ReadOnlyMemory<byte> payload) =>
        journal.Persistent is { } store ? store.TryReadPayload(objectId, entry, number, out payload) : journal.TryReadPayload(objectId, entry, out payload);

    /// <summary>Returns the number of the object's records in <see cref="IJournal.Quarantine"/>.</summary>
    public static int QuarantinedOf(this IJournal journal, ContentHash objectId) =>
        journal.Persistent is { } store ? store.CountQuarantined(objectId) : journal.Quarantine.Count(record => record.ObjectId == objectId);

    /// <inheritdoc cref="IBatchJournal.GetSettings"/>
    public static Dictionary<string, ReadOnlyMemory<byte>> GetSettings(this IJournal journal, IReadOnlyCollection<string> names)
    {
        if (journal.Batches is { } batches) return batches.GetSettings(names);
        var found = new Dictionary<string, ReadOnlyMemory<byte>>(StringComparer.Ordinal);
        foreach (string name in names)
        {
            if (journal.TryGetSetting(name, out var value)) found[name] = value;
        }
        return found;
    }

    /// <inheritdoc cref="IBatchJournal.GetSummaries"/>
    public static Dictionary<ContentHash, ObjectSummary> GetSummaries(this IJournal journal, IReadOnlyCollection<ContentHash> objectIds)
    {
        if (journal.Batches is { } batches) return batches.GetSummaries(objectIds);
        var found = new Dictionary<ContentHash, ObjectSummary>();
        foreach (var id in objectIds)
        {
            if (journal.TryGetSummary(id, out var summary)) found[id] = summary;
        }
        return found;
    }
}
