using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Hands a frozen collection's files over to its copy.</summary>
/// <remarks>The copy's readers get exactly the files that the old collection's readers could get. So a stolen reference stays useless.</remarks>
internal sealed class CollectionFiles(IServerObjects server)
{
    private readonly AttachmentRecords _attachments = new(server.Journal);
    private readonly LoginRecords _records = new(server.Journal);

    /// <summary>Settles the access to a frozen object's files, while its log and its writers' rights still exist.</summary>
    /// <param name="frozen">The frozen object.</param>
    /// <param name="copy">The object that replaces it, or null if the collection is deleted.</param>
    public async Task PrepareAsync(ContentHash frozen, ContentHash? copy)
    {
        if (!ReferenceMarkers.Has(server.Journal, frozen)) return;
        var authors = await FirstAuthorsOfFilesAsync(frozen).ConfigureAwait(false);
        var files = authors.Keys;
        // The scans record a file's referrers with a delay, and miss a reference that was soon removed.
        foreach (var file in files)
            _attachments.Change(file, record => record.Referrers.Contains(frozen) ? record : record with { Referrers = [.. record.Referrers, frozen] });

        var access = new AttachmentAccess(server);
        await access.DecideAsync(files).ConfigureAwait(false);
        if (copy is not { } heir) return;
        foreach (var file in files.Where(file => access.IsAvailableIn(file, frozen))) _records.SetCopied(file, heir);
        NoteMissingFiles(frozen, heir, authors);
    }

    // After a forgetting, the new object no longer shows who attached a file. So the user of each file that the server lacks is recorded here.
    // She can then still upload the files of her saved writes if she loses her access.
    private void NoteMissingFiles(ContentHash frozen, ContentHash heir, Dictionary<ContentHash, string?> authors)
    {
        var earlier = _records.MissingFilesOf(frozen).ToDictionary();
        foreach (var (file, author) in authors.Where(each => _attachments.Find(each.Key) is not { IsComplete: true }))
        {
            string? userId = KeyId.TryParse(author, out var key) ? _records.UserIdOf(frozen, key) : null;
            if (userId is not null) _records.SetMissingFile(heir, file, HhsUsers.HashOf(userId));
            else if (earlier.TryGetValue(file, out var user)) _records.SetMissingFile(heir, file, user);
        }
    }

    private async Task<Dictionary<ContentHash, string?>> FirstAuthorsOfFilesAsync(ContentHash id)
    {
        var authors = new Dictionary<ContentHash, string?>();
        var references = new NewReferences();
        await foreach (var entry in (await server.OpenAsync(id).ConfigureAwait(false)).LogAsync().ConfigureAwait(false))
        {
            var payload = (Literal.Map)entry.Payload;
            foreach (var file in references.In(payload)) authors.TryAdd(file, payload.Text(SignedPayload.Author));
        }
        return authors;
    }
}
