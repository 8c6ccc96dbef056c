using Hhs.Login;

namespace Hhs.Hosting;

/// <summary>Adds saved writes whose entries no collection has any more to the report of a recovery.</summary>
internal static class LostWriteFindings
{
    /// <summary>Reports each write by itself, so that the lists of several devices merge. Many writes share findings, because those are limited.</summary>
    /// <returns>False if the report is full.</returns>
    public static bool Report(ServerRecovery recovery, string name, IReadOnlyList<ListedWrite> writes, string reason, string? listedBy = null)
    {
        var groups = ListedWrite.InGroups(writes);
        bool isEachAlone = writes.Count <= SingleWritesMax && !recovery.Findings.IsCrowded;
        if (isEachAlone) groups = groups.SelectMany(group => group).Select(write => new List<ListedWrite> { write });
        return groups.All(group =>
        {
            string subject = group is [var only] ? $"The saved write {only.Entry} was" : $"{group.Count} saved writes were";
            return recovery.Report(RecoveryFindingKind.WriteNotApplied, name, $"{subject} not applied, because {reason}.", ContentsOf(group), listedBy);
        });
    }

    /// <summary>Reports the writes for which a returning generation or a repeated deletion has no place.</summary>
    public static void ReportLate(ServerRecovery recovery, string name, IReadOnlyList<ListedWrite> writes) =>
        Report(recovery, name, writes, "the restored server did not yet know that the data had been erased");

    /// <summary>Reports the keys of the items that a lost generation lacks. They get one finding, so that they cannot fill the report.</summary>
    public static void ReportAbsent(ServerRecovery recovery, string name, IReadOnlyList<string> keys, string? listedBy)
    {
        if (ListedWrite.InGroups(keys.Select(key => new ListedWrite(default, key, ""))).FirstOrDefault() is not { } shown) return;
        string description = $"Removed items may be back: a device's copy from before the restore lacks {keys.Count} of the present items. "
            + "Each of them was either removed after the backup, or added after the restore. The contents name their keys.";
        recovery.Report(RecoveryFindingKind.Other, name, description, string.Join('\n', shown.Select(item => item.Key)), listedBy);
    }

    /// <summary>Reports refused writes that may count. It names only their entries, because a refused value must not reach the store.</summary>
    public static void ReportRefused(ServerRecovery recovery, string name, string? userId, IReadOnlyList<ContentHash> entries)
    {
        string author = userId is null ? "a user" : $"the user '{userId}'";
        string description = $"The restored server has refused writes of {author}, whose saved writes came back later in a newer generation. "
            + "The refused writes may be among them. They then count, although their author sees them as rejected, and may repeat them.";
        recovery.Report(RecoveryFindingKind.Other, name, description, string.Join('\n', entries.Take(RefusedEntriesMax)));
    }

    public static string ContentsOf(IEnumerable<ListedWrite> writes) => string.Join('\n', writes.Select(LineOf));

    private static string LineOf(ListedWrite write) => (write.Key.Length == 0 ? "" : $"{write.Key}: ") + (write.Json.Length == 0 ? "(removed)" : write.Json);

    private const int SingleWritesMax = 50, RefusedEntriesMax = 1000;
}
