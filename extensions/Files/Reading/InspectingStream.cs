namespace Hhs.Files.Reading;

/// <summary>Read-only, forward-only stream that lets a subclass inspect the bytes that pass through.</summary>
internal abstract class InspectingStream(Stream bytes) : Stream
{
    /// <summary>Inspects a block of bytes before the reader receives it.</summary>
    protected abstract void Inspect(ReadOnlySpan<byte> read);

    public override int Read(Span<byte> buffer)
    {
        int count = bytes.Read(buffer);
        Inspect(buffer[..count]);
        return count;
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    protected override void Dispose(bool disposing)
    {
        if (disposing) bytes.Dispose();
        base.Dispose(disposing);
    }

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override void Flush() { }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
