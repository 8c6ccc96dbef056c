using System.Runtime.InteropServices;
using System.Text;

namespace Hhs.Actors.Journal;

/// <summary>Identity of the file that a path leads to at present: its disk, and its number there.</summary>
/// <remarks>
/// No other file gets that number while this one is open.
/// .NET does not tell it. Asking takes about a microsecond. Windows is not asked: there a file that is open stays where it is, and so does its folder.
/// </remarks>
internal readonly partial record struct FileNumber(ulong Disk, ulong Number)
{
    /// <summary>Null where there is no such file, or the system does not say.</summary>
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
