using Hhs.Actors.Attachments;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;

namespace Hhs.Files.Archives;

/// <summary>The attachments that are exported with a set of objects.</summary>
/// <param name="Stored">The ids of the attachments that the store has at least in part.</param>
/// <param name="Incomplete">The number of referenced attachments that the store does not have completely.</param>
internal sealed record ArchivedAttachments(IReadOnlyList<ContentHash> Stored, int Incomplete)
{
    public static readonly ArchivedAttachments None = new([], 0);

    public static async Task<ArchivedAttachments> OfAsync(HhsNode node, IReadOnlyList<ContentHash> objects, CancellationToken cancel)
    {
        // An archive is copied directly from the store. Load only the objects that may refer to attachments.
        if (AttachmentIndex.All(node.Journal).Count == 0) objects = [.. objects.Where(id => ReferenceMarkers.Has(node.Journal, id))];
        var referenced = new List<ListedAttachment>();
        foreach (var id in objects) referenced.AddRange(await node.Kept.ListAsync(id, cancel).ConfigureAwait(false));
        var files = referenced.Where(status => status.Attachment.Size > 0).DistinctBy(status => status.Attachment.Id).ToList();
        // An attachment reference can hold the id of any other object, which must not be exported. Such a reference has no stored bytes, so it is skipped.
        var stored = files.Where(status => status.StoredBytes > 0).Select(status => status.Attachment.Id);
        return new([.. stored], files.Count(status => status.StoredBytes < status.Attachment.Size));
    }
}
