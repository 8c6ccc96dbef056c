using Hhs.Actors.Attachments;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;

namespace Hhs.Files.Archives;

/// <summary>The attachments that go into an archive with some objects.</summary>
/// <param name="Stored">Those of which the store has a piece.</param>
/// <param name="Incomplete">How many of the named ones are not whole here.</param>
internal sealed record ArchivedAttachments(IReadOnlyList<ContentHash> Stored, int Incomplete)
{
    public static readonly ArchivedAttachments None = new([], 0);

    public static async Task<ArchivedAttachments> OfAsync(HhsNode node, IReadOnlyList<ContentHash> objects, CancellationToken cancel)
    {
        // An archive is copied from the store. Without a reason no object is loaded for it.
        if (QuietObjects.In(node.Journal).Count == 0) objects = [.. objects.Where(id => NamingMarks.Has(node.Journal, id))];
        var named = new List<KeptAttachment>();
        foreach (var id in objects) named.AddRange(await node.Kept.ListAsync(id, cancel).ConfigureAwait(false));
        var files = named.Where(kept => kept.Attachment.Size > 0).DistinctBy(kept => kept.Attachment.Id).ToList();
        // A reference can have the id of any other object, which must not be handed out. Of such a one nothing is here.
        var stored = files.Where(kept => kept.Here > 0).Select(kept => kept.Attachment.Id);
        return new([.. stored], files.Count(kept => kept.Here < kept.Attachment.Size));
    }
}
