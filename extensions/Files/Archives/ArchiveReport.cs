namespace Hhs.Files;

/// <summary>Contents of an archive that was written or read.</summary>
/// <param name="Objects">The objects, with each dependency before the objects that need it.</param>
/// <param name="Stopped">The reason why an import ended early: a damaged or truncated file, a refused entry, or cancellation. Null if it completed.</param>
public sealed record ArchiveReport(IReadOnlyList<ArchivedObject> Objects, Exception? Stopped = null)
{
    /// <summary>The attachments that the archive contains in addition to the objects.</summary>
    public IReadOnlyList<ArchivedObject> Attachments { get; init; } = [];

    /// <summary>The number of attachments that are missing or incomplete in an export, because the node does not store them completely.</summary>
    public int IncompleteAttachments { get; init; }
}

/// <summary>An object in an archive.</summary>
/// <param name="Id">The object's id.</param>
/// <param name="Name">The object's local name on this node, or null if it has no name.</param>
/// <param name="Entries">The number of the object's entries in the archive, as far as the archive was read.</param>
/// <param name="New">The number of those entries that the import added to the store.</param>
public sealed record ArchivedObject(ContentHash Id, string? Name, int Entries, int New);
