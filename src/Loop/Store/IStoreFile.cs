namespace Hhs.Loop;

/// <summary>A file of a store, opened exclusively. Errors, such as a full disk, are thrown as <see cref="IOException"/>.</summary>
internal interface IStoreFile : IDisposable
{
    long Length { get; }

    /// <summary>Fills the buffer with the bytes that start at the offset.</summary>
    void Read(long offset, Span<byte> buffer);

    /// <summary>Writes bytes at an offset. They are durable when the call returns.</summary>
    void Write(long offset, ReadOnlySpan<byte> bytes);

    /// <summary>Shortens the file to the given length.</summary>
    void Truncate(long length);

    /// <summary>Returns whether the disk has this much free space. Only optional writes ask. A file that cannot find out answers true.</summary>
    bool CanGrowBy(long bytes) => true;
}
