using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Hhs.Tests;

/// <summary>Has programs that a test starts end on SIGINT. What a script starts in the background is told to ignore it, and tells all that it starts.</summary>
internal static class Interrupts
{
#pragma warning disable CA2255   // a test project is a program
    [ModuleInitializer]
#pragma warning restore CA2255
    internal static void Heed()
    {
        if (!OperatingSystem.IsWindows()) _ = signal(SigInt, Default);
    }

    private const int SigInt = 2;
    private const nint Default = 0;

    [DllImport("libc")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint signal(int number, nint handler);
}
