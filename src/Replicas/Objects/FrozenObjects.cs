using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>The objects that a server has closed to all writes, because their collections are deleted or replaced.</summary>
/// <remarks>The mark outlasts the object. So neither a device nor a slow instance of the server can bring a dropped object back.</remarks>
internal static class FrozenObjects
{
    /// <summary>The reason for refusing a write to a frozen object, or any request after the object was dropped.</summary>
    public static readonly Reject Refusal = new(RejectCode.Declined, "the collection was deleted, or its history was forgotten: open it again");

    public static bool Contains(IJournal journal, ContentHash id) => journal.TryGetSetting(Prefix + id, out _);

    /// <summary>Returns the frozen ones of several objects.</summary>
    public static List<ContentHash> Among(IJournal journal, List<ContentHash> ids)
    {
        var marks = journal.GetSettings(ids.ConvertAll(id => Prefix + id));
        return marks.Count == 0 ? [] : ids.FindAll(id => marks.ContainsKey(Prefix + id));
    }

    public static void Add(IJournal journal, ContentHash id)
    {
        if (!Contains(journal, id)) journal.PutSetting(Prefix + id, "1"u8.ToArray());
    }

    private const string Prefix = ServerKeys.Frozen;
}
