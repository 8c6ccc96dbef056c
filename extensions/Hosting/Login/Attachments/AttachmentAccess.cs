using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>
/// Decides which attached files one logged-in device may download. A file is available to those who may read the first object that referred to it.
/// </summary>
/// <remarks>
/// Any writer can copy a file reference into a second object.
/// The readers of the second object get the file only if that writer had access to the file when the copy reached the server.
/// This is checked later, when a device asks for the file. So <see cref="RightsHistory"/> supplies the rights that the writer had at the time.
/// </remarks>
internal sealed class AttachmentAccess(IServerObjects server)
{
    private readonly LoginRecords _records = new(server.Journal);
    private readonly RightsHistory _history = new(server.Journal);
    private readonly AttachmentRecords _attachments = new(server.Journal);
    // Prevents repeating a download check when nothing has changed.
    // The check reads the objects that refer to a file without approval to share it.
    // This maps each file to the total size of those objects at the last check. The check runs again only if that size changes.
    private readonly Dictionary<ContentHash, long> _checkedSizes = [];

    /// <summary>
    /// Returns true if the device may download a file now.
    /// If the answer requires reading object logs, it returns false and requests <see cref="DecideAsync"/>. The device asks again later.
    /// </summary>
    public bool MayDownload(ContentHash file, bool isVisited, IReadOnlySet<string> openObjects, Action requestCheck)
    {
        if (_attachments.Find(file) is not { Referrers.Count: > 0 } record) return isVisited;
        if (SourcesOf(record).Any(id => openObjects.Contains($"{id}"))) return true;
        if (!record.Referrers.Any(id => openObjects.Contains($"{id}"))) return false;
        long size = UndecidedOf(record).Sum(server.Journal.BytesOf);
        if (_checkedSizes.GetValueOrDefault(file) == size) return false;
        _checkedSizes[file] = size;
        requestCheck();
        return false;
    }

    /// <summary>Returns true if the readers of an object are known to have access to a file.</summary>
    public bool IsAvailableIn(ContentHash file, ContentHash id) => _attachments.Find(file) is { } record && SourcesOf(record).Contains(id);

    /// <summary>Checks the copied references to files. If a copy is approved, the readers of its object may download the file.</summary>
    /// <remarks>A reference can be copied from object A to B, and then from B to C. So this also checks objects that the device has not opened.</remarks>
    public async Task DecideAsync(IEnumerable<ContentHash> files)
    {
        var objects = files.Select(_attachments.Find).OfType<AttachmentRecord>().SelectMany(UndecidedOf).ToHashSet();
        var copies = new List<Copy>();
        foreach (var id in objects.Where(id => server.Journal.Contains(id, id))) copies.AddRange(await CopiesInAsync(id).ConfigureAwait(false));
        while (copies.RemoveAll(TryAllow) > 0)
        {
            // Repeat until nothing changes, because approving one copied file reference can justify another reference that was copied from it.
        }
    }

    private IEnumerable<ContentHash> SourcesOf(AttachmentRecord record) =>
        record.Referrers.Where((id, position) => position == 0 || _records.IsCopied(record.Id, id));

    private IEnumerable<ContentHash> UndecidedOf(AttachmentRecord record) => record.Referrers.Except(SourcesOf(record));

    private async Task<List<Copy>> CopiesInAsync(ContentHash id)
    {
        var found = new List<(AttachmentRecord File, KeyId Author, long Index)>();
        var references = new NewReferences();
        long index = -1;
        await foreach (var entry in (await server.OpenAsync(id).ConfigureAwait(false)).LogAsync().ConfigureAwait(false))
        {
            index++;
            if (entry.Payload is not Literal.Map payload || !KeyId.TryParse(payload.Text(SignedPayload.Author), out var author)) continue;
            var files = references.In(payload);
            // When the server forgets a history, it signs its users' references without vouching for them. See CollectionFiles.
            if (author == server.Identity.KeyId && CollectionCopy.IsCopied(payload)) continue;
            foreach (var file in files)
            {
                if (_attachments.Find(file) is { Referrers: [var first, ..] } record && first != id) found.Add((record, author, index));
            }
        }
        var copies = new List<Copy>();
        foreach (var written in found.GroupBy(one => one.Author))
        {
            // The author's rights can change at this very moment.
            // A change first saves the old rights in the history, and then takes effect.
            // So read the current rights first and the history second: if they have changed, the history already has the old rights.
            ContentHash[] currentlyReadable = _records.OwnerOf(written.Key) is { } user ? [.. _records.RightsOf(user).Select(right => right.Object)] : [];
            var history = _history.Of(id, written.Key);
            copies.AddRange(written.Select(one =>
                new Copy(one.File, id, one.Author, history.Find(past => one.Index < past.Entries)?.Readable ?? currentlyReadable)));
        }
        return copies;
    }

    private bool TryAllow(Copy copy)
    {
        bool isAllowed = copy.Author == server.Identity.KeyId || SourcesOf(copy.File).Intersect(copy.Readable).Any();
        if (isAllowed) _records.SetCopied(copy.File.Id, copy.To);
        return isAllowed;
    }

    /// <summary>A file reference that was copied from one object into another.</summary>
    /// <param name="File">The file.</param>
    /// <param name="To">The object that received the copy.</param>
    /// <param name="Author">The key that wrote the copy.</param>
    /// <param name="Readable">The objects that the author could read when the copy reached the server.</param>
    private sealed record Copy(AttachmentRecord File, ContentHash To, KeyId Author, IReadOnlyList<ContentHash> Readable);
}
