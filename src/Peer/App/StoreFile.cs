using Hhs.Actors.Journal;
using Hhs.Peer.Store;

namespace Hhs.Peer.App;

/// <summary>A file of the store on a disk. Only its owner can read it, and one process at a time has it.</summary>
internal sealed class StoreFile : IStoreFile
{
    private readonly FileStream _file;

    public StoreFile(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.ReadWrite, Share = FileShare.None, BufferSize = 0 };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = DraftFile.OwnerOnly;
        _file = new(path, options);
    }

    public long Length => _file.Length;

    public void Read(long at, Span<byte> to)
    {
        _file.Position = at;
        _file.ReadExactly(to);
    }

    public void Write(long at, ReadOnlySpan<byte> bytes)
    {
        try
        {
            RandomAccess.Write(_file.SafeFileHandle, bytes, at);
            _file.Flush(flushToDisk: true);
        }
        catch (Exception refused) when (refused is ArgumentOutOfRangeException or UnauthorizedAccessException)   // a limit of file sizes, or a locked phone
        {
            throw new IOException($"{_file.Name} cannot be written: {refused.Message}", refused);
        }
    }

    public void Truncate(long length)
    {
        _file.SetLength(length);
        _file.Flush(flushToDisk: true);
    }

    public void Dispose() => _file.Dispose();
}
