using Hhs.Model.Hashing;

namespace Hhs.Files;

/// <summary>Contents of an archive that was written or read.</summary>
/// <param name="Objects">The objects, those first by which others are judged.</param>
/// <param name="Stopped">
/// Why it did not go on to the end: the file is damaged or cut off, an entry was refused, somebody has stopped it. Null where all is done.
/// </param>
public sealed record ArchiveReport(IReadOnlyList<ArchivedObject> Objects, Exception? Stopped = null)
{
    /// <summary>The attachments that it has beside the objects.</summary>
    public IReadOnlyList<ArchivedObject> Attachments { get; init; } = [];

    /// <summary>How many attachments an export lacks, wholly or in part, since they are not here.</summary>
    public int IncompleteAttachments { get; init; }
}

/// <summary>An object of an archive.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Name">The name that it has here; null for none.</param>
/// <param name="Entries">How many of its entries the archive has, as far as it was read.</param>
/// <param name="New">How many of them were not here before.</param>
public sealed record ArchivedObject(ContentHash Id, string? Name, int Entries, int New);
