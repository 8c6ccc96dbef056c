using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Records in the store which objects have a check, for the nodes of a cluster that do not run the app.</summary>
internal static class CheckedObjects
{
    /// <summary>Records whether an object has a check. Call it before a device may sync the object.</summary>
    public static void Mark(SettingsBuffer settings, ContentHash id, bool isChecked) => settings.Put(CheckKeys.Mark(id), isChecked ? "1"u8.ToArray() : null);

    /// <summary>The <see cref="FindChecks"/> of a node without the app's rules. It throws for a marked object, which then takes no entries.</summary>
    public static IServerChecks? RequireUnchecked(CheckContext context) => IsMarked(context.Local.Journal, context.Local.Replica.Id)
        ? throw new InvalidOperationException("the collection has a check that this node lacks: run the same app on all nodes of the cluster")
        : null;

    private static bool IsMarked(IJournal journal, ContentHash id) => journal.TryGetSetting(CheckKeys.Mark(id), out _);
}
