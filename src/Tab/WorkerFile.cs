using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;
using Hhs.Loop;

namespace Hhs.Tab;

/// <summary>A store file that a script has opened, in the browser's origin private file system (OPFS) or in IndexedDB.</summary>
/// <param name="number">The number of the file in the script.</param>
[SupportedOSPlatform("browser")]
internal sealed partial class WorkerFile(int number) : IStoreFile
{
    /// <summary>The number of bytes of the browser's storage quota that attachments must leave free, so that other objects can still be saved.</summary>
    public const long ReservedBytes = 2 << 20;

    /// <summary>The store's main file, NAME.hhs, which holds everything except the pieces of attachments.</summary>
    public static WorkerFile Records => new(0);

    /// <summary>The file of attachment pieces, NAME.pieces.</summary>
    public static WorkerFile Pieces => new(1);

    public long Length => (long)Size(number);

    public void Read(long at, Span<byte> to) => ThrowIfError(Read(number, to, at));

    public void Write(long at, ReadOnlySpan<byte> bytes) => ThrowIfError(Write(number, bytes.ToArray(), at));

    public void Truncate(long length) => ThrowIfError(Cut(number, length));

    public bool CanGrowBy(long bytes) => CanGrow(number, bytes);

    public void Dispose() => Close(number);

    // Throws if a JavaScript file function has returned an error message; an empty string means success.
    // These functions do not throw, because an exception would lose its name, such as QuotaExceededError, on the way to C#.
    private static void ThrowIfError(string error)
    {
        if (error.Length > 0) throw new IOException(error);
    }

    [JSImport("size", ScriptModules.Files)] private static partial double Size(int file);

    [JSImport("read", ScriptModules.Files)]
    private static partial string Read(int file, [JSMarshalAs<JSType.MemoryView>] Span<byte> to, double at);

    [JSImport("write", ScriptModules.Files)]
    private static partial string Write(int file, [JSMarshalAs<JSType.MemoryView>] Span<byte> bytes, double at);

    [JSImport("cut", ScriptModules.Files)] private static partial string Cut(int file, double length);

    [JSImport("canGrow", ScriptModules.Files)] private static partial bool CanGrow(int file, double bytes);

    [JSImport("close", ScriptModules.Files)] private static partial void Close(int file);
}
