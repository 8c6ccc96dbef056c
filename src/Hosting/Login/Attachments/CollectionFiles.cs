using Hhs.Actors.Attachments;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Hosting;

/// <summary>Hands a frozen collection's files over to its copy, and frees the files that only the dropped collection needed.</summary>
/// <remarks>The copy's readers get exactly the files that the old collection's readers could get. So a stolen reference stays useless.</remarks>
internal sealed class CollectionFiles(HhsNode node)
{
    private readonly AttachmentRecords _attachments = new(node.Journal);

    /// <summary>Settles the access to a frozen object's files, while its log and its writers' rights still exist.</summary>
    /// <param name="frozen">The frozen object.</param>
    /// <param name="copy">The object that replaces it, or null if the collection is deleted.</param>
    public async Task PrepareAsync(ContentHash frozen, ContentHash? copy)
    {
        if (!ReferenceMarkers.Has(node.Journal, frozen)) return;
        var files = await FilesInHistoryAsync(frozen).ConfigureAwait(false);
        // The scans record a file's referrers with a delay, and miss a reference that was soon removed.
        foreach (var file in files)
            _attachments.Change(file, record => record.Referrers.Contains(frozen) ? record : record with { Referrers = [.. record.Referrers, frozen] });

        var access = new AttachmentAccess(node);
        await access.DecideAsync(files).ConfigureAwait(false);
        if (copy is not { } heir) return;
        var records = new LoginRecords(node.Journal);
        foreach (var file in files.Where(file => access.IsAvailableIn(file, frozen))) records.SetCopied(file, heir);
    }

    /// <summary>Deletes the files of a dropped object, except those that another object refers to.</summary>
    public Task FreeAsync(ContentHash dropped) => node.Kept.FreeOfAsync(dropped, []);

    private async Task<HashSet<ContentHash>> FilesInHistoryAsync(ContentHash id)
    {
        var files = new HashSet<ContentHash>();
        var references = new NewReferences();
        await foreach (var entry in (await node.OpenAsync(id).ConfigureAwait(false)).LogAsync().ConfigureAwait(false))
            files.UnionWith(references.In((Literal.Map)entry.Payload));
        return files;
    }
}
