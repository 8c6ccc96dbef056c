using System.Globalization;
using Hhs.Actors.Journal;

namespace Hhs.Sqlite;

/// <summary>Describes how many damaged entries a store has set aside (quarantined), for warnings, logs and health checks.</summary>
internal static class QuarantineSummary
{
    /// <summary>Returns a clause such as "3 entries are missing because the store is damaged", or null if there are no records.</summary>
    internal static string? Of(IReadOnlyList<QuarantinedRecord> records)
    {
        if (records.Count == 0) return null;
        // The count may be only a lower bound: one quarantine record without an entry hash can stand for many lost entries.
        string bound = records.Any(record => record.Entry is null) ? "at least " : "";
        string entries = records.Count == 1 ? "entry is" : "entries are";
        return string.Create(CultureInfo.InvariantCulture, $"{bound}{records.Count} {entries} missing because the store is damaged");
    }

    /// <summary>Logs the records of one object that a read has just moved to quarantine.</summary>
    internal static void Log(IReadOnlyList<QuarantinedRecord> records, Action<string>? log)
    {
        if (Of(records) is { } missing) log?.Invoke($"Damage was found in object {records[0].ObjectId}: {missing}");
    }

    /// <summary>The advice to the user about missing entries.</summary>
    internal const string Advice = "Sync with a peer that has them, or restore a backup";
}
