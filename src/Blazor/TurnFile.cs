using Hhs.Loop;
using Hhs.Peer;

namespace Hhs.Blazor;

/// <summary>A file that refuses the late work of a turn that has ended.</summary>
internal sealed class TurnFile(IStoreFile file, Func<bool> isClosed) : IStoreFile
{
    public long Length => Open.Length;

    private IStoreFile Open => isClosed() ? throw new ObjectDisposedException(typeof(HhsPeer).FullName) : file;

    public void Read(long offset, Span<byte> buffer) => Open.Read(offset, buffer);

    public void Write(long offset, ReadOnlySpan<byte> bytes) => Open.Write(offset, bytes);

    public void Truncate(long length) => Open.Truncate(length);

    public bool CanGrowBy(long bytes) => Open.CanGrowBy(bytes);

    public void Dispose() => file.Dispose();
}
