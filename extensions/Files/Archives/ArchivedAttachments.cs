using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Files;

/// <summary>The attachments that are exported with a set of objects.</summary>
/// <param name="Stored">The ids of the attachments that the store has at least in part.</param>
/// <param name="Incomplete">The number of referenced attachments that the store does not have completely.</param>
internal sealed record ArchivedAttachments(IReadOnlyList<ContentHash> Stored, int Incomplete)
{
    public static readonly ArchivedAttachments None = new([], 0);

    public static async Task<ArchivedAttachments> OfAsync(HhsNode node, IReadOnlyList<ContentHash> objects, CancellationToken cancel)
    {
        // Listing an object's attachments is costly, because it loads the object.
        // If the node knows no attachments, most objects probably have none.
        // So skip each object whose stored data shows no sign of an attachment reference.
        if (AttachmentIndex.All(node.Journal).Count == 0) objects = [.. objects.Where(id => ReferenceMarkers.Has(node.Journal, id))];
        var referenced = new List<ListedAttachment>();
        foreach (var id in objects) referenced.AddRange(await node.Kept.ListAsync(id, cancel).ConfigureAwait(false));
        var files = referenced.Where(status => status.Attachment.Size > 0).DistinctBy(status => status.Attachment.Id).ToList();
        // A forged attachment reference can hold the id of an unrelated object, which must not leak into the archive.
        // Such a reference reports no stored bytes, so this filter removes it.
        var stored = files.Where(status => status.StoredBytes > 0).Select(status => status.Attachment.Id);
        return new([.. stored], files.Count(status => status.StoredBytes < status.Attachment.Size));
    }
}
