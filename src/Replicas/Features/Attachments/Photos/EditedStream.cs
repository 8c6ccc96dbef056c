namespace Hhs.Replicas;

/// <summary>Read-only, seekable view of a stream in which some ranges are replaced. It reads only asynchronously, and does not own the stream.</summary>
internal sealed class EditedStream : Stream
{
    private readonly Stream _content;
    private readonly long _start;
    private readonly PhotoEdit[] _edits;
    // The position of each edit's new bytes in this stream.
    private readonly long[] _positions;

    /// <param name="content">The original. The edits' offsets count from its position.</param>
    /// <param name="length">The number of bytes from that position on.</param>
    /// <param name="edits">The edits, in order and without overlaps.</param>
    public EditedStream(Stream content, long length, PhotoEdit[] edits)
    {
        (_content, _start, _edits, _positions) = (content, content.Position, edits, new long[edits.Length]);
        long growth = 0;
        foreach (var (i, edit) in edits.Index())
        {
            _positions[i] = edit.Start + growth;
            growth += edit.NewLength - (edit.End - edit.Start);
        }
        Length = length + growth;
    }

    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override bool CanWrite => false;

    public override long Length { get; }

    public override long Position { get; set; }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int next = FirstEditAfter(Position);
        if (next < _edits.Length) buffer = buffer[..(int)Math.Min(buffer.Length, _positions[next] - Position)];
        var (edit, offset) = next == 0 ? (NoEdit, Position) : (_edits[next - 1], Position - _positions[next - 1]);
        int count;
        if (offset < edit.NewLength) count = CopyNewBytes(edit, offset, buffer.Span);
        else
        {
            // This read does not stop at Length, so the caller notices a file that has grown.
            _content.Position = _start + edit.End + (offset - edit.NewLength);
            count = await _content.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        }
        Position += count;
        return count;
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void Flush()
    {
    }

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    // Removals that follow each other have the same position, and Array.BinarySearch could return any of them.
    private int FirstEditAfter(long position)
    {
        var (low, high) = (0, _positions.Length);
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = _positions[middle] <= position ? (middle + 1, high) : (low, middle);
        }
        return low;
    }

    private static int CopyNewBytes(PhotoEdit edit, long offset, Span<byte> buffer)
    {
        buffer = buffer[..(int)Math.Min(buffer.Length, edit.NewLength - offset)];
        buffer.Fill(edit.Padding);
        var rest = edit.Bytes.Span[(int)Math.Min(offset, edit.Bytes.Length)..];
        rest[..Math.Min(rest.Length, buffer.Length)].CopyTo(buffer);
        return buffer.Length;
    }

    private static readonly PhotoEdit NoEdit = new(0, 0, default, 0);
}
