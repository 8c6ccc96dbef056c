using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Settings by which a group hands work to the owners of its files: the attachment manager, or the relay.</summary>
/// <remarks>The worker removes a setting when it is done. So the work survives a crash, and any node of a cluster can do it.</remarks>
internal sealed class GroupAttachmentNotes(IJournal journal, ContentHash group)
{
    /// <summary>Returns the attachments of a list, or null if there is no such work.</summary>
    /// <param name="list">One of the prefixes in <see cref="StoreKeys"/>, such as <see cref="StoreKeys.AttachmentsUnused"/>.</param>
    public ContentHash[]? Find(string list) => journal.TryGetSetting(list + group, out var bytes)
        ? [.. bytes.ToArray().Chunk(ContentHash.SizeBytes).Where(id => id.Length == ContentHash.SizeBytes).Select(id => ContentHash.FromDigest(id))]
        : null;

    public void Put(string list, IEnumerable<ContentHash> ids) => journal.PutSetting(list + group, ids.SelectMany(id => id.ToBytes()).ToArray());

    /// <summary>Ends the work on some attachments. Those that were added meanwhile stay.</summary>
    public void Finish(string list, IEnumerable<ContentHash> done)
    {
        if (Find(list)?.Except(done).ToList() is { Count: > 0 } rest) Put(list, rest);
        else journal.PutSetting(list + group, null);
    }
}
