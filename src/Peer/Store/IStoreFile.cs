namespace Hhs.Peer.Store;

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
}
