using Hhs.Loop;

namespace Hhs.Peer.Tests.Store;

/// <summary>A file as a browser gives it to a worker, on the disk of the test.</summary>
internal sealed class DiskFile(string path) : IStoreFile
{
    private readonly FileStream _file = new(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);

    public long Length => _file.Length;

    /// <summary>Bytes that there is room for.</summary>
    public long Quota { get; set; } = long.MaxValue;

    /// <summary>Bytes that are still written before the browser crashes.</summary>
    public long Left { get; set; } = long.MaxValue;

    public void Read(long at, Span<byte> to)
    {
        _file.Position = at;
        _file.ReadExactly(to);
    }

    public void Write(long at, ReadOnlySpan<byte> bytes)
    {
        _file.Position = at;
        if (Left < bytes.Length)
        {
            _file.Write(bytes[..(int)Left]);
            _file.Flush();
            throw new OperationCanceledException("the browser has crashed");
        }
        Left -= bytes.Length;
        _file.Write(bytes[..(int)Math.Clamp(Quota - at, 0, bytes.Length)]);
        _file.Flush();
        if (at + bytes.Length > Quota) throw new IOException("the browser gives no more room");
    }

    public void Truncate(long length) => _file.SetLength(length);

    public void Dispose() => _file.Dispose();
}
