using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>A store file on a local disk. Only its owner can read it, and only one process at a time can open it.</summary>
internal sealed class StoreFile : IStoreFile
{
    private readonly FileStream _file;
    private readonly FileIdentity? _fileId;

    public StoreFile(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.ReadWrite, Share = FileShare.None, BufferSize = 0 };
        if (IsWriteThrough) options.Options = FileOptions.WriteThrough;
        _file = OwnerAccess.Open(path, options);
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
        // .NET throws ArgumentOutOfRangeException at a file size limit, and UnauthorizedAccessException on a locked phone. Report both as I/O errors.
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

    // Throws if the file was deleted, moved or replaced since it was opened.
    // On Unix, a write to a deleted file still succeeds, so the data would be lost silently at the next start.
    private void ThrowIfReplaced()
    {
        if (FileIdentity.Of(_file.Name) == _fileId) return;
        throw new IOException($"{_file.Name} was deleted, moved or replaced while it was open: put it back, or restart the app");
    }

    // Whether the file is opened write-through (O_SYNC), so that a write needs no separate flush. This is used only on Linux.
    // Other systems flush after each write, because on macOS only a flush empties the drive's cache.
    private static bool IsWriteThrough => OperatingSystem.IsLinux();
}
