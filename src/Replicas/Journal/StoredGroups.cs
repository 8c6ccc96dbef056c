using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Tells the groups in a store from other objects, without loading them.</summary>
internal static class StoredGroups
{
    /// <summary>Returns true if an object is stored and is a group. It reads the object's create entry.</summary>
    public static bool IsGroup(IJournal journal, ContentHash id)
    {
        try
        {
            return journal.TryReadPayload(id, id, out var json) && json.Span.IndexOf(Type) >= 0
                && LiteralReader.TryRead(json.Span, out var create, out _) && GroupType.IsCreate(create);
        }
        catch (JournalException damage) when (damage.Fault == JournalFault.DamagedRecord)
        {
            return false;
        }
    }

    /// <summary>Returns the stored size of any object, with its logs if it is a group.</summary>
    public static long BytesOf(IJournal journal, ContentHash id) => GroupLogs.BytesOf(journal, id, GroupLogs.Of(journal, id));

    /// <summary>Returns the entry counts of stored objects. That of a group includes its logs, so that it changes with each write.</summary>
    public static Dictionary<ContentHash, long> EntryCountsOf(IJournal journal, IReadOnlyList<ContentHash> ids)
    {
        var logs = GroupLogs.All(journal);
        var stored = journal.GetSummaries([.. ids, .. ids.SelectMany(id => logs[id]).Select(log => log.Id)]);
        return ids.Distinct().Where(stored.ContainsKey).ToDictionary(id => id, id => CountOf(id) + logs[id].Sum(log => CountOf(log.Id)));

        long CountOf(ContentHash id) => stored.TryGetValue(id, out var summary) ? summary.EntryCount : 0;
    }

    private static ReadOnlySpan<byte> Type => "hhs-actors/group_v1"u8;
}
