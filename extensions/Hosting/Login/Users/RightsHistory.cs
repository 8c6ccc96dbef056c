using System.Text;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Records what a writer of one collection was allowed to read at some time in the past.</summary>
/// <param name="Entries">The number of entries in that collection at the time. The record applies to those entries.</param>
/// <param name="Readable">The collections that the writer could read.</param>
internal sealed record PastRights(long Entries, IReadOnlyList<ContentHash> Readable);

/// <summary>
/// Stores which collections each writer could read in the past. A writer can copy a file reference into another collection.
/// <see cref="AttachmentAccess"/> later uses this history to check that the writer could read the file at that time.
/// </summary>
/// <remarks>
/// Before a user's rights change, a snapshot of the rights is stored for each collection that the user may write to.
/// It is skipped if the collection has no attachments, or has not grown since the last snapshot.
/// Snapshots are stored under the writer's signing key, so they remain after the device is removed.
/// </remarks>
internal sealed class RightsHistory(IJournal journal)
{
    /// <summary>
    /// Returns the stored snapshots of read access for one writer of a collection, oldest first.
    /// The writer's current rights apply to any entries that are newer than the last snapshot.
    /// </summary>
    public List<PastRights> Of(ContentHash collection, KeyId writer) =>
    [
        .. journal.Settings(PrefixOf(collection, writer)).Select(setting => Encoding.UTF8.GetString(setting.Value.Span).Split(' '))
            .Select(parts => new PastRights(long.Parse(parts[0], null), [.. parts[1..].Select(id => ContentHash.Parse(id))])).OrderBy(past => past.Entries),
    ];

    /// <summary>Stores a snapshot of a user's rights, which are about to change.</summary>
    public void Snapshot(IReadOnlyList<DeviceRight> rights)
    {
        var withFiles = rights.Where(right => ReferenceMarkers.Has(journal, right.Object)).ToList();
        string readable = string.Join(' ', withFiles.Select(right => right.Object).Distinct());
        foreach (var right in withFiles)
        {
            if (right.Writer is not { } writer) continue;
            // The storage key includes the collection's size in bytes.
            // If that key already exists, the collection has not grown since the last snapshot, so its log need not be read.
            string key = $"{PrefixOf(right.Object, writer)}{journal.BytesOf(right.Object):D19}";
            if (journal.TryGetSetting(key, out _)) continue;
            var log = journal.ReadLog(right.Object);
            journal.PutSetting(key, Encoding.UTF8.GetBytes($"{log.Start.Count + log.Rest.Count()} {readable}"));
        }
    }

    private static string PrefixOf(ContentHash collection, KeyId writer) => $"{ServerKeys.Readable}{collection}/{writer}/";
}
