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
        // Listing an object's attachments requires loading the object, which an export otherwise avoids.
        // So if the node knows no attachments, keep only the objects whose stored data may refer to one.
        if (AttachmentIndex.All(node.Journal).Count == 0) objects = [.. objects.Where(id => ReferenceMarkers.Has(node.Journal, id))];
        var referenced = new List<ListedAttachment>();
        foreach (var id in objects) referenced.AddRange(await node.Kept.ListAsync(id, cancel).ConfigureAwait(false));
        var files = referenced.Where(status => status.Attachment.Size > 0).DistinctBy(status => status.Attachment.Id).ToList();
        // Export only attachments that have stored bytes.
        // A forged attachment reference can hold the id of an unrelated object, which must not leak into the archive.
        // Such a reference counts as having no stored bytes.
        var stored = files.Where(status => status.StoredBytes > 0).Select(status => status.Attachment.Id);
        return new([.. stored], files.Count(status => status.StoredBytes < status.Attachment.Size));
    }
}
