using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Finds objects and files that no peer may have, before a sign-out deletes the store. The login checks its server's collections itself.</summary>
internal sealed class LocalDataCheck(OpenObjects objects, Device device, Predicate<ContentHash> isOfServer)
{
    /// <summary>Returns the error of a sign-out that would lose data.</summary>
    public static HhsException Refusal(string loss) => new(new(RejectCode.Declined, $"{loss}, or sign out with 'lose'"));

    /// <summary>Does the slow work, such as asking peers.</summary>
    /// <param name="unreferencedFiles">The number of files in no item. Count them first, so that a file that gets its item meanwhile is still found.</param>
    /// <param name="isCheckedByLogin">Gets an object and one of its files. Returns true if the login's own check covers that file.</param>
    /// <returns>A function that finishes the check on the event loop. It returns a description of the data at risk, or null.</returns>
    public async Task<Func<string?>> BeginAsync(int unreferencedFiles, Func<ContentHash, ContentHash, bool> isCheckedByLogin)
    {
        var others = await Loop.GetAsync(OtherObjects).ConfigureAwait(false);
        var lastCopy = await FindLastCopyAsync(others.Select(other => other.Id)).ConfigureAwait(false);
        int sharedFiles = await device.Attachments.CountSharedLocalOnlyAsync(isCheckedByLogin).ConfigureAwait(false);
        return () =>
        {
            if (others.Where(each => each.Id == lastCopy).Concat(OtherObjects().Except(others)).ToList() is [var other, ..])
                return $"{NameOf(other.Id)} may be on this device only: sync it with a peer or delete it first";
            if (sharedFiles > 0) return $"{sharedFiles} of your files may be on this device only: sync them with a peer first";
            return unreferencedFiles > 0 ? $"{unreferencedFiles} of your files are not in any item yet: save them in items first" : null;
        };
    }

    private EventLoop Loop => objects.Loop;

    private IJournal Journal => objects.Journal;

    // Returns the first object that may exist only on this device. The objects are checked one at a time, because a check may load its object.
    private async Task<ContentHash?> FindLastCopyAsync(IEnumerable<ContentHash> ids)
    {
        foreach (var id in ids)
        {
            bool isAtPeer = await Loop.GetAsync(() => objects.Unloaded.Find(id) is { IsGroup: false, Progress: { Peers: > 0, Untaken: 0 } })
                .ConfigureAwait(false);
            if (isAtPeer && await device.Attachments.LocalOnlyAsync(id, default).ConfigureAwait(false) is []) continue;
            if (await device.LossByDropAsync(id, default).ConfigureAwait(false) is not null) return id;
        }
        return null;
    }

    // Returns the objects that the app's server does not store: local, encrypted and invited objects.
    // Attachments are skipped, because they are checked together with the objects that use them.
    // An object with only one entry is skipped, because it was never written to. The entries of a group include those of its logs.
    // The user's index of encrypted objects is skipped, because it has no data of its own.
    private List<(ContentHash Id, long Entries)> OtherObjects()
    {
        var skipped = AttachmentIndex.All(Journal).Keys.Concat(PrivateObjects.HomesIn(Journal)).ToHashSet();
        var groupOfLog = GroupLogs.GroupsByLog(Journal);
        return
        [
            .. Journal.Objects.GroupBy(stored => groupOfLog.GetValueOrDefault(stored.ObjectId, stored.ObjectId), stored => stored.EntryCount)
                .Select(counts => (Id: counts.Key, Entries: counts.Sum()))
                .Where(item => item.Entries > 1 && !skipped.Contains(item.Id) && !isOfServer(item.Id)),
        ];
    }

    private string NameOf(ContentHash id) =>
        new LocalNames(Journal).All.FirstOrDefault(item => item.Id == id).Name is { } name ? $"'{name}'" : $"object {id}";
}
