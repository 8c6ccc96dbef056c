using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Types.Attachments;

namespace Hhs.Actors.Attachments;

/// <summary>Reader of attachments, one piece at a time. It only reads the local store, and leaves downloads to <see cref="IAttachmentKeeper"/>.</summary>
internal sealed class AttachmentReader(IAttachmentHost host)
{
    /// <summary>Returns how many bytes of the file are stored on this device.</summary>
    public async Task<long> HereAsync(Attachment attachment, CancellationToken cancel) =>
        attachment.BytesIn((await AskAsync(attachment, NoPiece, cancel).ConfigureAwait(false)).Here + 1);

    public async Task<AttachmentStatus> StatusAsync(Attachment attachment, CancellationToken cancel) => new(
        await HereAsync(attachment, cancel).ConfigureAwait(false),
        attachment.Size == 0 || await host.Kept.IsElsewhereAsync(attachment, cancel).ConfigureAwait(false));

    /// <summary>Opens a stream of the file, once its first piece is stored and decrypts. The download has priority until the stream is disposed of.</summary>
    /// <remarks>Waiting for the first piece lets a web server detect a missing or broken file before it starts its response.</remarks>
    public async Task<Stream> OpenAsync(Attachment attachment, CancellationToken cancel)
    {
        var stream = new AttachmentStream(this, attachment, host.Kept.Want(attachment));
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

    /// <summary>
    /// Returns the decrypted bytes of one piece. Waits as long as earlier pieces keep arriving, or pieces of files that are ahead in the queue.
    /// </summary>
    /// <remarks>It polls, because a subscription needs the object to be stored already, and ends when the object moves within a cluster.</remarks>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(Attachment attachment, int piece, CancellationToken cancel)
    {
        long since = host.Time.GetTimestamp();
        for (int here = 0; ;)
        {
            var held = await AskAsync(attachment, piece, cancel).ConfigureAwait(false);
            if (held.Box is { } box) return Open(attachment, piece, box);
            if (held.Here > here) (here, since) = (held.Here, host.Time.GetTimestamp());
            var waited = host.Time.GetElapsedTime(since);
            if (waited >= host.FetchTimeout)
            {
                waited = await host.Kept.QueueStillForAsync(attachment.Id, cancel).ConfigureAwait(false);
                if (waited >= host.FetchTimeout) throw Missing(attachment, attachment.BytesIn(held.Here + 1));
                since = host.Time.GetTimestamp() - (long)(waited.TotalSeconds * host.Time.TimestampFrequency);
            }
            await Task.Delay(TimeSpan.FromTicks(Math.Clamp(waited.Ticks / 4, PauseMin.Ticks, PauseMax.Ticks)), host.Time, cancel).ConfigureAwait(false);
        }
    }

    private async Task<AttachmentMessages.Held> AskAsync(Attachment attachment, int piece, CancellationToken cancel)
    {
        var none = new AttachmentMessages.Held(attachment.PieceCount, 0, null);
        if (attachment.Size == 0) return none;
        try
        {
            var ask = new ObjectProtocol.Ask(new AttachmentMessages.GetPiece(piece));
            object answer = (await host.AskAsync<ObjectProtocol.Answered>(attachment.Id, ask, cancel).ConfigureAwait(false)).Value;
            if (answer is not AttachmentMessages.Held held) throw Broken(attachment, "its id belongs to an object of another type");
            return held.Pieces == none.Pieces ? held : throw Broken(attachment, "its size is not that of the file");
        }
        catch (ObjectNotHereException)
        {
            return none;
        }
    }

    private static ReadOnlyMemory<byte> Open(Attachment attachment, int piece, byte[] box)
    {
        byte[] bytes = Pieces.Open(attachment.Key, piece, box) ?? throw Broken(attachment, "its key does not open the file");
        int filled = Pieces.FilledOf(attachment.Size, piece);
        bool fits = bytes.Length == Pieces.LengthOf(attachment.Size, piece) && !bytes.AsSpan(filled).ContainsAnyExcept((byte)0);
        return fits ? bytes.AsMemory(0, filled) : throw Broken(attachment, "its size is not that of the file");
    }

    private static HhsException Broken(Attachment attachment, string why) =>
        new(new(RejectCode.BadCiphertext, $"the attachment {attachment.SafeName} is broken: {why}"));

    private static HhsException Missing(Attachment attachment, long here) => new(new(
        RejectCode.TimedOut, $"{here:N0} of the {attachment.Size:N0} bytes of {attachment.SafeName} are here, and no connected peer has sent more in time"));

    private const int NoPiece = -1;
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(10), PauseMax = TimeSpan.FromMilliseconds(250);
}
