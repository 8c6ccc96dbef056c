using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Hhs.Actors.Journal;

/// <summary>The shared <c>flock</c> that .NET takes on each file that it opens on Unix.</summary>
internal static partial class AdvisoryLock
{
    /// <summary>Releases the lock. On macOS and iOS, it would block SQLite's own locks on the same file.</summary>
    public static void Release(SafeFileHandle file)
    {
        if (OperatingSystem.IsWindows()) return;
        try
        {
            _ = Lock(file, Unlock);
        }
        catch (Exception failure) when (failure is DllNotFoundException or EntryPointNotFoundException)
        {
            // The lock stays. It only keeps SQLite from deleting its empty log at closing.
        }
    }

    [LibraryImport("libc", EntryPoint = "flock")]
    private static partial int Lock(SafeFileHandle file, int operation);

    private const int Unlock = 8;
}
