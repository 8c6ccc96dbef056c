using System.Runtime.ExceptionServices;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The change that one subscriber receives when a log is replaced. See <see cref="OpenViews"/>.</summary>
/// <remarks>
/// For maps, lists, logs and texts, the way back and the way forward become one change, so that replayed writes do not flicker.
/// Any other subscriber receives both, one after the other.
/// </remarks>
internal sealed class ViewChange
{
    private readonly string? _shownText;
    private readonly ExceptionDispatchInfo? _failure;

    /// <summary>Computes the way back in the old log, from the version that the subscriber last received to the kept version.</summary>
    public ViewChange(IObjectDelta delta, LocalObject old, Position told, DagVersion kept)
    {
        Delta = delta;
        var shown = old.Replica.Log.TryVersion(told, out var version) ? version : DagVersion.Empty;
        try
        {
            Back = delta.Between(old.Replica.Object!, shown, kept);
            if (Back is TextDelta && old.Replica.Object is ReplicatedText text) _shownText = text.View(shown).Text;
        }
        catch (Exception failure) when (old.IsCallFailure(failure))
        {
            _failure = ExceptionDispatchInfo.Capture(failure);   // A faulty delta ends its own subscription, and must not stop the replay.
        }
    }

    public IObjectDelta Delta { get; }

    /// <summary>The change of the way back, or null if there is none.</summary>
    public object? Back { get; }

    /// <summary>Computes the way forward in the new log, and returns the changes to send.</summary>
    public IReadOnlyList<object> Complete(ReplicatedObject target, DagVersion kept, DagVersion now)
    {
        _failure?.Throw();
        var position = ObjectMessages.Changes.BoundedPosition(target, now);
        object? forward = Delta.Between(target, kept, now);
        if (Merge(Back, forward) is { } merged) return [merged];
        return [.. new[] { Back, forward }.OfType<object>()];

        // Returns null if the two changes cannot be merged.
        object? Merge(object? back, object? next) => back switch
        {
            bool => back,
            ValueTuple<object?, Position?> batch => MergeBatches(batch.Item1, (next as (object?, Position?)?)?.Item1),
            IReadOnlyList<StoredItem> items => MergeItems(items, next as IReadOnlyList<StoredItem> ?? []),
            IReadOnlyList<ListMessages.Placed> items => MergePlaced(items, next as IReadOnlyList<ListMessages.Placed> ?? [], target, now),
            LogDelta records when LogChanges.Merge(records, next as LogDelta) is { } log => log with { Version = position },
            TextDelta when target is ReplicatedText text => new TextDelta(Splices(_shownText!, text.View(now).Text), kept) { Version = position },
            _ => null,
        };

        object? MergeBatches(object? back, object? next) => Merge(back, next) is { } change ? (change, position) : null;
    }

    // "back" leads from the old log to the entries that are kept, and "forward" from there to the new log. An item in both gets its forward value.
    private static StoredItem[] MergeItems(IEnumerable<StoredItem> back, IEnumerable<StoredItem> forward) =>
        [.. back.ExceptBy(forward.Select(item => item.Key), item => item.Key, StringComparer.Ordinal), .. forward];

    // The indexes of the way back count in the kept version, so all indexes are looked up again.
    private static ListMessages.Placed[] MergePlaced(
        IReadOnlyList<ListMessages.Placed> back, IReadOnlyList<ListMessages.Placed> forward, ReplicatedObject target, DagVersion now)
    {
        var list = (IReadOnlyList<StoredItem>)new ListMessages.Get().Answer(target, now);
        var indexes = list.Index().ToDictionary(each => each.Item.Key, each => each.Index, StringComparer.Ordinal);
        var items = MergeItems(back.Select(placed => placed.Item), forward.Select(placed => placed.Item));
        return [.. items.Select(item => new ListMessages.Placed(item, indexes.GetValueOrDefault(item.Key, -1))).OrderBy(placed => placed.Index)];
    }

    // Replaces the stretch between the common beginning and the common end, without splitting a surrogate pair.
    private static TextSplice[] Splices(string before, string after)
    {
        if (before == after) return [];
        int start = before.AsSpan().CommonPrefixLength(after);
        if (start > 0 && char.IsHighSurrogate(before[start - 1])) start--;
        int end = 0;
        while (end < Math.Min(before.Length, after.Length) - start && before[^(end + 1)] == after[^(end + 1)]) end++;
        if (end > 0 && char.IsLowSurrogate(before[^end])) end--;
        return [new(start, before.Length - start - end, after[start..^end])];
    }
}
