using System.Runtime.Serialization;
using Hhs.Actors.Journal;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Actors;

/// <summary>Keeps commands that write a file, such as an export or a backup, from overwriting a node's own files, such as its store or identity.</summary>
/// <remarks>
/// The check inspects the disk, so it recognizes the files of any node, even under another name.
/// It protects against mistakes. It does not stop a program that swaps files after the check.
/// </remarks>
internal static class GuardedFiles
{
    /// <summary>
    /// Throws if the path is one of a node's own files or is reserved for one.
    /// Also throws for a side file of any SQLite database, such as its write-ahead log.
    /// </summary>
    /// <exception cref="GuardedFileException">The path must not be overwritten.</exception>
    public static void RequireNoNodeFile(string path)
    {
        // Check the path both as given and with symbolic links resolved.
        // If a store is a symbolic link, its lock file is beside the link, but its write-ahead log is beside the target.
        if ((KindOf(Path.GetFullPath(path)) ?? KindOf(RealPath.Resolve(path))) is { } kind) throw new GuardedFileException(path, kind);
    }

    /// <summary>
    /// Throws if the path is one of a node's own files, or any SQLite database.
    /// A database must not be overwritten, because it may hold tables that the user has edited, or an Akka.Persistence journal.
    /// </summary>
    /// <exception cref="GuardedFileException">The path must not be overwritten.</exception>
    public static void RequireNoDatabase(string path)
    {
        RequireNoNodeFile(path);
        if (ApplicationIdOf(path) is not null) throw new GuardedFileException(path, "a SQLite database");
    }

    private static string? KindOf(string path)
    {
        if (WithoutSuffix(path, LogSuffixes) is { } database && (HasStoreLock(database) || ApplicationIdOf(database) is not null))
            return $"a part of the database {database}";
        if (WithoutSuffix(path, StoreSuffixes) is { } store && IsStore(store)) return $"a file that belongs to {store}";
        if (IsDeviceFile(path)) return "a file of an app's HhsPeer";
        if (IsStore(path)) return "the store of a node, or a backup of one";
        if (IsIdentity(path)) return "the identity of a node";
        bool isDataFolderName = DataFolderFileNames.Contains(Path.GetFileName(path), StringComparer.OrdinalIgnoreCase);
        return isDataFolderName && IsDataFolder(Path.GetDirectoryName(path)!) ? "a file of a node's data folder" : null;
    }

    private static string? WithoutSuffix(string path, string[] suffixes) =>
        Array.Find(suffixes, suffix => path.EndsWith(suffix, StringComparison.OrdinalIgnoreCase)) is { } found ? path[..^found.Length] : null;

    private static bool IsDeviceFile(string path) =>
        DeviceFileNames.Contains(Path.GetFileName(path), StringComparer.OrdinalIgnoreCase) && new DeviceFiles(Path.GetDirectoryName(path)!).IsOnlyStore;

    private static bool IsDataFolder(string folder) => IsStore(Path.Join(folder, JournalStore.FileName)) || IsIdentity(Path.Join(folder, IdentityName));

    private static bool IsStore(string path) => HasStoreLock(path) || ApplicationIdOf(path) == SqliteSchema.ApplicationId;

    // Returns whether a store's lock file lies beside the path. Lock files remain after a node stops.
    // So this also recognizes stores that have no readable SQLite header: a damaged store, or a tracker's announcements file.
    private static bool HasStoreLock(string path) =>
        File.Exists(path + StoreLock.Suffix) && (Path.GetFileName(path) == JournalStore.FileName || File.Exists(path + StoreLock.HolderSuffix));

    // Returns SQLite's application id, or null if the file is not a database. The file is read through SQLite, not opened directly.
    // On POSIX, closing a directly opened handle would release the locks that SQLite holds on that file in this process.
    private static long? ApplicationIdOf(string path)
    {
        if (LengthOf(path) < DatabaseBytesMin) return null;
        try
        {
            using var database = new SqliteSession(RealPath.Resolve(path), SessionMode.ReadOnly, CacheKibibytes, salvage: true, immutable: true);
            return database.QueryNumber("PRAGMA application_id");
        }
        catch (JournalException error)
        {
            return error.Fault == JournalFault.Corrupt ? 0 : null;
        }
    }

    private static bool IsIdentity(string path)
    {
        if (LengthOf(path) is 0 or > IdentityBytesMax || ApplicationIdOf(path) is not null) return false;
        try
        {
            return LiteralReader.TryRead(File.ReadAllBytes(path), out var json, out _) && json is Literal.Map fields
                && fields.Has("suite") && (fields.Has("secretKey") || fields.Has("sealedKey"));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    // Returns the file's length, or 0 if it is missing. Pipes and devices also give 0, which keeps the callers from opening them.
    private static long LengthOf(string path) => new FileInfo(RealPath.Resolve(path)) is { Exists: true } file ? file.Length : 0;

    private static readonly string[] LogSuffixes = ["-wal", "-shm", "-journal"];
    private static readonly string[] StoreSuffixes = [StoreLock.Suffix, StoreLock.HolderSuffix, ".key",
        EmptyStoreGuard.NewSuffix, SqliteBackup.RestoringSuffix, SqliteVacuum.CopySuffix];
    private static readonly string[] DataFolderFileNames = [IdentityName, KeyFile.FileName, "control.sock", DataFolder.SqlPasswordsName];
    private static readonly string[] DeviceFileNames = [DeviceFiles.DatabaseName, DeviceFiles.MarkerName, DeviceFiles.OldPiecesName, KeyFile.FileName];

    private const string IdentityName = "identity.json";
    private const int DatabaseBytesMin = 512;
    private const int IdentityBytesMax = 4096;
    private const int CacheKibibytes = 64;
}

/// <summary>Thrown when <see cref="GuardedFiles"/> refuses a path. Nothing was written.</summary>
[Serializable]
internal sealed class GuardedFileException : IOException, ISerializable
{
    public GuardedFileException(string path, string kind) : base(TextTuple.Pack($"{path} is {kind}: name another file", kind))
    {
    }

    private GuardedFileException(SerializationInfo info, StreamingContext context) : base(ExceptionText.Read(info), ExceptionText.ReadInner(info)) =>
        ExceptionText.RestoreStackTrace(info, this);

    /// <summary>The kind of file at the path, such as "the identity of a node".</summary>
    public string Kind => Texts[1]!;

    public override string Message => Texts[0]!;

    // See ExceptionText.
    private string?[] Texts => TextTuple.Unpack(base.Message);

    void ISerializable.GetObjectData(SerializationInfo info, StreamingContext context) => ExceptionText.Write(info, this, base.Message);
}
