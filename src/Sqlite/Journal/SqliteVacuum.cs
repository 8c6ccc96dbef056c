using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>Rewrites a store as VACUUM does, through a copy beside the store.</summary>
/// <remarks>
/// A plain VACUUM puts its copy into the system's temporary folder, which may be on a smaller or unencrypted disk.
/// The copy replaces the store's pages in one transaction. The caller holds the journal's write lock, so no commit can come in between.
/// </remarks>
internal static class SqliteVacuum
{
    /// <summary>Rewrites the store into its write-ahead log.</summary>
    internal static void Run(SqliteConnections connections)
    {
        string copyPath = connections.Path + CopySuffix;
        DeleteCopy(connections.Path);
        try
        {
            ChangeFile(copyPath, TempFiles.CreateForOwner);
            connections.Writer.EndRead();
            connections.Writer["VACUUM INTO ?"].Bind(copyPath).Run();
            using var copy = new SqliteSession(copyPath, SessionMode.ReadOnly, CacheKibibytes, cipher: connections.Writer.Cipher);
            connections.Writer.ReplaceWith(copy);
        }
        finally
        {
            DeleteCopy(connections.Path);
        }
    }

    /// <summary>Deletes the copy, which a killed process may have left behind.</summary>
    internal static void DeleteCopy(string storePath)
    {
        foreach (string suffix in (string[])[CopySuffix, CopySuffix + "-journal"])
        {
            if (File.Exists(storePath + suffix)) ChangeFile(storePath + suffix, File.Delete);
        }
    }

    private static void ChangeFile(string path, Action<string> change)
    {
        try
        {
            change(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new JournalException(JournalFault.Unwritable, $"The store's copy {path} cannot be created or deleted: {e.Message}", e) { IsTransient = true };
        }
    }

    /// <summary>The suffix of the copy's file name.</summary>
    internal const string CopySuffix = ".rewriting";

    private const int CacheKibibytes = 2 << 10;
}
