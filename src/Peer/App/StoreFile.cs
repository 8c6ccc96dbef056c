using Hhs.Actors.Journal;
using Hhs.Peer.Store;

namespace Hhs.Peer.App;

/// <summary>A store file on a local disk. Only its owner can read it, and only one process at a time can open it.</summary>
internal sealed class StoreFile : IStoreFile
{
    private readonly FileStream _file;
    private readonly FileIdentity? _fileId;

    public StoreFile(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.ReadWrite, Share = FileShare.None, BufferSize = 0 };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = TempFiles.OwnerOnly;
        if (IsWriteThrough) options.Options = FileOptions.WriteThrough;
        _file = new(path, options);
        _fileId = FileIdentity.Of(_file.Name);
    }

    public long Length => _file.Length;

    public void Read(long offset, Span<byte> buffer)
    {
        _file.Position = offset;
        _file.ReadExactly(buffer);
    }

    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        try
        {
            ThrowIfReplaced();
            RandomAccess.Write(_file.SafeFileHandle, bytes, offset);
            if (!IsWriteThrough) FileFlush.Flush(_file);
            ThrowIfReplaced();   // The file may have been replaced during the write.
        }
        // These exceptions mean a limit on file sizes, or a locked phone.
        catch (Exception failure) when (failure is ArgumentOutOfRangeException or UnauthorizedAccessException)
        {
            throw new IOException($"{_file.Name} cannot be written: {failure.Message}", failure);
        }
    }

    public void Truncate(long length)
    {
        _file.SetLength(length);
        FileFlush.Flush(_file);
    }

    public void Dispose() => _file.Dispose();

    // On Unix, a write to a deleted file succeeds, but the data is gone at the next start.
    private void ThrowIfReplaced()
    {
        if (FileIdentity.Of(_file.Name) == _fileId) return;
        throw new IOException($"{_file.Name} was deleted, moved or replaced while it was open: put it back, or restart the app");
    }

    // On Linux, a write with O_SYNC needs no flush.
    // Other systems keep the flush: on macOS, only the flush empties the drive's cache.
    private static bool IsWriteThrough => OperatingSystem.IsLinux();
}
