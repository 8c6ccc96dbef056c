using System.Runtime.InteropServices;
using System.Text;

namespace Hhs.Actors.Journal;

/// <summary>The identity of the file at a path: its device and inode number.</summary>
/// <remarks>
/// No other file gets the same number while the file is open. .NET has no API for it, so this type calls the C library, which takes about a microsecond.
/// Windows is not supported and does not need it, because an open file and its folder cannot be moved there.
/// </remarks>
internal readonly partial record struct FileNumber(ulong Disk, ulong Number)
{
    /// <summary>Returns the identity of the file at a path, or null if the file does not exist or the system does not report it.</summary>
    internal static FileNumber? Of(string path)
    {
        try
        {
            byte[] name = Encoding.UTF8.GetBytes(path + '\0');
            Span<byte> answer = stackalloc byte[AnswerBytes];
            if (OperatingSystem.IsLinux())
            {
                if (StatX(CurrentFolder, in name[0], 0, NumberWanted, ref answer[0]) != 0) return null;
                return new(MemoryMarshal.Read<ulong>(answer[136..]), MemoryMarshal.Read<ulong>(answer[32..]));
            }
            if (!OperatingSystem.IsMacOS()) return null;
            bool isArm = RuntimeInformation.ProcessArchitecture == Architecture.Arm64;
            if ((isArm ? Stat(in name[0], ref answer[0]) : Stat64(in name[0], ref answer[0])) != 0) return null;
            return new(MemoryMarshal.Read<uint>(answer), MemoryMarshal.Read<ulong>(answer[8..]));
        }
        catch (Exception e) when (e is DllNotFoundException or EntryPointNotFoundException)
        {
            return null;
        }
    }

    [LibraryImport("libc", EntryPoint = "statx")]
    private static partial int StatX(int folder, in byte path, int flags, uint wanted, ref byte answer);

    [LibraryImport("libc", EntryPoint = "stat")]
    private static partial int Stat(in byte path, ref byte answer);

    [LibraryImport("libc", EntryPoint = "stat$INODE64")]
    private static partial int Stat64(in byte path, ref byte answer);

    private const int AnswerBytes = 256;
    private const int CurrentFolder = -100;
    private const uint NumberWanted = 0x100;
}
