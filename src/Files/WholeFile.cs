using Hhs.Actors;
using Hhs.Actors.Journal;

namespace Hhs.Files;

/// <summary>A file that is there as a whole or not at all: a full disk or Ctrl-C leaves the one that was there before.</summary>
internal static class WholeFile
{
    /// <param name="path">The file.</param>
    /// <param name="isSecret">Whether a new file is for its owner alone.</param>
    /// <param name="write">Writes it.</param>
    public static async Task<T> WriteAsync<T>(string path, bool isSecret, Func<Stream, Task<T>> write)
    {
        RequireFolder(path);
        if (Directory.Exists(path)) throw new IOException($"{path} is a folder: name a file in it");
        GuardedFiles.RequireNoDatabase(path);
        string real = RealPath.Of(path);   // a link stays
        if (IsDevice(path) || !IsPlain(real)) throw new IOException($"{path} is a pipe or a device: name a file, or write to standard output");
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite };
        if (isSecret && !OperatingSystem.IsWindows()) options.UnixCreateMode = DraftFile.OwnerOnly;
        // The new file has the rights of the old one.
        if (File.Exists(real) && !OperatingSystem.IsWindows()) options.UnixCreateMode = File.GetUnixFileMode(real);
        string part = DraftFile.Beside(real);
        try
        {
            T answer;
            var file = new FileStream(part, options);
            await using (file.ConfigureAwait(false)) answer = await write(file).ConfigureAwait(false);
            File.Move(part, real, overwrite: true);
            return answer;
        }
        catch
        {
            if (File.Exists(part)) File.Delete(part);
            throw;
        }
    }

    // Putting a file in the place of /dev/null would take it from the whole machine.
    private static bool IsPlain(string path)
    {
        if (IsDevice(path)) return false;
        if (!File.Exists(path) || new FileInfo(path).Length > 0) return true;
        using var there = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);   // to write alone would wait for whoever reads
        return there.CanSeek;
    }

    /// <summary>Whether a path leads to a device, or to what this process alone has open. <c>/dev/shm</c> has files.</summary>
    public static bool IsDevice(string path) => path.StartsWith("/dev/", StringComparison.Ordinal) && !path.StartsWith("/dev/shm/", StringComparison.Ordinal);

    /// <summary>Says which folder is missing. None is made: a stick that is not there has one, too.</summary>
    public static void RequireFolder(string path)
    {
        if (Path.GetDirectoryName(Path.GetFullPath(path)) is { } folder && !Directory.Exists(folder))
            throw new DirectoryNotFoundException($"there is no folder {folder}: make it first, or name another one");
    }
}
