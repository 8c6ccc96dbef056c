using Hhs.Actors.Attachments;

namespace Hhs.Replicas;

/// <summary>Does the work that a group has left in its <see cref="GroupAttachmentNotes"/>. The group repeats its notice until a deletion is done.</summary>
/// <param name="setup">The manager's dependencies.</param>
/// <param name="queue">The manager's serial queue.</param>
/// <param name="records">The stored attachment records.</param>
/// <param name="freeAsync">Deletes a group's unreferenced attachments, and the given ones if nothing refers to them.</param>
/// <param name="offer">Offers attachments to the peers.</param>
internal sealed class GroupAttachmentWork(AttachmentManagerSetup setup, SerialQueue queue, AttachmentRecords records,
    Func<ContentHash, IReadOnlyList<ContentHash>, Task<FreedAttachments>> freeAsync, Action<IReadOnlyList<ContentHash>> offer)
{
    private readonly BatchSet<ContentHash> _noticed = new();
    private readonly HashSet<ContentHash> _freeing = [];

    /// <summary>Looks for an object's notes. Any thread may call it.</summary>
    public void OnObjectChanged(ContentHash id)
    {
        if (_noticed.AddAndCheckFirst(id)) queue.Post(() => _noticed.TakeAll().ForEach(Check));
    }

    private void Check(ContentHash group)
    {
        var notes = new GroupAttachmentNotes(setup.Journal, group);
        if (notes.Find(StoreKeys.AttachmentsUnused) is { } unused && _freeing.Add(group)) queue.Start(FreeAsync(group, notes, unused));
        if (notes.Find(StoreKeys.AttachmentsWanted) is not { } wanted) return;
        foreach (var id in wanted) records.Change(id, record => record with { Peers = [] });
        notes.Finish(StoreKeys.AttachmentsWanted, wanted);
        offer(wanted);
    }

    private async Task FreeAsync(ContentHash group, GroupAttachmentNotes notes, ContentHash[] unused)
    {
        try
        {
            var freed = await queue.Resume(freeAsync(group, unused));
            if (freed.InDoubt == 0) notes.Finish(StoreKeys.AttachmentsUnused, unused);
        }
        finally
        {
            _freeing.Remove(group);
        }
    }
}
