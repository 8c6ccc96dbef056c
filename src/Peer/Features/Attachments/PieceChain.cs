using System.Buffers.Text;
using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Attachments;

namespace Hhs.Peer.Store;

/// <summary>Change of a stored attachment: from one piece on it has these, and no later ones.</summary>
/// <param name="Id">The attachment.</param>
/// <param name="Create">Its create entry, if it begins anew.</param>
/// <param name="First">Number of the first piece.</param>
/// <param name="Slots">Places of the pieces.</param>
/// <param name="Last">Name of its last entry after the change.</param>
internal sealed record PieceRun(ContentHash Id, JournalEntry? Create, int First, IReadOnlyList<Slot> Slots, ContentHash Last);

/// <summary>Stored log of one attachment, without bytes or headers: the create entry gives all headers.</summary>
/// <param name="create">The create entry, which is in the journal's memory, too.</param>
internal sealed class PieceChain(JournalEntry create)
{
    public ContentHash Id => create.Entry;

    /// <summary>Places of the pieces that are here, from the first on.</summary>
    public List<Slot> Slots { get; } = [];

    /// <summary>Name of the last entry that is here.</summary>
    public ContentHash Last { get; set; } = create.Entry;

    /// <summary>Whether all pieces are here.</summary>
    public bool IsWhole => Slots.Count == Digits.Length / 4 * 3 / ContentHash.SizeBytes;

    /// <summary>All of it as one change.</summary>
    public PieceRun Whole => new(Id, create, 0, Slots, Last);

    /// <summary>Headers of the pieces that are here. Each costs a hash.</summary>
    public IEnumerable<Header> Headers
    {
        get
        {
            var before = Id;
            for (int number = 0; number < Slots.Count; number++)
            {
                var header = new Header(HashOf(number), Position.Of([before]));
                yield return header;
                before = header.Hash;
            }
        }
    }

    /// <summary>Whether an entry creates the attachment of this id.</summary>
    public static bool IsCreate(ContentHash id, JournalEntry entry) =>
        entry.Entry == id && entry.Payload.Span.StartsWith(Opening) && entry.Payload.Span.EndsWith(Closing);

    /// <summary>Number of the piece of an entry; -1 if that is not here.</summary>
    public int NumberOf(ContentHash entry) => Headers.Select(header => header.Hash).ToList().IndexOf(entry);

    /// <summary>The change that leaves so many pieces.</summary>
    public PieceRun CutTo(int count) => new(Id, null, count, [], count == 0 ? Id : Headers.ElementAt(count - 1).Hash);

    /// <summary>The payload hash of a piece. Only the Base64 digits around it are decoded: all of them can be 700 KB.</summary>
    public ContentHash HashOf(int number)
    {
        var (group, skipped) = Math.DivRem(number * ContentHash.SizeBytes, 3);
        var digits = Digits[(4 * group)..];
        Span<byte> bytes = stackalloc byte[36];
        Base64.DecodeFromUtf8(digits[..Math.Min(48, digits.Length)], bytes, out _, out _);
        return ContentHash.FromDigest(bytes.Slice(skipped, ContentHash.SizeBytes));
    }

    private ReadOnlySpan<byte> Digits => create.Payload.Span[Opening.Length..^Closing.Length];

    private static ReadOnlySpan<byte> Opening => "{\"action\":\"create\",\"pieces\":\""u8;

    private static readonly byte[] Closing = Encoding.ASCII.GetBytes($"\",\"type\":\"{AttachmentType.Id}\"}}");
}
