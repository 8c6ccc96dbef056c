using Hhs.Actors.Attachments;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Writer that encrypts and stores a new attachment, a few pieces at a time.</summary>
/// <remarks>The first entry lists the hashes of all pieces, so the content is read twice: once to hash it, and once to store it.</remarks>
internal sealed class AttachmentWriter(IAttachmentHost host, IRandomSource random)
{
    /// <summary>
    /// The number of pieces that are stored in one database commit. Writes of other objects can run between two commits, so a large file does not block them.
    /// </summary>
    public int PiecesPerCommit { get; init; } = 16;

    /// <summary>True to store a photo unchanged. By default, its metadata is removed: see <see cref="PhotoMetadata"/>.</summary>
    public bool KeepsMetadata { get; init; }

    /// <summary>Stores a stream, from its current position, as a new attachment. After a failure, the stored pieces are deleted.</summary>
    /// <param name="content">A seekable stream.</param>
    /// <param name="name">A file name or path. Only the last segment is used.</param>
    /// <param name="type">The media type. If it is null or empty, the type is guessed from the name.</param>
    /// <param name="preview">A thumbnail, or null.</param>
    /// <param name="progress">Receives values from 0 to the file's size. Each of the two passes over the content covers half of that range.</param>
    /// <param name="cancel">Cancels the operation.</param>
    public async Task<Attachment> AddAsync(Stream content, string name, string? type, Attachment? preview, IProgress<long>? progress, CancellationToken cancel)
    {
        (name, type) = NormalizeNameAndType(name, type);
        CheckSize(name, content.Length - content.Position, isFinalSize: true);
        var source = new Source(KeepsMetadata ? content : await PhotoMetadata.RemoveAsync(content, name, cancel).ConfigureAwait(false), name, random);
        CheckSize(name, source.Size, isFinalSize: true);
        var hashes = new byte[source.Count * ContentHash.SizeBytes];
        for (int piece = 0; piece < source.Count; piece++)
        {
            CanonicalJson.Hash(AttachmentPayloads.Piece(await source.EncryptPieceAsync(piece, cancel).ConfigureAwait(false)))
                .CopyTo(hashes.AsSpan(piece * ContentHash.SizeBytes));
            progress?.Report(source.BytesUpTo(piece) / 2);
        }
        await source.RequireEndAsync(cancel).ConfigureAwait(false);
        var create = AttachmentPayloads.Create(hashes);
        var attachment = Attachment.Create(Entry.Make(create, Position.Empty).Hash, source.Key, name, source.Size, type, preview);
        // All empty files have the same id, so they share one object. The cleanup after a failure must not delete that shared object.
        bool hasOwnObject = source.Count > 0;
        try
        {
            if (hasOwnObject) await host.Manager.BeginAddAsync(attachment.Id).ConfigureAwait(false);
            // Do not cancel writes. After a cancellation the attachment is deleted, and a write that was still running could then recreate it.
            await host.CreateAsync(create, CancellationToken.None).ConfigureAwait(false);
            await StoreAsync(source, attachment.Id, hashes, progress, cancel).ConfigureAwait(false);
            await host.Manager.CompleteAddAsync(attachment).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            // Delete the partly stored attachment. If that fails too, the error is suppressed so that the caller gets the original
            // exception, and the next start of the node deletes the attachment.
            if (hasOwnObject) await host.Manager.AbortAddAsync(attachment.Id).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (failure is JournalException) throw new HhsException(new(RejectCode.NotStored, failure.Message));
            throw;
        }
        return attachment;
    }

    /// <summary>Returns the file name and media type in the form that a reference stores.</summary>
    /// <exception cref="ArgumentException">The name is empty, or the type too long.</exception>
    public static (string Name, string? Type) NormalizeNameAndType(string name, string? type)
    {
        name = SafeNames.Truncate(SafeNames.LastPart(name), Attachment.NameLengthMax, unit => unit.Utf16SequenceLength);
        if (name.Length == 0) throw new ArgumentException("an attachment needs a name, such as photo.jpg", nameof(name));
        if (type?.Length > Attachment.TypeLengthMax)
            throw new ArgumentException($"a media type has at most {Attachment.TypeLengthMax} characters", nameof(type));
        return (name, string.IsNullOrEmpty(type) ? MediaTypes.FromFileName(name) : type);
    }

    /// <summary>Checks a file's size against the limit for attachments.</summary>
    /// <exception cref="HhsException">The file is too large.</exception>
    public static void CheckSize(string name, long size, bool isFinalSize)
    {
        if (size <= PieceCodec.FileBytesMax) return;
        string has = $"{SafeNames.Sanitize(name)} has {(isFinalSize ? "" : "at least ")}{size:N0} bytes";
        throw new HhsException(new(RejectCode.OverLimit, $"{has}, and an attachment at most {PieceCodec.FileBytesMax:N0} (1 GiB)"));
    }

    private async Task StoreAsync(Source source, ContentHash id, byte[] hashes, IProgress<long>? progress, CancellationToken cancel)
    {
        source.Rewind();
        var last = id;
        foreach (int[] pieces in Enumerable.Range(0, source.Count).Chunk(PiecesPerCommit))
        {
            var entries = new List<Entry>(pieces.Length);
            foreach (int piece in pieces)
            {
                var entry = Entry.Make(AttachmentPayloads.Piece(await source.EncryptPieceAsync(piece, cancel).ConfigureAwait(false)), Position.Of(last));
                // Check that the piece still has the hash from the first pass, before it is stored or sent.
                // If the file has changed in between, two different contents were encrypted with the same key and piece number, and
                // exposing both would break the encryption.
                var listed = ContentHash.FromDigest(hashes.AsSpan(piece * ContentHash.SizeBytes, ContentHash.SizeBytes));
                if (entry.Header.PayloadHash != listed) throw source.ChangedError();
                entries.Add(entry);
                last = entry.Hash;
            }
            var applied = await host.AskAsync<ObjectProtocol.Applied>(id, new ObjectProtocol.Take(entries), CancellationToken.None).ConfigureAwait(false);
            if (applied.Entry != last) throw new HhsException(new(RejectCode.NotStored, $"not all pieces of attachment {id} were stored"));
            progress?.Report((source.Size + source.BytesUpTo(pieces[^1])) / 2);
        }
        await source.RequireEndAsync(cancel).ConfigureAwait(false);
    }

    /// <summary>Reads the file's content piece by piece, and encrypts the pieces with one random key that it generates for the file.</summary>
    private sealed class Source
    {
        private readonly Stream _content;
        private readonly string _name;
        private readonly long _start;
        private readonly byte[] _piece;

        public Source(Stream content, string name, IRandomSource random)
        {
            (_content, _name, _start) = (content, name, content.Position);
            Size = Math.Max(0, content.Length - _start);
            _piece = new byte[Math.Max(1, PieceCodec.LengthOf(Size, 0))];
            random.Fill(Key);
        }

        public byte[] Key { get; } = new byte[KeyDerivation.KeyBytes];

        public long Size { get; }

        public int Count => PieceCodec.CountOf(Size);

        public long BytesUpTo(int piece) => Math.Min(Size, (piece + 1L) * PieceCodec.Bytes);

        public void Rewind() => _content.Position = _start;

        public async Task<byte[]> EncryptPieceAsync(int piece, CancellationToken cancel)
        {
            // A browser has one thread, and a stream in memory would keep it for the whole file.
            if (OperatingSystem.IsBrowser()) await Task.Yield();
            cancel.ThrowIfCancellationRequested();
            int filled = PieceCodec.ContentLengthOf(Size, piece);
            int read = await _content.ReadAtLeastAsync(_piece.AsMemory(0, filled), filled, throwOnEndOfStream: false, cancel).ConfigureAwait(false);
            if (read < filled) throw ChangedError();
            _piece.AsSpan(filled).Clear();
            return PieceCodec.Encrypt(Key, piece, _piece.AsSpan(0, PieceCodec.LengthOf(Size, piece)));
        }

        // Throws if the file has grown. Otherwise a recording that is still being written would be silently truncated.
        public async Task RequireEndAsync(CancellationToken cancel)
        {
            if (await _content.ReadAsync(_piece.AsMemory(0, 1), cancel).ConfigureAwait(false) > 0) throw ChangedError();
        }

        public HhsException ChangedError() =>
            new(new(RejectCode.InvalidOperation, $"{SafeNames.Sanitize(_name)} has changed while it was read: add it again when it is complete"));
    }
}
