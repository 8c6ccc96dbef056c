using System.Runtime.InteropServices;

namespace Hhs.Node;

/// <summary>Detects which file descriptors this process has inherited, such as its standard input and output.</summary>
/// <remarks>
/// If the shell closed a standard stream (<c>&lt;&amp;-</c>, <c>&gt;&amp;-</c>), the .NET runtime reuses that descriptor number for one of
/// its internal files. Reading from that descriptor can block forever.
/// Writing to it is unsafe too, because the runtime may interpret the bytes as signals.
/// </remarks>
internal static partial class InheritedFiles
{
    /// <summary>Discards further console writes to standard output or standard error if that stream was closed at startup.</summary>
    public static void SilenceClosedOutputs()
    {
        if (!IsInherited(1)) Console.SetOut(TextWriter.Null);
        if (!IsInherited(2)) Console.SetError(TextWriter.Null);
    }

    /// <summary>Opens standard input.</summary>
    /// <exception cref="CommandException">Standard input was closed at startup.</exception>
    public static Stream OpenInput() =>
        IsInherited(0) ? Console.OpenStandardInput() : throw CommandException.BadInput("standard input is closed, and this command reads it");

    /// <summary>
    /// Returns whether a descriptor was inherited. It always returns true on Windows, which has no such check and does not reuse closed streams.
    /// </summary>
    public static bool IsInherited(int descriptor) => OperatingSystem.IsWindows() || Control(descriptor, GetFlags) == 0;

    // Calls fcntl, to read a descriptor's flags. The .NET runtime sets close-on-exec on every file that it opens.
    // So a result of 0 (open, and no flags) means that the descriptor was inherited.
    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(int descriptor, int command);

    private const int GetFlags = 1;   // The fcntl command F_GETFD, which reads a descriptor's flags.
}
