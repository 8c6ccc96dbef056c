using System.Globalization;
using System.Text;
using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Index of the objects in a store that are attachments. For each, the store's setting <c>quiet/ID</c> holds the number of pieces.</summary>
/// <remarks>
/// "Quiet" means that these objects are not announced to peers.
/// The setting is written before the first entry, so a starting node knows all attachments without reading them.
/// After a crash, the index can list an attachment that has no entries.
/// </remarks>
internal static class AttachmentIndex
{
    /// <summary>Rejection of a downloaded first entry that does not match the attachment's reference.</summary>
    public static readonly Reject NotTheAttachment = new(RejectCode.BadCiphertext, "the object is not the attachment that its reference describes");

    /// <summary>Returns all attachments in the store, each with its total number of pieces.</summary>
    public static IReadOnlyDictionary<ContentHash, int> All(IJournal journal)
    {
        var all = new Dictionary<ContentHash, int>();
        foreach (var (id, text) in journal.SettingsById(StoreKeys.AttachmentPieces))
        {
            if (Read(text) is { } pieces) all.Add(id, pieces);
        }
        return all;
    }

    /// <summary>Returns an attachment's total number of pieces, or null if the object is not in the index.</summary>
    public static int? PiecesOf(IJournal journal, ContentHash id) => journal.TryGetSetting(StoreKeys.AttachmentPieces + id, out var text) ? Read(text) : null;

    /// <summary>Returns whether a create entry belongs to an attachment with at most the given number of pieces.</summary>
    public static bool Fits(Entry create, int piecesMax) => AttachmentPayloads.PieceCountOf(create.Payload) <= piecesMax;

    /// <summary>
    /// Adds an object to the index if it is an attachment. Call it before the object's first entry is stored.
    /// Also call it when an object is loaded, because earlier releases stored attachments without indexing them.
    /// </summary>
    public static void Add(IJournal journal, ReplicatedObject? loaded)
    {
        if (loaded is not AttachmentObject file) return;
        try
        {
            if (PiecesOf(journal, file.Id) is not null) return;
            journal.PutSetting(StoreKeys.AttachmentPieces + file.Id, Encoding.UTF8.GetBytes(file.PieceCount.ToString(CultureInfo.InvariantCulture)));
        }
        catch (JournalException)   // Ignore the error here. The store will also refuse the attachment's first entry, and that failure is reported.
        {
        }
    }

    /// <summary>Removes a deleted object from the index.</summary>
    public static void Remove(IJournal journal, ContentHash id)
    {
        if (journal.TryGetSetting(StoreKeys.AttachmentPieces + id, out _)) journal.PutSetting(StoreKeys.AttachmentPieces + id, null);
    }

    private static int? Read(ReadOnlyMemory<byte> text) => int.TryParse(text.Span, CultureInfo.InvariantCulture, out int pieces) ? pieces : null;
}
