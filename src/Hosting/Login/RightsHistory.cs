using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Hosting;

/// <summary>
/// A snapshot of a user's read access, stored for a collection that the user writes to.
/// <c>Readable</c> lists the collections that the user could read.
/// <c>Entries</c> is the length of the written collection's log at that time, so the snapshot applies to earlier entries.
/// </summary>
internal sealed record PastRights(long Entries, IReadOnlyList<ContentHash> Readable);

/// <summary>
/// Stores which collections each writer could read in the past.
/// <see cref="AttachmentAccess"/> needs this to decide whether a writer had access to a file when copying its reference into another collection.
/// </summary>
/// <remarks>
/// Before a user's rights change, a snapshot of the rights is stored for each collection that the user may write to.
/// It is skipped if the collection has no attachments, or has not grown since the last snapshot.
/// Snapshots are stored under the writer's signing key, so they remain after the device is removed.
/// </remarks>
internal sealed class RightsHistory(IJournal journal)
{
    /// <summary>
    /// Returns the snapshots of a writer's past read access that are stored for a collection, oldest first.
    /// For the collection's entries after the last snapshot, the writer's current rights apply.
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

    private static string PrefixOf(ContentHash collection, KeyId writer) => $"{StoreKeys.Login}readable/{collection}/{writer}/";
}
