using Hhs.Actors.Journal;
using Hhs.Actors.Private;
using Hhs.Model.Types.Attachments;

namespace Hhs.Actors.Attachments;

/// <summary>Queries for the attachments that objects refer to. Each query reads the objects again.</summary>
internal sealed class AttachmentInventory(
    KeeperSetup setup, Turns turns, KeptRecords records, NamingObjects names, StoreSearch search, RemoteCopies copies)
{
    /// <summary>Lists the attachments of an object, sorted by file name. Null selects all of this device's own objects.</summary>
    public async Task<IReadOnlyList<KeptAttachment>> ListAsync(ContentHash? of)
    {
        var found = await turns.Back(NamedByAsync(await turns.Back(ObjectsAsync(of))));
        var previews = found.Select(one => one.Preview?.Id).ToHashSet();
        var all = found.DistinctBy(one => one.Id).ToList();
        await turns.AtMost(RemoteCopies.RefreshTimeout, copies.RefreshAsync(all.Select(one => one.Id)));
        var counts = setup.Journal.Objects.ToDictionary(stored => stored.ObjectId, stored => stored.EntryCount);
        var attachments = records.Stored;
        return [.. all.Select(Of)];

        KeptAttachment Of(Attachment one)
        {
            long here = attachments.Contains(one.Id) ? one.BytesIn(counts.GetValueOrDefault(one.Id)) : 0;
            return new(one, here, copies.IsConfirmed(one)) { IsPreview = previews.Contains(one.Id) };
        }
    }

    /// <summary>Counts the referenced attachments that are incomplete, and the private objects that could not be read in full.</summary>
    public async Task<(int Lacking, int Unread)> CountMissingAsync()
    {
        var counts = setup.Journal.Objects.ToDictionary(stored => stored.ObjectId, stored => stored.EntryCount);
        var (lacking, unread) = (new HashSet<ContentHash>(), 0);
        foreach (var id in names.OwnMarked)
        {
            var naming = await turns.Back(names.ReadOnlyAsync(id, []));
            if (!naming.IsWhole && PrivateObjects.Is(setup.Journal, id)) unread++;
            foreach (var (file, size) in naming.Ids.Zip(naming.Sizes))
                if (size > 0 && counts.GetValueOrDefault(file) <= Pieces.CountOf(size)) lacking.Add(file);
        }
        return (lacking.Count, unread);
    }

    /// <summary>Returns every reference in the given objects, sorted by file name. An attachment may occur more than once.</summary>
    public async Task<List<Attachment>> NamedByAsync(IReadOnlyList<ContentHash> objects)
    {
        var found = new List<Attachment>();
        foreach (var id in objects)
            found.AddRange((await turns.Back(names.LookAtAsync(id, [], inFull: true))).References.SelectMany(map => Attachment.FindIn(map).Take(1)));
        return [.. found.OrderBy(one => one.Name, StringComparer.Ordinal).ThenBy(one => one.Id)];
    }

    /// <summary>Returns the given object, or for null all of this device's own objects that may contain references.</summary>
    public async Task<IReadOnlyList<ContentHash>> ObjectsAsync(ContentHash? of)
    {
        if (of is { } one) return [one];
        await turns.Back(search.CatchUpAsync(new(turns, isAwaited: true)));
        return names.OwnMarked;
    }

    /// <summary>Returns whether an object may contain references, without reading its state, which takes seconds for a large object.</summary>
    /// <remarks>A private object always counts, because its key can arrive without a new entry, and then no marker is set.</remarks>
    public bool MayName(ContentHash id) => NamingMarks.Has(setup.Journal, id) || PrivateObjects.Is(setup.Journal, id);
}
