namespace Hhs.Replicas;

/// <summary>Returns the decrypted bytes of one piece of a file.</summary>
internal delegate Task<ReadOnlyMemory<byte>> ReadPiece(int piece, CancellationToken cancel);

/// <summary>Read-only, seekable stream of an attached file. It buffers one piece, and waits for pieces that are still downloading.</summary>
/// <param name="length">The file's size.</param>
/// <param name="readPiece">Returns the content of the piece with a number.</param>
/// <param name="source">Keeps the pieces available until it is disposed of, such as a download.</param>
internal sealed class AttachmentStream(long length, ReadPiece readPiece, IDisposable source) : Stream
{
    private ReadOnlyMemory<byte> _piece;
    private int _pieceNumber = -1;
    private long _position;
    private bool _isClosed;

    public override bool CanRead => !_isClosed;

    public override bool CanSeek => !_isClosed;

    public override bool CanWrite => false;

    public override long Length => length;

    public override long Position
    {
        get => _position;
        set
        {
            ArgumentOutOfRangeException.ThrowIfNegative(value);
            Seek(value, SeekOrigin.Begin);
        }
    }

    /// <summary>Loads the piece at the current position, which must be before the end of the file.</summary>
    public async ValueTask LoadAsync(CancellationToken cancel)
    {
        int number = (int)(_position / PieceCodec.Bytes);
        if (number != _pieceNumber) (_piece, _pieceNumber) = (await readPiece(number, cancel).ConfigureAwait(false), number);
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        cancellationToken.ThrowIfCancellationRequested();
        if (_position >= Length || buffer.IsEmpty) return 0;
        await LoadAsync(cancellationToken).ConfigureAwait(false);
        var rest = _piece[(int)(_position % PieceCodec.Bytes)..];
        int count = Math.Min(rest.Length, buffer.Length);
        rest[..count].CopyTo(buffer);
        _position += count;
        return count;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken)
    {
        ValidateBufferArguments(buffer, offset, count);
        return ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();
    }

    // Blocking reads are supported because image decoders read synchronously.
    public override int Read(byte[] buffer, int offset, int count)
    {
        bool wouldWait = _position < Length && _position / PieceCodec.Bytes != _pieceNumber;
        if (wouldWait && OperatingSystem.IsBrowser()) throw new NotSupportedException("a browser cannot wait for a file: use ReadAsync or CopyToAsync");
        return ReadAsync(buffer, offset, count, CancellationToken.None).GetAwaiter().GetResult();
    }

    public override long Seek(long offset, SeekOrigin origin)
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        long position = offset + origin switch
        {
            SeekOrigin.Begin => 0,
            SeekOrigin.Current => _position,
            SeekOrigin.End => Length,
            _ => throw new ArgumentOutOfRangeException(nameof(origin)),
        };
        return _position = position >= 0 ? position : throw new IOException("the position would be before the beginning of the attachment");
    }

    public override void Flush()
    {
    }

    public override void SetLength(long value) => throw new NotSupportedException(ReadOnlyMessage);

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException(ReadOnlyMessage);

    protected override void Dispose(bool disposing)
    {
        if (disposing && !_isClosed) source.Dispose();
        (_isClosed, _piece) = (true, default);
        base.Dispose(disposing);
    }

    private const string ReadOnlyMessage = "an attachment never changes: add a new one";
}
