using Hhs.Actors.Collections;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Keeps the items of a log in the log's order.</summary>
internal sealed class LiveLogSource<T>(IReplicatedLog<T> log)
    : LiveBatchSource<T, LogItem<T>>((log as ReplicatedLog<T>)?.Stored, new ObjectMessages.Changes(), log as IChangeBatches<LogItem<T>>)
    where T : notnull
{
    // The log's items in order. Entry is null for an item that cannot be deserialized.
    private readonly List<(ContentHash Id, LiveEntry<T>? Entry)> _items = [];

    protected override Task<int> CountAsync(CancellationToken cancel) => log.CountAsync(cancel);

    protected override IAsyncEnumerable<ChangeBatch<LogItem<T>>> ChangesSinceAsync(string? version, CancellationToken cancel) =>
        log.ChangesSinceAsync(version, cancel);

    protected override void Clear() => _items.Clear();

    protected override async ValueTask ApplyAsync(IReadOnlyList<LogItem<T>> changes, LiveOrder<T> order, bool isFirst, CancellationToken cancel)
    {
        var (unchangedCount, tail) = await ReadTailAsync(changes, cancel).ConfigureAwait(false);
        // Skip the items that _items already has. An earlier call of this method read to the end of the log, which may have included items
        // that are only reported now.
        int known = tail.TakeWhile((item, offset) => IsAt(unchangedCount + offset, item)).Count();
        unchangedCount += known;
        bool isAppend = !isFirst && unchangedCount == _items.Count;
        _items.RemoveRange(unchangedCount, _items.Count - unchangedCount);
        foreach (var item in tail.Skip(known))
        {
            var entry = item.Problem is null ? new LiveEntry<T>($"{item.Id}", item.Item!) : null;
            _items.Add((item.Id, entry));
            if (isAppend && entry is not null) order.Place(-1, order.Count, entry);
        }
        if (!isAppend) order.ReplaceAll([.. _items.Select(item => item.Entry).OfType<LiveEntry<T>>()]);
    }

    // Reads the end of the log again, because change batches do not report removed items. The read starts one item before the first change.
    // If that item has moved to another index, the whole log is read.
    private async Task<(int Start, IReadOnlyList<LogItem<T>> Items)> ReadTailAsync(IReadOnlyList<LogItem<T>> changes, CancellationToken cancel)
    {
        int start = Math.Min(_items.Count, changes.Select(item => item.Index).DefaultIfEmpty().Min()) - 1;
        if (start > 0)
        {
            var tail = await log.ReadAsync(start, cancel: cancel).ConfigureAwait(false);
            if (tail is [var first, ..] && IsAt(start, first)) return (start, tail);
        }
        return (0, await log.ReadAsync(cancel: cancel).ConfigureAwait(false));
    }

    private bool IsAt(int index, LogItem<T> item) => index < _items.Count && _items[index].Id == item.Id;
}
