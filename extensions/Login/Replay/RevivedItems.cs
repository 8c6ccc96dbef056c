using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Finds the user's own values in an item that a replay has added again, because she had edited it without seeing its removal.</summary>
/// <remarks>The addition repeats the removed item's other values, which must not outlast an erasure.</remarks>
internal static class RevivedItems
{
    /// <summary>Returns the part of an added item that no earlier version of it had, or null if that is the whole item.</summary>
    public static Literal? FindOwnValues(ReplicatedRecord record, int addition, StoredItem item)
    {
        var log = record.Scope.Log;
        var writes = TagFilter.Of(record.FieldTag(ItemLayout.Field(item.Key, "")));
        // The edit itself can be in the log too, ignored with its retired key.
        var counts = record.Counts(log.FrontierVersion);
        int[] earlier = [.. log.EntriesBetween(DagVersion.Empty, log.VersionOf(log.PrevOf(addition)), writes).Where(entry => counts?.Invoke(entry) != false)];
        if (earlier.Length > ComparedVersionsMax) return Literal.Map.Empty;

        var whole = ValueOf(item);
        var versions = earlier.Select(entry => ItemHistory.FieldsOf(record, record.View(log.VersionOf(entry)), item.Key).Read()).OfType<StoredItem>();
        var own = versions.Aggregate(whole, (changed, old) => ValueMerge.ChangedPart(ValueOf(old), changed));
        return own.Equals(whole) ? null : own;
    }

    private static Literal ValueOf(StoredItem item) => Literal.Boolean.True.Equals(item.Itself) ? item.Properties : item.Itself!;

    // The user may have edited any version, and reading one costs more with each write of the item. Beyond this, no value counts as her own.
    private const int ComparedVersionsMax = 500;
}
