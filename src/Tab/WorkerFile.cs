using System.Runtime.InteropServices.JavaScript;
using Hhs.Peer.Store;

namespace Hhs.Tab;

/// <summary>The one file that this worker has open, in the browser's own file system for this site (OPFS).</summary>
internal sealed partial class WorkerFile : IStoreFile
{
    public long Length => (long)Size();

    public void Read(long at, Span<byte> to) => Guard(Read(to, at));

    public void Write(long at, ReadOnlySpan<byte> bytes) => Guard(Write(bytes.ToArray(), at));

    public void Truncate(long length) => Guard(Cut(length));

    public void Dispose() => Close();

    // Empty, or why not: an exception of JavaScript has lost its name when it arrives here.
    private static void Guard(string trouble)
    {
        if (trouble.Length > 0) throw new IOException(trouble);
    }

    [JSImport("size", "file")] private static partial double Size();

    [JSImport("read", "file")] private static partial string Read([JSMarshalAs<JSType.MemoryView>] Span<byte> to, double at);

    [JSImport("write", "file")] private static partial string Write([JSMarshalAs<JSType.MemoryView>] Span<byte> bytes, double at);

    [JSImport("cut", "file")] private static partial string Cut(double length);

    [JSImport("close", "file")] private static partial void Close();
}
