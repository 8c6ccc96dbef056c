using System.Buffers.Text;
using System.Text;
using Hhs.Actors.Journal;

namespace Hhs.Loop;

/// <summary>
/// A change to a stored attachment. An attachment is a file split into pieces, and the change replaces all pieces from a given index onwards.
/// </summary>
/// <param name="Id">The id of the attachment.</param>
/// <param name="Create">The attachment's first log entry if this change starts the attachment; otherwise null.</param>
/// <param name="First">The index of the first replaced piece.</param>
/// <param name="Slots">The locations of the new pieces in the file of pieces.</param>
/// <param name="Last">The hash of the attachment's last entry after the change.</param>
internal sealed record PieceRun(ContentHash Id, JournalEntry? Create, int First, IReadOnlyList<Slot> Slots, ContentHash Last);

/// <summary>The stored log of one attachment: a create entry, followed by one entry for each piece of the file.</summary>
/// <remarks>
/// For each piece, only its location on disk is kept. The create entry lists the hashes of all pieces, so the entry headers can be recomputed.
/// </remarks>
/// <param name="create">The create entry, which the journal also holds in memory.</param>
internal sealed class PieceChain(JournalEntry create)
{
    public ContentHash Id => create.Entry;

    /// <summary>The disk location of each stored piece of the attachment, in order from the first piece.</summary>
    public List<Slot> Slots { get; } = [];

    /// <summary>The hash of the last stored entry.</summary>
    public ContentHash Last { get; set; } = create.Entry;

    /// <summary>Whether all pieces are stored.</summary>
    public bool IsComplete => Slots.Count == HashDigits.Length / 4 * 3 / ContentHash.SizeBytes;

    /// <summary>A <c>PieceRun</c> that stores this whole attachment: its create entry and the locations of all stored pieces.</summary>
    public PieceRun AsRun => new(Id, create, 0, Slots, Last);

    /// <summary>The headers of the stored pieces. Enumerating them computes one hash for each piece.</summary>
    public IEnumerable<Header> Headers
    {
        get
        {
            var previous = Id;
            for (int number = 0; number < Slots.Count; number++)
            {
                var header = new Header(HashOf(number), Position.Of([previous]));
                yield return header;
                previous = header.Hash;
            }
        }
    }

    /// <summary>Returns whether an entry is the create entry of the attachment with this id.</summary>
    public static bool IsCreate(ContentHash id, JournalEntry entry) =>
        entry.Entry == id && entry.Payload.Span.StartsWith(PayloadPrefix) && entry.Payload.Span.EndsWith(PayloadSuffix);

    /// <summary>Returns the index of the attachment piece that has the given entry hash; -1 if no stored piece has that hash.</summary>
    public int IndexOf(ContentHash entry) => Headers.Select(header => header.Hash).ToList().IndexOf(entry);

    /// <summary>Returns the change that truncates the attachment to <paramref name="count"/> pieces.</summary>
    public PieceRun TruncateTo(int count) => new(Id, null, count, [], count == 0 ? Id : Headers.ElementAt(count - 1).Hash);

    /// <summary>
    /// Returns the payload hash of a piece. The create entry lists the hashes of all pieces in one Base64 string of up to 700 KB, so only
    /// the digits of the requested hash are decoded.
    /// </summary>
    public ContentHash HashOf(int number)
    {
        var (group, skipped) = Math.DivRem(number * ContentHash.SizeBytes, 3);
        var digits = HashDigits[(4 * group)..];
        Span<byte> bytes = stackalloc byte[36];
        Base64.DecodeFromUtf8(digits[..Math.Min(48, digits.Length)], bytes, out _, out _);
        return ContentHash.FromDigest(bytes.Slice(skipped, ContentHash.SizeBytes));
    }

    private ReadOnlySpan<byte> HashDigits => create.Payload.Span[PayloadPrefix.Length..^PayloadSuffix.Length];

    private static ReadOnlySpan<byte> PayloadPrefix => "{\"action\":\"create\",\"pieces\":\""u8;

    private static readonly byte[] PayloadSuffix = Encoding.ASCII.GetBytes($"\",\"type\":\"{AttachmentType.Id}\"}}");
}
