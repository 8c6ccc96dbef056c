using System.Runtime.InteropServices;

namespace Hhs.Replicas;

/// <summary>Flushes folders to disk. On Unix, a power cut can lose a new file, even a flushed one, until its folder is flushed too.</summary>
/// <remarks>.NET cannot open a folder, so this class calls the C library. Windows needs no such flush.</remarks>
internal static partial class FolderFlush
{
    /// <summary>Writes the folder's list of file names to disk. Errors are ignored, as in SQLite, because some file systems cannot flush folders.</summary>
    public static void Flush(string folder)
    {
        if (OperatingSystem.IsWindows()) return;
        try
        {
            nint stream = OpenDirectory(folder);
            if (stream == 0) return;
            _ = Sync(DescriptorOf(stream));
            _ = CloseDirectory(stream);
        }
        catch (Exception failure) when (failure is DllNotFoundException or EntryPointNotFoundException)
        {
            // Skip the flush, because this system lacks libc or one of these functions.
        }
    }

    /// <summary>Flushes the folder of a file that was created or renamed.</summary>
    public static void FlushFolderOf(string file) => Flush(Path.GetDirectoryName(Path.GetFullPath(file))!);

    /// <summary>Flushes the folder of a new file, and all folders above it, since they may be new too.</summary>
    public static void FlushAllAbove(string file)
    {
        for (string? folder = Path.GetDirectoryName(Path.GetFullPath(file)); folder is not null; folder = Path.GetDirectoryName(folder)) Flush(folder);
    }

    [LibraryImport("libc", EntryPoint = "opendir", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint OpenDirectory(string path);

    [LibraryImport("libc", EntryPoint = "dirfd")]
    private static partial int DescriptorOf(nint stream);

    [LibraryImport("libc", EntryPoint = "fsync")]
    private static partial int Sync(int descriptor);

    [LibraryImport("libc", EntryPoint = "closedir")]
    private static partial int CloseDirectory(nint stream);
}
