namespace Hhs.Replicas;

/// <summary>Reads parts of a seekable stream through a buffer. Offsets count from the position that the stream had at first.</summary>
internal sealed class PhotoReader(Stream content, CancellationToken cancel)
{
    private readonly long _start = content.Position;
    private ReadOnlyMemory<byte> _buffered;
    private byte[] _buffer = [];
    private long _bufferAt;
    private int _reads;

    public long Length { get; } = Math.Max(0, content.Length - content.Position);

    /// <summary>Returns the bytes at an offset, or fewer at the end of the file. They are valid until the next read.</summary>
    /// <exception cref="InvalidDataException">The file has more parts than any photo.</exception>
    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(long at, int count)
    {
        var rest = await ReadAtLeastAsync(at, count).ConfigureAwait(false);
        return rest[..Math.Min(count, rest.Length)];
    }

    /// <summary>Works like <see cref="ReadAsync"/>, but also returns the further bytes that are in the buffer.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> ReadAtLeastAsync(long at, int count)
    {
        if (++_reads > ReadsMax) throw new InvalidDataException();
        if (at >= Length) return default;
        if (at < _bufferAt || Math.Min(at + count, Length) > _bufferAt + _buffered.Length) await FillAsync(at, count).ConfigureAwait(false);
        return _buffered[(int)(at - _bufferAt)..];
    }

    private async Task FillAsync(long at, int count)
    {
        cancel.ThrowIfCancellationRequested();
        // The first read is short, because most files are no photos.
        int size = (int)Math.Min(Length - at, _reads == 1 ? count : Math.Max(count, BufferBytes));
        if (_buffer.Length < size) _buffer = new byte[size];
        content.Position = _start + at;
        int read = await content.ReadAtLeastAsync(_buffer.AsMemory(0, size), size, throwOnEndOfStream: false, cancel).ConfigureAwait(false);
        (_bufferAt, _buffered) = (at, _buffer.AsMemory(0, read));
    }

    private const int BufferBytes = 64 << 10;
    private const int ReadsMax = 1 << 20;
}
