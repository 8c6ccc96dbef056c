using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Reader of attachments, one piece at a time. It only reads the local store, and leaves downloads to <see cref="IAttachmentManager"/>.</summary>
internal sealed class AttachmentReader(IAttachmentHost host)
{
    /// <summary>Returns how many bytes of the file are stored on this device.</summary>
    public async Task<long> StoredBytesAsync(Attachment attachment, CancellationToken cancel) =>
        attachment.BytesStoredIn((await QueryPieceAsync(attachment, NoPiece, cancel).ConfigureAwait(false)).Here + 1);

    public async Task<AttachmentStatus> StatusAsync(Attachment attachment, CancellationToken cancel) => new(
        await StoredBytesAsync(attachment, cancel).ConfigureAwait(false),
        attachment.Size == 0 || await host.Manager.HasRemoteCopyAsync(attachment, cancel).ConfigureAwait(false));

    /// <summary>Opens a stream of the file, once its first piece is stored and decrypts. The download has priority until the stream is disposed of.</summary>
    /// <remarks>Waiting for the first piece lets a web server detect a missing or broken file before it starts its response.</remarks>
    public Task<Stream> OpenAsync(Attachment attachment, CancellationToken cancel) =>
        OpenAsync(attachment, (piece, stop) => ReadAsync(attachment, piece, stop), cancel);

    /// <summary>Opens a stream that gets its pieces from <paramref name="readPiece"/>.</summary>
    public async Task<Stream> OpenAsync(Attachment attachment, ReadPiece readPiece, CancellationToken cancel)
    {
        var stream = new AttachmentStream(attachment.Size, readPiece, host.Manager.RequestDownload(attachment));
        try
        {
            if (attachment.Size > 0) await stream.LoadAsync(cancel).ConfigureAwait(false);
            return stream;
        }
        catch
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Returns the decrypted bytes of one piece, and waits if it is still being downloaded.</summary>
    /// <remarks>
    /// The timeout restarts when an earlier piece of this file arrives. Progress on a file that is ahead in the download queue restarts it too.
    /// This method polls the attachment's object. A subscription would need the object to be stored already, and would end when the object
    /// moves within a cluster.
    /// </remarks>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(Attachment attachment, int piece, CancellationToken cancel)
    {
        long since = host.Time.GetTimestamp();
        for (int storedPieces = 0; ;)
        {
            var response = await QueryPieceAsync(attachment, piece, cancel).ConfigureAwait(false);
            if (response.Box is { } ciphertext) return Decrypt(attachment, piece, ciphertext);
            if (response.Here > storedPieces) (storedPieces, since) = (response.Here, host.Time.GetTimestamp());
            var waited = host.Time.GetElapsedTime(since);
            if (waited >= host.FetchTimeout)
            {
                waited = await host.Manager.QueueIdleTimeAsync(attachment.Id, cancel).ConfigureAwait(false);
                if (waited >= host.FetchTimeout) throw TimeoutError(attachment, attachment.BytesStoredIn(response.Here + 1));
                since = host.Time.GetTimestamp() - (long)(waited.TotalSeconds * host.Time.TimestampFrequency);
            }
            await Task.Delay(TimeSpan.FromTicks(Math.Clamp(waited.Ticks / 4, PauseMin.Ticks, PauseMax.Ticks)), host.Time, cancel).ConfigureAwait(false);
        }
    }

    private async Task<AttachmentMessages.Held> QueryPieceAsync(Attachment attachment, int piece, CancellationToken cancel)
    {
        var none = new AttachmentMessages.Held(attachment.PieceCount, 0, null);
        if (attachment.Size == 0) return none;
        try
        {
            var ask = new ObjectProtocol.Ask(new AttachmentMessages.GetPiece(piece));
            object answer = (await host.AskAsync<ObjectProtocol.Answered>(attachment.Id, ask, cancel).ConfigureAwait(false)).Value;
            if (answer is not AttachmentMessages.Held response) throw BrokenError(attachment, "its id belongs to an object of another type");
            return response.Pieces == none.Pieces ? response : throw BrokenError(attachment, "its size is not that of the file");
        }
        catch (ObjectNotHereException)
        {
            return none;
        }
    }

    private static ReadOnlyMemory<byte> Decrypt(Attachment attachment, int piece, byte[] ciphertext)
    {
        byte[] bytes = PieceCodec.Decrypt(attachment.Key, piece, ciphertext) ?? throw BrokenError(attachment, "its key does not open the file");
        int filled = PieceCodec.ContentLengthOf(attachment.Size, piece);
        bool fits = bytes.Length == PieceCodec.LengthOf(attachment.Size, piece) && !bytes.AsSpan(filled).ContainsAnyExcept((byte)0);
        return fits ? bytes.AsMemory(0, filled) : throw BrokenError(attachment, "its size is not that of the file");
    }

    private static HhsException BrokenError(Attachment attachment, string reason) =>
        new(new(RejectCode.BadCiphertext, $"the attachment {attachment.SafeName} is broken: {reason}"));

    private static HhsException TimeoutError(Attachment attachment, long storedBytes) => new(new(
        RejectCode.TimedOut,
        $"{storedBytes:N0} of the {attachment.Size:N0} bytes of {attachment.SafeName} are here, and no connected peer has sent more in time"));

    private const int NoPiece = -1;
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(10), PauseMax = TimeSpan.FromMilliseconds(250);
}
