using System.Runtime.InteropServices.JavaScript;
using Hhs.Peer.Store;

namespace Hhs.Tab;

/// <summary>A file that this worker has open, in the browser's own file system for this site (OPFS).</summary>
/// <param name="number">Its number in the worker's script.</param>
internal sealed partial class WorkerFile(int number) : IStoreFile
{
    /// <summary>NAME.hhs.</summary>
    public static WorkerFile Records => new(0);

    /// <summary>NAME.pieces.</summary>
    public static WorkerFile Pieces => new(1);

    public long Length => (long)Size(number);

    public void Read(long at, Span<byte> to) => Guard(Read(number, to, at));

    public void Write(long at, ReadOnlySpan<byte> bytes) => Guard(Write(number, bytes.ToArray(), at));

    public void Truncate(long length) => Guard(Cut(number, length));

    public void Dispose() => Close(number);

    // Empty, or why not: an exception of JavaScript has lost its name when it arrives here.
    private static void Guard(string trouble)
    {
        if (trouble.Length > 0) throw new IOException(trouble);
    }

    [JSImport("size", "file")] private static partial double Size(int file);

    [JSImport("read", "file")] private static partial string Read(int file, [JSMarshalAs<JSType.MemoryView>] Span<byte> to, double at);

    [JSImport("write", "file")] private static partial string Write(int file, [JSMarshalAs<JSType.MemoryView>] Span<byte> bytes, double at);

    [JSImport("cut", "file")] private static partial string Cut(int file, double length);

    [JSImport("close", "file")] private static partial void Close(int file);
}
