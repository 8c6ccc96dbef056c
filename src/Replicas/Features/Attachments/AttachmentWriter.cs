using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Attachments;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Attachments;

/// <summary>Adding of attachments, a few pieces at a time.</summary>
/// <remarks>The first entry lists the hashes of all pieces. So the content is read twice: to hash it, then to store it.</remarks>
internal sealed class AttachmentWriter(IAttachmentHost host, IRandomSource random)
{
    /// <summary>Number of pieces in one commit. Other objects' commits go between two of them.</summary>
    public int PiecesAtOnce { get; init; } = 16;

    /// <summary>Stores the rest of a stream as a new attachment. After a failure nothing of it stays.</summary>
    /// <param name="content">A stream that can seek.</param>
    /// <param name="name">A name or path; its last part is kept.</param>
    /// <param name="type">The media type; null or empty to go by the name.</param>
    /// <param name="preview">A smaller picture; null for none.</param>
    /// <param name="progress">Told numbers up to the size. Each pass over the content is half of the way.</param>
    /// <param name="cancel">Ends it.</param>
    public async Task<Attachment> AddAsync(Stream content, string name, string? type, Attachment? preview, IProgress<long>? progress, CancellationToken cancel)
    {
        (name, type) = Described(name, type);
        var source = new Source(content, name, random);
        RequireRoom(name, source.Size, isAll: true);
        var hashes = new byte[source.Count * ContentHash.SizeBytes];
        for (int piece = 0; piece < source.Count; piece++)
        {
            CanonicalJson.Hash(AttachmentPayloads.Piece(await source.SealAsync(piece, cancel).ConfigureAwait(false)))
                .CopyTo(hashes.AsSpan(piece * ContentHash.SizeBytes));
            progress?.Report(source.BytesUpTo(piece) / 2);
        }
        await source.RequireEndAsync(cancel).ConfigureAwait(false);
        var create = AttachmentPayloads.Create(hashes);
        var attachment = Attachment.Of(Entry.Make(create, Position.Empty).Hash, source.Key, name, source.Size, type, preview);
        // All empty files are one object, so a failure must not delete it.
        bool isOwn = source.Count > 0;
        try
        {
            if (isOwn) await host.Kept.AddingAsync(attachment.Id).ConfigureAwait(false);
            // Writes are awaited to their end: one that is still under way could bring back what has been deleted.
            await host.CreateAsync(create, CancellationToken.None).ConfigureAwait(false);
            await StoreAsync(source, attachment.Id, hashes, progress, cancel).ConfigureAwait(false);
            await host.Kept.AddedAsync(attachment).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            // If that fails too, the next start deletes it. The caller is to hear of the first failure.
            if (isOwn) await host.Kept.AbandonAsync(attachment.Id).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (failure is JournalException) throw new HhsException(new(RejectCode.NotStored, failure.Message));
            throw;
        }
        return attachment;
    }

    /// <summary>Name and type as a reference has them.</summary>
    /// <exception cref="ArgumentException">The name is empty, or the type too long.</exception>
    public static (string Name, string? Type) Described(string name, string? type)
    {
        name = SafeNames.Shortened(SafeNames.LastPart(name), Attachment.NameUnitsMax, unit => unit.Utf16SequenceLength);
        if (name.Length == 0) throw new ArgumentException("an attachment needs a name, such as photo.jpg", nameof(name));
        if (type?.Length > Attachment.TypeUnitsMax) throw new ArgumentException($"a media type has at most {Attachment.TypeUnitsMax} characters", nameof(type));
        return (name, string.IsNullOrEmpty(type) ? MediaTypes.Of(name) : type);
    }

    /// <exception cref="HhsException">An attachment cannot be so large.</exception>
    public static void RequireRoom(string name, long size, bool isAll)
    {
        if (size <= Pieces.FileBytesMax) return;
        string has = $"{SafeNames.Of(name)} has {(isAll ? "" : "at least ")}{size:N0} bytes";
        throw new HhsException(new(RejectCode.OverLimit, $"{has}, and an attachment at most {Pieces.FileBytesMax:N0} (1 GiB)"));
    }

    private async Task StoreAsync(Source source, ContentHash id, byte[] hashes, IProgress<long>? progress, CancellationToken cancel)
    {
        source.Rewind();
        var last = id;
        foreach (int[] pieces in Enumerable.Range(0, source.Count).Chunk(PiecesAtOnce))
        {
            var entries = new List<Entry>(pieces.Length);
            foreach (int piece in pieces)
            {
                var entry = Entry.Make(AttachmentPayloads.Piece(await source.SealAsync(piece, cancel).ConfigureAwait(false)), Position.Of(last));
                // Checked before the piece goes anywhere: two texts under one key would give each other away.
                var listed = ContentHash.FromDigest(hashes.AsSpan(piece * ContentHash.SizeBytes, ContentHash.SizeBytes));
                if (entry.Header.PayloadHash != listed) throw source.Changed();
                entries.Add(entry);
                last = entry.Hash;
            }
            var taken = await host.AskAsync<ObjectProtocol.Applied>(id, new ObjectProtocol.Take(entries), CancellationToken.None).ConfigureAwait(false);
            if (taken.Entry != last) throw new HhsException(new(RejectCode.NotStored, $"not all pieces of attachment {id} were stored"));
            progress?.Report((source.Size + source.BytesUpTo(pieces[^1])) / 2);
        }
        await source.RequireEndAsync(cancel).ConfigureAwait(false);
    }

    /// <summary>The content under a new key, read in order.</summary>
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
            _piece = new byte[Math.Max(1, Pieces.LengthOf(Size, 0))];
            random.Fill(Key);
        }

        public byte[] Key { get; } = new byte[Derivation.KeyBytes];

        public long Size { get; }

        public int Count => Pieces.CountOf(Size);

        public long BytesUpTo(int piece) => Math.Min(Size, (piece + 1L) * Pieces.Bytes);

        public void Rewind() => _content.Position = _start;

        public async Task<byte[]> SealAsync(int piece, CancellationToken cancel)
        {
            cancel.ThrowIfCancellationRequested();
            int filled = Pieces.FilledOf(Size, piece);
            int read = await _content.ReadAtLeastAsync(_piece.AsMemory(0, filled), filled, throwOnEndOfStream: false, cancel).ConfigureAwait(false);
            if (read < filled) throw Changed();
            _piece.AsSpan(filled).Clear();
            return Pieces.Seal(Key, piece, _piece.AsSpan(0, Pieces.LengthOf(Size, piece)));
        }

        // A recording that is still being written would be cut off without a word.
        public async Task RequireEndAsync(CancellationToken cancel)
        {
            if (await _content.ReadAsync(_piece.AsMemory(0, 1), cancel).ConfigureAwait(false) > 0) throw Changed();
        }

        public HhsException Changed() =>
            new(new(RejectCode.InvalidOperation, $"{SafeNames.Of(_name)} has changed while it was read: add it again when it is complete"));
    }
}
