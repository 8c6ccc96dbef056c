using Hhs.Model.Types.Record;

namespace Hhs.Login;

/// <summary>Finds the writes that would add an item alone, although the user has added it in a transaction that was rejected.</summary>
/// <remarks>The replay of an edit adds a missing item. That would bring back an order without its lines.</remarks>
/// <param name="source">The object with the originals.</param>
/// <param name="writer">The writer of the replays.</param>
internal sealed class RejectedAdditions(ReplicatedObject source, ReplayWriter writer)
{
    // A search ends at the previous answer for its item. Otherwise each of many edits would read all earlier ones.
    private readonly Dictionary<(int Original, string Key), bool> _answers = [];

    /// <summary>Returns true if an intent of the writer's current original is such a write.</summary>
    public bool AreNeededBy(WriteIntent intent, int original)
    {
        if (intent is not ItemPut put || !WouldAdd(put)) return false;
        string key = put.Key;
        var writes = TagFilter.Of(Record.FieldTag(ItemLayout.Field(key, "")));
        var earlier = Log.Cover(Before(original), writes, entry => _answers.ContainsKey((entry, key)) || Adds(entry, key));
        return _answers[(original, key)] = earlier.Any(entry => _answers.GetValueOrDefault((entry, key)) || (Adds(entry, key) && IsRejectedTransaction(entry)));
    }

    private ReplicatedRecord Record => (ReplicatedRecord)source;

    private DagLog Log => source.Scope.Log;

    private bool WouldAdd(ItemPut put)
    {
        if (put.Edit is null && !writer.IsUndo) return false;
        var below = ((ReplicatedRecord)writer.Target).View(writer.At);
        // An undo may bring back a saved item that the user has removed.
        return put.Edit is null ? below.LatestWrites(ItemLayout.Field(put.Key, "")).Count == 0 : !ItemHistory.Exists(below, put.Key);
    }

    private bool Adds(int entry, string key) => !ItemHistory.Exists(Record.View(Before(entry)), key);

    private bool IsRejectedTransaction(int entry)
    {
        if (!ItemTransaction.IsTransaction(source.Scope.PayloadOf(entry))) return false;
        var hash = Log.HashOf(entry);
        return writer.Replayed.TryGetValue(hash, out var replays) ? replays.Count == 0 : !writer.Target.Scope.Log.Contains(hash);
    }

    private DagVersion Before(int entry) => Log.VersionOf(Log.PrevOf(entry));
}
