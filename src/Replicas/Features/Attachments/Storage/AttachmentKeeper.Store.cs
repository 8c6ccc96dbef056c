using Hhs.Actors.Private;
using Hhs.Model.Types.Attachments;

namespace Hhs.Actors.Attachments;

// Questions of apps and backups about the whole store.
internal sealed partial class AttachmentKeeper
{
    /// <summary>How many named attachments are not whole here, and how many private objects could not be read for that. It writes nothing.</summary>
    public Task<(int Lacking, int Unread)> LackingAsync(CancellationToken cancel) => _turns.RunAsync(async () =>
    {
        var counts = _setup.Journal.Objects.ToDictionary(stored => stored.ObjectId, stored => stored.EntryCount);
        var (lacking, unread) = (new HashSet<ContentHash>(), 0);
        foreach (var id in _names.OwnMarked)
        {
            var naming = await _turns.Back(_names.ReadOnlyAsync(id, []));
            if (!naming.IsWhole && PrivateObjects.Is(_setup.Journal, id)) unread++;
            foreach (var (file, size) in naming.Ids.Zip(naming.Sizes))
                if (size > 0 && counts.GetValueOrDefault(file) <= Pieces.CountOf(size)) lacking.Add(file);
        }
        return (lacking.Count, unread);
    }, cancel);

    /// <summary>As <see cref="FreeAsync"/>. An app can hold a reference from before this start: a page outlasts the tab that had the store.</summary>
    public Task<FreedAttachments> FreeForAppAsync(CancellationToken cancel)
    {
        _turns.Post(() => _cleaning.HasAdded = true);
        return FreeAsync(cancel);
    }
}
