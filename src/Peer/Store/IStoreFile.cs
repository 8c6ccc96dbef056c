namespace Hhs.Peer.Store;

/// <summary>A file that nobody else has open. Errors: <see cref="IOException"/>, such as for a disk that is full.</summary>
internal interface IStoreFile : IDisposable
{
    long Length { get; }

    /// <summary>Reads from a place on, until the memory is full.</summary>
    void Read(long at, Span<byte> to);

    /// <summary>Writes at a place; durable when the call returns.</summary>
    void Write(long at, ReadOnlySpan<byte> bytes);

    /// <summary>Cuts the file off.</summary>
    void Truncate(long length);
}
