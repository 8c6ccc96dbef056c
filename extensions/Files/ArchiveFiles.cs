using System.IO.Compression;
using System.Text;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Files;

/// <summary>Archive export and import: copies objects with their full history from one store to another through a single file.</summary>
public static class ArchiveFiles
{
    /// <summary>Writes an archive with all entries of the given objects and of the objects that they depend on, such as their permissions objects.</summary>
    /// <remarks>An existing file is replaced only after the archive is complete. Attachments are included as far as this node stores them.</remarks>
    /// <param name="node">The node that stores the objects.</param>
    /// <param name="objects">The ids of the objects.</param>
    /// <param name="path">The path of the archive.</param>
    /// <param name="progress">Receives the number of entries written so far.</param>
    /// <param name="cancel">Cancels the export. No partial file remains.</param>
    /// <exception cref="Hhs.Actors.Journal.JournalException">The node does not store one of the objects.</exception>
    /// <exception cref="IOException">The file cannot be written. A node's own files and SQLite databases are never replaced.</exception>
    public static Task<ArchiveReport> ExportArchiveAsync(
        this HhsNode node,
        IReadOnlyList<ContentHash> objects,
        string path,
        IProgress<long>? progress = null,
        CancellationToken cancel = default) =>
        ExportArchiveAsync(node, objects, path, withAttachments: true, progress, cancel);

    /// <summary>Writes an archive of the given objects and of the objects that they depend on, with or without their attachments.</summary>
    /// <param name="node">The node that stores the objects.</param>
    /// <param name="objects">The ids of the objects.</param>
    /// <param name="path">The path of the archive.</param>
    /// <param name="withAttachments">True to include the attachments, as far as this node stores them.</param>
    /// <param name="progress">Receives the number of entries written so far.</param>
    /// <param name="cancel">Cancels the export. No partial file remains.</param>
    public static Task<ArchiveReport> ExportArchiveAsync(
        this HhsNode node,
        IReadOnlyList<ContentHash> objects,
        string path,
        bool withAttachments,
        IProgress<long>? progress = null,
        CancellationToken cancel = default) => ExportCheckedAsync(node, objects, path, withAttachments, progress, check: null, cancel);

    /// <summary>
    /// Writes an archive, and calls <paramref name="check"/> when the temporary file is complete. If the check throws, no file is written or replaced.
    /// </summary>
    internal static Task<ArchiveReport> ExportCheckedAsync(
        HhsNode node,
        IReadOnlyList<ContentHash> objects,
        string path,
        bool withAttachments,
        IProgress<long>? progress,
        Action<ArchiveReport>? check,
        CancellationToken cancel) => Task.Run(() => AtomicFile.WriteAsync(path, isSecret: true, async file =>
    {
        var ids = ArgumentChecks.CopyNotNull(objects);
        var report = await new ArchiveExport(node.Journal, file, progress, cancel)
            .WriteAsync(ids, withAttachments ? () => ArchivedAttachments.OfAsync(node, ids, cancel) : null).ConfigureAwait(false);
        check?.Invoke(report);
        return report;
    }), cancel);

    /// <summary>Imports the objects of an archive into a node.</summary>
    /// <remarks>
    /// Each entry is validated as if a peer had sent it. You can repeat an interrupted import, because entries that are already stored are skipped.
    /// </remarks>
    /// <param name="node">The node that receives the objects.</param>
    /// <param name="path">The path of the archive.</param>
    /// <param name="progress">Receives the number of entries read so far.</param>
    /// <param name="cancel">Stops the import. The report then lists the objects stored so far.</param>
    public static Task<ArchiveReport> ImportArchiveAsync(
        this HhsNode node,
        string path,
        IProgress<long>? progress = null,
        CancellationToken cancel = default) => Task.Run(async () =>
    {
        var file = File.OpenRead(path);
        await using (file.ConfigureAwait(false)) return await new ArchiveImport(node, node.Journal, file, progress, cancel).ReadAsync().ConfigureAwait(false);
    }, CancellationToken.None);

    /// <summary>Returns true if a file begins like an archive. The rest of the file is not checked.</summary>
    public static bool IsArchive(string path)
    {
        try
        {
            using var gzip = new GZipStream(File.OpenRead(path), CompressionMode.Decompress);
            byte[] start = new byte[Signature.Length];
            return gzip.ReadAtLeast(start, start.Length, throwOnEndOfStream: false) == start.Length && start.AsSpan().SequenceEqual(Signature);
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    private static readonly byte[] Signature = Encoding.ASCII.GetBytes($"{{\"{ArchiveExport.Head}\":");
}
