using Hhs.Actors;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Files;

/// <summary>Replaces files atomically. If writing is interrupted, for example by a full disk or Ctrl-C, the previous file is still intact.</summary>
internal static class AtomicFile
{
    /// <summary>Writes a temporary file next to <paramref name="path"/>, and renames it when it is complete.</summary>
    /// <param name="path">The file to create or replace.</param>
    /// <param name="isSecret">True if only the owner may access a new file.</param>
    /// <param name="write">Writes the content.</param>
    public static async Task<T> WriteAsync<T>(string path, bool isSecret, Func<Stream, Task<T>> write)
    {
        RequireFolder(path);
        if (Directory.Exists(path)) throw new IOException($"{path} is a folder: name a file in it");
        GuardedFiles.RequireNoDatabase(path);
        string real = RealPath.Resolve(path);   // Replace the target of a symbolic link, so that the link remains.
        if (IsDevice(path) || !IsRegularFile(real)) throw new IOException($"{path} is a pipe or a device: name a file, or write to standard output");
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite };
        // The new file gets the Unix permissions of the old file.
        if (File.Exists(real) && !OperatingSystem.IsWindows()) options.UnixCreateMode = File.GetUnixFileMode(real);
        bool keepsMode = options.UnixCreateMode is not null;
        string tempPath = TempFiles.PathNextTo(real);
        try
        {
            T result;
            var file = isSecret && !keepsMode ? OwnerAccess.Open(tempPath, options) : new FileStream(tempPath, options);
            await using (file.ConfigureAwait(false)) result = await write(file).ConfigureAwait(false);
            File.Move(tempPath, real, overwrite: true);
            return result;
        }
        catch
        {
            if (File.Exists(tempPath)) File.Delete(tempPath);
            throw;
        }
    }

    // Returns true for a regular or missing file. Only such a path may be replaced: replacing a device such as /dev/null would break it for
    // the whole machine.
    private static bool IsRegularFile(string path)
    {
        if (IsDevice(path)) return false;
        if (!File.Exists(path) || new FileInfo(path).Length > 0) return true;
        // Open for reading too, because the path may be a named pipe. A write-only open of a pipe would block until a reader appears.
        using var existing = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        return existing.CanSeek;
    }

    /// <summary>
    /// Returns true for paths under <c>/dev</c>, which are devices or this process's own descriptors.
    /// <c>/dev/shm</c> is exempt, because it holds regular files.
    /// </summary>
    public static bool IsDevice(string path) => path.StartsWith("/dev/", StringComparison.Ordinal) && !path.StartsWith("/dev/shm/", StringComparison.Ordinal);

    /// <summary>Throws if the folder of a path does not exist. The folder is not created, because it may be the mount point of a missing USB drive.</summary>
    public static void RequireFolder(string path)
    {
        if (Path.GetDirectoryName(Path.GetFullPath(path)) is { } folder && !Directory.Exists(folder))
            throw new DirectoryNotFoundException($"there is no folder {folder}: make it first, or name another one");
    }
}
