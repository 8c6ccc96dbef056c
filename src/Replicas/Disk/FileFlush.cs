using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Hhs.Replicas;

/// <summary>Flushes files to disk. Use it instead of <see cref="FileStream.Flush(bool)"/>.</summary>
/// <remarks>.NET 10.0.12 to 10.0.14 ignore a failed fsync on Linux, so this class calls the C library there.</remarks>
internal static partial class FileFlush
{
    /// <summary>Writes the stream's buffer, and waits until the disk has the file.</summary>
    /// <exception cref="IOException">The disk is full or has failed, so the file may be incomplete.</exception>
    public static void Flush(FileStream file)
    {
        file.Flush();
        Flush(file.SafeFileHandle, file.Name);
    }

    /// <summary>Waits until the operating system has written the file to disk. <paramref name="path"/> is used only in the error message.</summary>
    /// <exception cref="IOException">The disk is full or has failed, so the file may be incomplete.</exception>
    public static void Flush(SafeFileHandle file, string path)
    {
        if (OperatingSystem.IsLinux() && TryFlushOnLinux(file, path)) return;
        RandomAccess.FlushToDisk(file);
    }

    private static bool TryFlushOnLinux(SafeFileHandle file, string path)
    {
        try
        {
            while (Sync(file) != 0)
            {
                int error = Marshal.GetLastPInvokeError();
                // These errors mean that the file does not support flushing, so they are ignored.
                if (error is InvalidArgument or ReadOnlyFileSystem or NotSupported) break;
                if (error != Interrupted) throw new IOException($"{path} cannot be flushed to its disk: {Marshal.GetPInvokeErrorMessage(error)}", error);
            }
            return true;
        }
        catch (Exception failure) when (failure is DllNotFoundException or EntryPointNotFoundException)
        {
            return false;
        }
    }

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Sync(SafeFileHandle file);

    private const int Interrupted = 4, InvalidArgument = 22, ReadOnlyFileSystem = 30, NotSupported = 95;
}
