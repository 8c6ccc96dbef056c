using Hhs.Actors.Attachments;

namespace Hhs.Replicas;

/// <summary>Queries for the attachments that objects refer to. Each query reads the objects again.</summary>
internal sealed class AttachmentInventory(
    AttachmentManagerSetup setup, SerialQueue queue, AttachmentRecords records, ReferenceIndex references, StoreSearch search, RemoteCopies copies)
{
    /// <summary>
    /// Lists the attachments of an object, sorted by file name.
    /// If <paramref name="objectId"/> is null, it lists those of all objects, except objects that are only hosted as a relay.
    /// </summary>
    public async Task<IReadOnlyList<ListedAttachment>> ListAsync(ContentHash? objectId)
    {
        var found = await queue.Resume(ReferencesInAsync(await queue.Resume(ObjectsAsync(objectId))));
        var previews = found.Select(one => one.Preview?.Id).ToHashSet();
        var all = found.DistinctBy(one => one.Id).ToList();
        await queue.WaitAtMost(RemoteCopies.RefreshTimeout, copies.RefreshAsync(all.Select(one => one.Id)));
        var counts = setup.Journal.GetSummaries(all.ConvertAll(one => one.Id)).ToDictionary(stored => stored.Key, stored => stored.Value.EntryCount);
        var attachments = records.StoredIds;
        return [.. all.Select(StatusOf)];

        ListedAttachment StatusOf(Attachment one)
        {
            long storedBytes = attachments.Contains(one.Id) ? one.BytesStoredIn(counts.GetValueOrDefault(one.Id)) : 0;
            return new(one, storedBytes, copies.IsConfirmed(one)) { IsPreview = previews.Contains(one.Id) };
        }
    }

    /// <summary>Counts the referenced attachments that are incomplete, and the private objects that could not be read in full.</summary>
    public async Task<(int Lacking, int Unread)> CountMissingAsync()
    {
        var counts = setup.Journal.Objects.ToDictionary(stored => stored.ObjectId, stored => stored.EntryCount);
        var (missing, unread) = (new HashSet<ContentHash>(), 0);
        foreach (var id in references.OwnMarked)
        {
            var scanResult = await queue.Resume(references.ScanWithoutIndexingAsync(id, []));
            if (!scanResult.IsWhole && PrivateObjects.HasMembers(setup.Journal, id)) unread++;
            foreach (var (file, size) in scanResult.Ids.Zip(scanResult.Sizes))
                if (size > 0 && counts.GetValueOrDefault(file) <= PieceCodec.CountOf(size)) missing.Add(file);
        }
        return (missing.Count, unread);
    }

    /// <summary>Returns every reference in the given objects, sorted by file name. An attachment may occur more than once.</summary>
    public async Task<List<Attachment>> ReferencesInAsync(IReadOnlyList<ContentHash> objects)
    {
        var found = new List<Attachment>();
        foreach (var id in objects)
            found.AddRange((await queue.Resume(references.ScanAsync(id, [], inFull: true))).References.SelectMany(map => Attachment.FindIn(map).Take(1)));
        return [.. found.OrderBy(one => one.Name, StringComparer.Ordinal).ThenBy(one => one.Id)];
    }

    /// <summary>
    /// Returns the objects to examine: only <paramref name="objectId"/> if it is given.
    /// Otherwise all objects that may refer to attachments, except those only hosted as a relay.
    /// </summary>
    public async Task<IReadOnlyList<ContentHash>> ObjectsAsync(ContentHash? objectId)
    {
        if (objectId is { } one) return [one];
        await queue.Resume(search.CatchUpAsync(new(queue, isAwaited: true)));
        return references.OwnMarked;
    }

    /// <summary>Returns whether an object may refer to attachments. It checks a stored flag, because reading a large object takes seconds.</summary>
    /// <remarks>
    /// The result is always true for an encrypted object. Its references can become readable when a key arrives, which does not set the flag.
    /// </remarks>
    public bool MayHaveReferences(ContentHash id) => ReferenceMarkers.Has(setup.Journal, id) || PrivateObjects.IsPrivate(setup.Journal, id);
}
