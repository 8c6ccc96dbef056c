using System.Runtime.InteropServices;
using System.Text;

namespace Hhs.Replicas;

/// <summary>The identity of the file at a path: its device and inode number.</summary>
/// <remarks>
/// No other file gets the same number while the file is open. .NET has no API for it, so this type calls the C library, which takes about a microsecond.
/// Windows is not supported and does not need it, because an open file and its folder cannot be moved there.
/// </remarks>
internal readonly partial record struct FileIdentity(ulong Disk, ulong Inode)
{
    private static bool _lacksSystemCall;

    /// <summary>Returns the identity of the file at a path, or null if the file does not exist. On Windows, it always returns null.</summary>
    /// <remarks>If the system reports no identities, as Android before version 11, all files have the same one. That still reveals a deletion.</remarks>
    internal static FileIdentity? Of(string path) => Of(path, out _);

    /// <summary>Also returns the file's birth time in nanoseconds, or 0 if the system is not Linux or the volume keeps none.</summary>
    internal static FileIdentity? Of(string path, out ulong birth)
    {
        birth = 0;
        if (OperatingSystem.IsWindows()) return null;
        return FromSystem(path, ref birth) ?? (File.Exists(path) ? new FileIdentity(0, 0) : null);
    }

    private static FileIdentity? FromSystem(string path, ref ulong birth)
    {
        if (_lacksSystemCall) return null;
        try
        {
            byte[] name = Encoding.UTF8.GetBytes(path + '\0');
            Span<byte> buffer = stackalloc byte[BufferBytes];
            if (OperatingSystem.IsLinux() || OperatingSystem.IsAndroid())
            {
                if (StatX(CurrentFolder, in name[0], 0, InodeMask | BirthMask, ref buffer[0]) != 0) return null;
                bool hasBirth = (MemoryMarshal.Read<uint>(buffer) & BirthMask) != 0;
                if (hasBirth) birth = unchecked((MemoryMarshal.Read<ulong>(buffer[80..]) * 1_000_000_000) + MemoryMarshal.Read<uint>(buffer[88..]));
                return new(MemoryMarshal.Read<ulong>(buffer[136..]), MemoryMarshal.Read<ulong>(buffer[32..]));
            }
            if (!OperatingSystem.IsMacOS() && !OperatingSystem.IsIOS()) return null;   // IsIOS includes Mac Catalyst.
            bool isArm = RuntimeInformation.ProcessArchitecture == Architecture.Arm64;
            if ((isArm ? Stat(in name[0], ref buffer[0]) : Stat64(in name[0], ref buffer[0])) != 0) return null;
            return new(MemoryMarshal.Read<uint>(buffer), MemoryMarshal.Read<ulong>(buffer[8..]));
        }
        catch (Exception e) when (e is DllNotFoundException or EntryPointNotFoundException)
        {
            _lacksSystemCall = true;   // Each commit asks, and exceptions are slow.
            return null;
        }
    }

    [LibraryImport("libc", EntryPoint = "statx")]
    private static partial int StatX(int folder, in byte path, int flags, uint mask, ref byte buffer);

    [LibraryImport("libc", EntryPoint = "stat")]
    private static partial int Stat(in byte path, ref byte buffer);

    [LibraryImport("libc", EntryPoint = "stat$INODE64")]
    private static partial int Stat64(in byte path, ref byte buffer);

    private const int BufferBytes = 256;
    private const int CurrentFolder = -100;
    private const uint InodeMask = 0x100, BirthMask = 0x800;
}
