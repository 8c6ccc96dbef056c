using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>
/// Finds the stored objects that need a given object, such as a permissions object, to validate their entries.
/// Deleting the needed object would be pointless, because its dependents would fetch it again.
/// </summary>
internal static class Dependents
{
    /// <summary>Returns the id of one object that depends on the given object, or null if there is none.</summary>
    public static ContentHash? FirstOf(ContentHash id, IJournal journal, CancellationToken cancel = default)
    {
        foreach (var other in journal.ReplicatedObjects().Select(o => o.ObjectId).Where(other => other != id))
        {
            cancel.ThrowIfCancellationRequested();
            if (DependsOn(other, id, journal)) return other;
        }
        foreach (var part in StoredPart.All(journal).Where(part => part != id))
        {
            // A partial copy has no log, but its create entry names the objects that it depends on.
            string? create = new StoredPart(journal, part).Head?.Create.Payload.ToString();
            if (create?.Contains(id.ToString(), StringComparison.Ordinal) == true) return part;
        }
        return null;
    }

    private static bool DependsOn(ContentHash other, ContentHash id, IJournal journal)
    {
        try
        {
            return ReplicaStorage.References(other, journal).Contains(id);
        }
        catch (InvalidDataException)
        {
            return false;   // The object's index is damaged, so the object cannot be opened and will fetch nothing.
        }
    }
}
