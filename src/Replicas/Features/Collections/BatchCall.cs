using System.Runtime.ExceptionServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>The writes of one call with many items. It records the result of each, so that a failure can say which items were written.</summary>
/// <remarks>Items are known by their positions in the call. The writes may report their results on any thread.</remarks>
/// <param name="itemCount">The number of items in the call.</param>
/// <param name="pendingMax">The number of writes that may be under way at once.</param>
/// <param name="nameOf">Names an item for a message.</param>
internal sealed class BatchCall(int itemCount, int pendingMax, Func<int, string> nameOf)
{
    private readonly Lock _lock = new();
    private readonly Queue<Task> _pending = [];
    private readonly List<int> _written = [];
    private readonly List<(int Index, HhsException Error)> _failures = [];

    /// <summary>True once a write has failed. The caller then begins no further one.</summary>
    public bool HasFailed
    {
        get
        {
            lock (_lock) return _failures.Count > 0;
        }
    }

    /// <summary>Serializes all items before the first write, so that an item that cannot be stored leaves nothing written.</summary>
    /// <exception cref="HhsException">An item cannot be stored. The message names it.</exception>
    public static async Task<List<TStored>> SerializeAsync<TItem, TStored>(
        IEnumerable<TItem> items, Func<TItem, TStored> serialize, Func<TItem, int, string> nameOf, CallScope scope)
    {
        ArgumentNullException.ThrowIfNull(items);
        List<TStored> stored = [];
        foreach (var item in items)
        {
            try
            {
                stored.Add(serialize(item));
            }
            catch (HhsException unfit)
            {
                throw new HhsException(unfit.Why, $"nothing was written, because {nameOf(item, stored.Count)} is refused: {unfit.Message}");
            }
            if (scope.PauseAfter(stored.Count) is { } pause) await pause.ConfigureAwait(false);
        }
        return stored;
    }

    /// <summary>Adds a write that reports its own result. The returned task completes when there is room for another.</summary>
    public Task AddAsync(Task write)
    {
        _pending.Enqueue(write);
        return _pending.Count < pendingMax ? Task.CompletedTask : _pending.Dequeue();
    }

    public void OnWritten(params IEnumerable<int> indexes)
    {
        lock (_lock) _written.AddRange(indexes);
    }

    public void OnFailed(int index, HhsException error)
    {
        lock (_lock) _failures.Add((index, error));
    }

    /// <summary>Waits for all writes, and throws if one has failed.</summary>
    /// <exception cref="PartlyWrittenException">Some items were written. Without any, the first failure is thrown as it is.</exception>
    public async Task FinishAsync()
    {
        await Task.WhenAll(_pending).ConfigureAwait(false);
        if (_failures.Count == 0) return;

        // A write without an answer may have happened, so no list would be exact.
        if (_failures.Find(each => each.Error.Why.Code == RejectCode.TimedOut).Error is { } unanswered) ExceptionDispatchInfo.Throw(unanswered);
        var (index, error) = _failures.MinBy(each => each.Index);
        if (_written.Count == 0) ExceptionDispatchInfo.Throw(error);
        string message = $"only {_written.Count} of {itemCount} items were written, which WrittenIndexes lists. The call stopped at {nameOf(index)}";
        throw new PartlyWrittenException(error.Why, $"{message}: {error.Message}", [.. _written.Order()]);
    }
}
