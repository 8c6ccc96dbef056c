using System.Buffers;
using Hhs.Actors.Attachments;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Replicas;
using static Hhs.Peer.PageCall;

namespace Hhs.Peer;

/// <summary>Handles the calls that a web page's JavaScript makes for attachments.</summary>
/// <remarks>
/// Adding and reading an attachment are not dispatched through <see cref="CallTable"/>, because they take long, report progress, and can be
/// cancelled. Errors are thrown as <see cref="HhsException"/>.
/// </remarks>
internal static class AttachmentCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Idempotent("attachment.status", StatusAsync), Idempotent("attachment.missing", CountMissingAsync),
        Idempotent("attachment.fetchMax", SetFetchMax), Idempotent("attachment.free", FreeAsync),
    ];

    /// <summary>Adds a file with the call's <c>name</c>, <c>type</c> and <c>keepMetadata</c>, and returns the reference to the attachment.</summary>
    /// <param name="call">The arguments.</param>
    /// <param name="file">The contents of the file.</param>
    /// <param name="report">Receives the progress, from 0 to 1.</param>
    /// <param name="cancel">Cancels the operation, and deletes the pieces that were already stored.</param>
    public static async Task<Literal> AddAsync(CallArguments call, Stream file, Action<double> report, CancellationToken cancel)
    {
        var (name, type) = (call.Text("name"), call.TextOrNull("type"));
        if (SafeNames.LastPart(name).Length == 0) throw CallArguments.InvalidArgument("name", "is to be a file name, such as photo.jpg");
        if (type?.Length > Attachment.TypeLengthMax) throw CallArguments.InvalidArgument("type", $"has more than {Attachment.TypeLengthMax} characters");
        var writer = new AttachmentWriter(call.Peer, call.Peer.Replicas.Random) { PiecesPerCommit = PiecesPerBatch, KeepsMetadata = call.Flag("keepMetadata") };
        var added = await writer.AddAsync(file, name, type, preview: null, new PercentProgress(file.Length, report), cancel).ConfigureAwait(false);
        return Literal.Map.Of(("attachment", added.ToLiteral()));
    }

    /// <summary>
    /// Reads the whole file that the argument <c>attachment</c> refers to, and waits for pieces that have not arrived yet.
    /// Returns the file's sanitized name and media type.
    /// </summary>
    /// <param name="call">The arguments.</param>
    /// <param name="consume">Receives the bytes in order. It must copy them, because the buffer is reused.</param>
    /// <param name="report">Receives the progress, from 0 to 1.</param>
    /// <param name="cancel">Cancels the operation.</param>
    public static async Task<Literal> ReadAsync(CallArguments call, Func<Memory<byte>, Task> consume, Action<double> report, CancellationToken cancel)
    {
        var attachment = AttachmentOf(call);
        if (attachment.Size > BlobBytesMax)
            throw new HhsException(new(RejectCode.OverLimit, $"the attachment has {attachment.Size:N0} bytes, and a page reads at most {BlobBytesMax:N0}"));
        call.Peer.Replicas.PiecesLost += RequestAgain;
        try
        {
            await ReadAsync(call.Peer, attachment, consume, new(attachment.Size, report), cancel).ConfigureAwait(false);
        }
        finally
        {
            call.Peer.Replicas.PiecesLost -= RequestAgain;
        }
        return Literal.Map.Of(("name", attachment.SafeName), ("type", attachment.SafeType));

        // Requests the download again if the store discards damaged pieces during this read.
        // This can happen at any time, for example when a piece is read for another peer.
        // The attachment manager would not fetch those pieces again, because it looks for missing pieces only when a read starts.
        void RequestAgain(ContentHash id)
        {
            if (id == attachment.Id) call.Peer.Attachments.RequestDownload(attachment).Dispose();
        }
    }

    private static async Task ReadAsync(LoopPeer peer, Attachment attachment, Func<Memory<byte>, Task> consume,
        PercentProgress progress, CancellationToken cancel)
    {
        using var buffer = MemoryPool<byte>.Shared.Rent(PieceCodec.Bytes);
        for (long done = 0, damagedAt = -1; done < attachment.Size;)
        {
            try
            {
                using var stream = await peer.AttachmentReader.OpenAsync(attachment, cancel).ConfigureAwait(false);
                for (stream.Position = done; await stream.ReadAsync(buffer.Memory, cancel).ConfigureAwait(false) is > 0 and var count;)
                {
                    await consume(buffer.Memory[..count]).ConfigureAwait(false);
                    progress.Report(done += count);
                }
            }
            catch (JournalException damage) when (damage.Fault == JournalFault.DamagedRecord && done > damagedAt)
            {
                // Retry from this position. The store has discarded the damaged piece, so reopening the attachment downloads that piece again.
                damagedAt = done;
            }
        }
    }

    private static async Task<Literal> StatusAsync(CallArguments call)
    {
        var (localBytes, isElsewhere) = await call.Peer.AttachmentReader.StatusAsync(AttachmentOf(call), default).ConfigureAwait(false);
        return Literal.Map.Of(("here", localBytes), ("isElsewhere", isElsewhere));
    }

    private static async Task<Literal> CountMissingAsync(CallArguments call)
    {
        var (count, overLimit) = await call.Peer.Attachments.CountDownloadsAsync().ConfigureAwait(false);
        return Literal.Map.Of(("count", count), ("overLimit", overLimit));
    }

    private static async Task<Literal> FreeAsync(CallArguments call)
    {
        var (count, bytes, inDoubt) = await call.Peer.Attachments.FreeForAppAsync(default).ConfigureAwait(false);
        return Literal.Map.Of(("count", count), ("bytes", bytes), ("inDoubt", inDoubt));
    }

    private static Task<Literal> SetFetchMax(CallArguments call)
    {
        if (call.Value("fetchMax") is not Literal.Number { Value: >= 0 and var bytes })
            throw CallArguments.InvalidArgument("fetchMax", "is to be a number of bytes, 0 or more");
        call.Peer.Attachments.SetFetchMax((long)Math.Min(bytes, PieceCodec.FileBytesMax));
        return Task.FromResult(CallResults.Null);
    }

    private static Attachment AttachmentOf(CallArguments call) => Attachment.TryRead(call.Value("attachment"), out var attachment)
        ? attachment
        : throw CallArguments.InvalidArgument("attachment", "is not a reference to an attachment, as hhs.attach returns it");

    // Reports progress each time it reaches a new whole percent, synchronously and in order.
    // It never reports 100 percent, because the web page's JavaScript does that.
    private sealed class PercentProgress(long size, Action<double> report) : IProgress<long>
    {
        private long _lastPercent;

        public void Report(long value)
        {
            if (value >= size || value * 100 / size == _lastPercent) return;
            _lastPercent = value * 100 / size;
            report(_lastPercent / 100.0);
        }
    }

    // The number of attachment pieces stored per commit. It is small, because all other calls must wait while a batch is validated and stored.
    private const int PiecesPerBatch = 2;
    private const long BlobBytesMax = 64 << 20;
}
