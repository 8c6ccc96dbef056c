using System.Globalization;
using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Types;
using Hhs.Model.Types.Attachments;

namespace Hhs.Actors.Objects;

/// <summary>Index of a store's attachments, whose topics are quiet: the setting <c>quiet/ID</c> has the number of pieces.</summary>
/// <remarks>It is written before the first entry, so a node knows all of them at its start without reading one. After a crash it can name one more.</remarks>
internal static class QuietObjects
{
    /// <summary>The refusal of a first entry that was fetched for an attachment.</summary>
    public static readonly Reject NoAttachment = new(RejectCode.BadCiphertext, "the object is not the attachment that its reference describes");

    /// <summary>The attachments, each with the number of pieces that it has when it is whole.</summary>
    public static IReadOnlyDictionary<ContentHash, int> In(IJournal journal)
    {
        var all = new Dictionary<ContentHash, int>();
        foreach (var (id, text) in journal.SettingsById(StoreKeys.Quiet))
        {
            if (Read(text) is { } pieces) all.Add(id, pieces);
        }
        return all;
    }

    /// <summary>The number of pieces of an attachment; null for any other object.</summary>
    public static int? PiecesOf(IJournal journal, ContentHash id) => journal.TryGetSetting(StoreKeys.Quiet + id, out var text) ? Read(text) : null;

    /// <summary>Whether a first entry is that of an attachment with at most so many pieces.</summary>
    public static bool Fits(Entry create, int piecesMax) => AttachmentPayloads.PiecesOf(create.Payload) <= piecesMax;

    /// <summary>Notes an object if it is an attachment: before its first entry is stored, and when it is loaded, since a released node notes none.</summary>
    public static void Note(IJournal journal, ReplicatedObject? loaded)
    {
        if (loaded is not AttachmentObject file) return;
        try
        {
            if (PiecesOf(journal, file.Id) is not null) return;
            journal.PutSetting(StoreKeys.Quiet + file.Id, Encoding.UTF8.GetBytes(file.Pieces.ToString(CultureInfo.InvariantCulture)));
        }
        catch (JournalException)   // the entry is refused, too, and that is reported
        {
        }
    }

    /// <summary>An object was dropped.</summary>
    public static void Forget(IJournal journal, ContentHash id)
    {
        if (journal.TryGetSetting(StoreKeys.Quiet + id, out _)) journal.PutSetting(StoreKeys.Quiet + id, null);
    }

    private static int? Read(ReadOnlyMemory<byte> text) => int.TryParse(text.Span, CultureInfo.InvariantCulture, out int pieces) ? pieces : null;
}
