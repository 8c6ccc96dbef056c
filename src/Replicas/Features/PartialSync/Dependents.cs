using Hhs.Actors.Journal;
using Hhs.Actors.Objects;

namespace Hhs.Actors.Parts;

/// <summary>Stored objects that are judged by another one: they would have it fetched again if it was deleted.</summary>
internal static class Dependents
{
    /// <summary>One of them; null if there is none.</summary>
    public static ContentHash? FirstOf(ContentHash id, IJournal journal, CancellationToken cancel = default)
    {
        foreach (var other in journal.Objects.Select(o => o.ObjectId).Where(other => other != id))
        {
            cancel.ThrowIfCancellationRequested();
            if (IsJudgedBy(other, id, journal)) return other;
        }
        foreach (var part in StoredPart.All(journal).Where(part => part != id))
        {
            // Of a part there is no log; its create entry names what the object is judged by.
            string? create = new StoredPart(journal, part).Head?.Create.Payload.ToString();
            if (create?.Contains(id.ToString(), StringComparison.Ordinal) == true) return part;
        }
        return null;
    }

    private static bool IsJudgedBy(ContentHash other, ContentHash id, IJournal journal)
    {
        try
        {
            return StoredReplica.References(other, journal).Contains(id);
        }
        catch (InvalidDataException)
        {
            return false;   // its index is damaged: it cannot be opened either
        }
    }
}
