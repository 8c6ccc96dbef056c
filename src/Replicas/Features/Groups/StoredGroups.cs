using Hhs.Actors.Journal;
using Hhs.Model.Types.Groups;

namespace Hhs.Actors.Objects;

/// <summary>Tells the groups in a store from other objects, without loading them.</summary>
internal static class StoredGroups
{
    /// <summary>Returns true if an object is stored and is a group. It reads the object's create entry.</summary>
    public static bool IsGroup(IJournal journal, ContentHash id)
    {
        try
        {
            return journal.TryReadPayload(id, id, out var json) && LiteralReader.TryRead(json.Span, out var create, out _) && GroupType.IsCreate(create);
        }
        catch (JournalException damage) when (damage.Fault == JournalFault.DamagedRecord)
        {
            return false;
        }
    }
}
