using Hhs.Model.Dag;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Text;

namespace Hhs.Actors.Replay;

/// <summary>Writes a device's unsaved writes into a collection's next generation, after the server has forgotten the history.</summary>
/// <remarks>
/// The two objects share no entries, so the writes follow all entries of the new object, and overwrite the properties that they changed.
/// Only the user's own values are written. An edit of an item that is gone is rejected, because it would bring erased data back.
/// </remarks>
/// <param name="source">The object of the device's generation.</param>
/// <param name="rules">The rules for the kind of collection.</param>
/// <param name="writer">The writer for the new object.</param>
/// <param name="replayedIds">The ids of the writes that the new object already has, from a copy or backup of this store.</param>
internal sealed class GenerationReplay(ReplicatedObject source, IReplayRules rules, ReplayWriter writer, IReadOnlySet<string> replayedIds)
{
    private readonly Dictionary<string, bool> _isGone = new(StringComparer.Ordinal);

    /// <summary>Replays the given entries of the old log, which are in ascending order.</summary>
    public void Run(IReadOnlyList<int> unsaved)
    {
        // A text's edits are replayed together, under the id of the last one. So a replayed write stands for its ancestors too.
        var done = Log.MinimalVersionOf(unsaved.Where(entry => replayedIds.Contains(rules.WriteIdOf(source, entry))));
        int[] entries = [.. unsaved.Where(entry => !Log.Includes(done, entry))];
        if (entries.Length == 0) return;
        var written = Log.MinimalVersionOf(entries);
        var before = Log.Meet(written, Log.VersionWithout(entries.Select(Log.HashOf), Log.Count));
        if (source is ReplicatedText text)
        {
            Begin(entries[^1]);
            TextReplay.Run(text.View(before, written), text.View(written), writer);
        }
        else foreach (int entry in entries) Replay(entry, before);
    }

    private DagLog Log => source.Scope.Log;

    private void Begin(int entry) => writer.Begin(Log.HashOf(entry), WriteIds.NonceFor(source, entry), writer.Target.Scope.Log.FrontierVersion);

    private void Replay(int entry, DagVersion before)
    {
        Begin(entry);
        var remaining = new List<WriteIntent>();
        foreach (var intent in rules.Read(source, entry))
        {
            if (source is ReplicatedRecord record && WhyRejected(intent, record, before) is { } reason) writer.Reject(intent, reason);
            else remaining.Add(intent);
        }
        if (remaining.Count > 0) rules.Write(remaining, writer);
    }

    private string? WhyRejected(WriteIntent intent, ReplicatedRecord record, DagVersion before)
    {
        if (intent is OperationIntent) return "the history was erased, and only writes of items can be kept";
        if (intent is OrderCreation) return null;
        bool exists = ItemHistory.Exists(((ReplicatedRecord)writer.Target).View(writer.At), intent.Key);
        // The first write of a key decides whether the server has erased its item. An undone removal would otherwise count as a new item.
        if (!_isGone.TryGetValue(intent.Key, out bool isGone))
            _isGone[intent.Key] = isGone = !exists && ItemHistory.Exists(record.View(before), intent.Key);
        bool needsItem = intent is ItemPut { Edit: not null } or KeyPlacement { IsMove: true };
        bool isRejected = (needsItem && !exists) || (isGone && intent is ItemPut or KeyPlacement);
        return isRejected ? "the item no longer exists" : null;
    }
}
