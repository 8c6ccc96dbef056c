using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Hosting;

/// <summary>The collections that a writer could read while the written collection had fewer than <c>Entries</c> entries.</summary>
internal sealed record PastRights(long Entries, IReadOnlyList<ContentHash> Readable);

/// <summary>Stores the earlier rights of writers, so that <see cref="AttachmentAccess"/> can check a copied reference after the rights have changed.</summary>
/// <remarks>
/// Before a user's rights change, each collection that the user writes gets a snapshot, if it has grown since the last one.
/// A snapshot is stored by the writer's key, so it outlasts the device. Collections without attachments are left out.
/// </remarks>
internal sealed class RightsHistory(IJournal journal)
{
    /// <summary>Returns the snapshots of a writer in a collection, oldest first. The current rights apply to the entries after the last snapshot.</summary>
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
            // The key contains the collection's size, which shows whether the collection has grown without reading its log.
            string key = $"{PrefixOf(right.Object, writer)}{journal.BytesOf(right.Object):D19}";
            if (journal.TryGetSetting(key, out _)) continue;
            var log = journal.ReadLog(right.Object);
            journal.PutSetting(key, Encoding.UTF8.GetBytes($"{log.Start.Count + log.Rest.Count()} {readable}"));
        }
    }

    private static string PrefixOf(ContentHash collection, KeyId writer) => $"{StoreKeys.Login}readable/{collection}/{writer}/";
}
