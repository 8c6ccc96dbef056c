using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Hhs.Replicas;

/// <summary>The values that tell a file from its copies. Zero stands for a value that is unknown or useless.</summary>
/// <param name="Time">The birth time in nanoseconds. Only Linux has one that a copy cannot keep.</param>
/// <param name="Inode">The file's number on its volume.</param>
internal readonly partial record struct FileBirth(ulong Time, ulong Inode)
{
    /// <summary>Returns null if the file does not exist.</summary>
    public static FileBirth? Of(string path)
    {
        if (OperatingSystem.IsWindows()) return File.Exists(path) ? new(0, WindowsIndexOf(path)) : null;
        return FileIdentity.Of(path, out ulong birth) is { } identity ? new(birth, identity.Inode) : null;
    }

    private static ulong WindowsIndexOf(string path)
    {
        try
        {
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            Span<uint> information = stackalloc uint[13];   // BY_HANDLE_FILE_INFORMATION ends with the two halves of the index.
            return GetFileInformationByHandle(file, ref information[0]) == 0 ? 0 : ((ulong)information[11] << 32) | information[12];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    [LibraryImport("kernel32")]
    private static partial int GetFileInformationByHandle(SafeFileHandle file, ref uint information);
}
