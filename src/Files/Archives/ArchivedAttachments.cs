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
        if (QuietObjects.In(node.Journal).Count == 0) objects = [.. objects.Where(id => NamingMarks.Has(node.Journal, id))];
        var named = new List<KeptAttachment>();
        foreach (var id in objects) named.AddRange(await node.Kept.ListAsync(id, cancel).ConfigureAwait(false));
        var files = named.Where(kept => kept.Attachment.Size > 0).DistinctBy(kept => kept.Attachment.Id).ToList();
        // An attachment reference can hold the id of any other object, which must not be exported. Such a reference has no stored bytes, so it is skipped.
        var stored = files.Where(kept => kept.Here > 0).Select(kept => kept.Attachment.Id);
        return new([.. stored], files.Count(kept => kept.Here < kept.Attachment.Size));
    }
}
