using System.IO.Compression;
using System.Text;
using Hhs.Actors.Node;
using Hhs.Files.Archives;
using Hhs.Model.Hashing;

namespace Hhs.Files;

/// <summary>Objects with their logs in one file, to be carried from one store to another.</summary>
public static class ArchiveFiles
{
    /// <summary>Writes all entries of some objects, and of those by which they are judged, into a file.</summary>
    /// <remarks>It takes the place of one that is there once it is complete. Their attachments go along, as far as they are here.</remarks>
    /// <param name="node">The node that has them.</param>
    /// <param name="objects">Their ids.</param>
    /// <param name="path">The file.</param>
    /// <param name="progress">Told how many entries are written.</param>
    /// <param name="cancel">Ends it; no file is left.</param>
    /// <exception cref="Hhs.Actors.Journal.JournalException">One of them is not here.</exception>
    /// <exception cref="IOException">The file cannot be written. A node's own files and SQLite databases are never replaced.</exception>
    public static Task<ArchiveReport> ExportArchiveAsync(
        this HhsNode node,
        IReadOnlyList<ContentHash> objects,
        string path,
        IProgress<long>? progress = null,
        CancellationToken cancel = default) =>
        ExportArchiveAsync(node, objects, path, withAttachments: true, progress, cancel);

    /// <summary>The same, with or without the attachments that the objects name.</summary>
    /// <param name="node">The node that has them.</param>
    /// <param name="objects">Their ids.</param>
    /// <param name="path">The file.</param>
    /// <param name="withAttachments">Whether attachments go along, as far as they are here.</param>
    /// <param name="progress">Told how many entries are written.</param>
    /// <param name="cancel">Ends it; no file is left.</param>
    public static Task<ArchiveReport> ExportArchiveAsync(
        this HhsNode node,
        IReadOnlyList<ContentHash> objects,
        string path,
        bool withAttachments,
        IProgress<long>? progress = null,
        CancellationToken cancel = default) => ExportCheckedAsync(node, objects, path, withAttachments, progress, check: null, cancel);

    /// <summary>The same with a check of the complete draft. If the check throws, no file is written or replaced.</summary>
    internal static Task<ArchiveReport> ExportCheckedAsync(
        HhsNode node,
        IReadOnlyList<ContentHash> objects,
        string path,
        bool withAttachments,
        IProgress<long>? progress,
        Action<ArchiveReport>? check,
        CancellationToken cancel) => Task.Run(() => WholeFile.WriteAsync(path, isSecret: true, async file =>
    {
        var ids = Given.Items(objects);
        var report = await new ArchiveExport(node.Journal, file, progress, cancel)
            .WriteAsync(ids, withAttachments ? () => ArchivedAttachments.OfAsync(node, ids, cancel) : null).ConfigureAwait(false);
        check?.Invoke(report);
        return report;
    }), cancel);

    /// <summary>Takes the objects of an archive.</summary>
    /// <remarks>
    /// Each entry is checked and judged as if a peer had sent it. The same archive can be taken up after a stop: entries that are here are passed over.
    /// </remarks>
    /// <param name="node">The node that is to have them.</param>
    /// <param name="path">The archive.</param>
    /// <param name="progress">Told how many entries have been read.</param>
    /// <param name="cancel">Stops it; the answer says what is stored.</param>
    public static Task<ArchiveReport> ImportArchiveAsync(
        this HhsNode node,
        string path,
        IProgress<long>? progress = null,
        CancellationToken cancel = default) => Task.Run(async () =>
    {
        var file = File.OpenRead(path);
        await using (file.ConfigureAwait(false)) return await new ArchiveImport(node, node.Journal, file, progress, cancel).ReadAsync().ConfigureAwait(false);
    }, CancellationToken.None);

    /// <summary>Whether a file is an archive, by how it begins.</summary>
    public static bool IsArchive(string path)
    {
        try
        {
            using var packed = new GZipStream(File.OpenRead(path), CompressionMode.Decompress);
            byte[] start = new byte[Beginning.Length];
            return packed.ReadAtLeast(start, start.Length, throwOnEndOfStream: false) == start.Length && start.AsSpan().SequenceEqual(Beginning);
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    private static readonly byte[] Beginning = Encoding.ASCII.GetBytes($"{{\"{ArchiveExport.Head}\":");
}
