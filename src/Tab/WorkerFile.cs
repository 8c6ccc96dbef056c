using System.Runtime.InteropServices.JavaScript;
using Hhs.Peer.Store;

namespace Hhs.Tab;

/// <summary>A store file that the worker has opened in the browser's origin private file system (OPFS).</summary>
/// <param name="number">The number of the file in the worker's script.</param>
internal sealed partial class WorkerFile(int number) : IStoreFile
{
    /// <summary>The store's main file, NAME.hhs, which holds everything except the pieces of attachments.</summary>
    public static WorkerFile Records => new(0);

    /// <summary>The file of attachment pieces, NAME.pieces.</summary>
    public static WorkerFile Pieces => new(1);

    public long Length => (long)Size(number);

    public void Read(long at, Span<byte> to) => ThrowIfError(Read(number, to, at));

    public void Write(long at, ReadOnlySpan<byte> bytes) => ThrowIfError(Write(number, bytes.ToArray(), at));

    public void Truncate(long length) => ThrowIfError(Cut(number, length));

    public void Dispose() => Close(number);

    // Throws if a JavaScript file function has returned an error message; an empty string means success.
    // These functions do not throw, because an exception would lose its name, such as QuotaExceededError, on the way to C#.
    private static void ThrowIfError(string error)
    {
        if (error.Length > 0) throw new IOException(error);
    }

    [JSImport("size", "file")] private static partial double Size(int file);

    [JSImport("read", "file")] private static partial string Read(int file, [JSMarshalAs<JSType.MemoryView>] Span<byte> to, double at);

    [JSImport("write", "file")] private static partial string Write(int file, [JSMarshalAs<JSType.MemoryView>] Span<byte> bytes, double at);

    [JSImport("cut", "file")] private static partial string Cut(int file, double length);

    [JSImport("close", "file")] private static partial void Close(int file);
}
