using System.Diagnostics;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Sequence;

namespace Hhs.Replicas;

/// <summary>
/// The edit buffer behind <see cref="TextTyping"/> and <see cref="SequenceTyping"/>. It queues edits, and writes adjacent edits as one batch.
/// </summary>
/// <typeparam name="TUnit">The inserted unit: a character or a list item.</typeparam>
internal abstract class EditBuffer<TUnit>
{
    private readonly ObjectHandle _target;
    private readonly TimeSpan _pause;
    private readonly Lock _lock = new();
    private Task _last = Task.CompletedTask;
    private Batch? _pending;

    protected EditBuffer(ObjectHandle target, TimeSpan? pause)
    {
        _pause = pause ?? TimeSpan.FromMilliseconds(300);
        ArgumentOutOfRangeException.ThrowIfLessThan(_pause, TimeSpan.Zero, nameof(pause));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(_pause, TimeSpan.FromDays(1), nameof(pause));
        _target = target;
    }

    public Task InsertAsync(int index, IReadOnlyList<TUnit> units) => AwaitStoredAsync(Enqueue(async () =>
    {
        if (_pending is not InsertBatch typed || IsOverdue(typed) || !typed.TryInsert(index, units))
        {
            await FlushAsync().ConfigureAwait(false);
            if (SizeOf(units) > SizeMax)
            {
                await InsertUnbufferedAsync(index, units).ConfigureAwait(false);
                return Task.CompletedTask;
            }
            _pending = new InsertBatch(this, index, units, await _target.AskAsync<Literal.Map>(PlanInsert(index, units)).ConfigureAwait(false));
        }
        return CountEdit(_pending);
    }));

    public Task DeleteAsync(int index, int count) => AwaitStoredAsync(Enqueue(async () =>
    {
        if (_pending is InsertBatch typed && !IsOverdue(typed) && typed.TryDelete(index, count)) return CountEdit(typed);
        if (_pending is not DeleteBatch deleted || IsOverdue(deleted) || deleted.StoredIndexOf(index, count) is not { } storedIndex)
        {
            await FlushAsync().ConfigureAwait(false);
            _pending = deleted = new(index);
            storedIndex = index;
        }
        deleted.Add(index, count, await _target.AskAsync<IReadOnlyList<Literal.Map>>(PlanDelete(storedIndex, count)).ConfigureAwait(false));
        return CountEdit(deleted);
    }));

    public Task SaveAsync() => AwaitStoredAsync(Enqueue(async () =>
    {
        var pending = _pending;
        await FlushAsync().ConfigureAwait(false);
        return pending?.Written.Task ?? Task.CompletedTask;
    }));

    /// <summary>The maximum size of one entry, in the units of <see cref="SizeOf"/>.</summary>
    protected abstract int SizeMax { get; }

    protected abstract int SizeOf(IEnumerable<TUnit> units);

    /// <summary>Returns whether the units may be split at this index. A text must not be split inside a surrogate pair.</summary>
    protected virtual bool CanSplit(List<TUnit> units, int at) => true;

    protected abstract Literal.Map WithUnits(Literal.Map plan, List<TUnit> units);

    protected abstract IObjectQuery PlanInsert(int index, IReadOnlyList<TUnit> units);

    protected abstract IObjectQuery PlanDelete(int index, int count);

    /// <summary>Writes an insert that is too large for one entry, bypassing the buffer.</summary>
    protected abstract Task InsertUnbufferedAsync(int index, IReadOnlyList<TUnit> units);

    private Task CountEdit(Batch batch)
    {
        if (++batch.EditCount == 1) _ = FlushWhenIdleAsync(batch);
        return batch.Written.Task;
    }

    // Limits the age of a batch, so that continuous typing is also written from time to time.
    private bool IsOverdue(Batch batch) => Stopwatch.GetElapsedTime(batch.StartTimestamp) > _pause * PausesMax;

    private async Task FlushWhenIdleAsync(Batch batch)
    {
        var written = batch.Written.Task;
        int editCount;
        do
        {
            editCount = batch.EditCount;
            // The caller is a running work item of the edit queue, and the flush below must be queued behind it.
            // So force a yield, which lets the caller continue first.
            await written.WaitAsync(_pause).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
            if (written.IsCompleted) return;
        }
        while (batch.EditCount != editCount);
        await Enqueue(async () =>
        {
            if (_pending == batch) await FlushAsync().ConfigureAwait(false);
            return Task.CompletedTask;
        }).ConfigureAwait(false);
    }

    private async Task FlushAsync()
    {
        if (_pending is not { } pending) return;
        _pending = null;
        try
        {
            var operations = pending.Operations();
            if (operations.Count > 0) await _target.ApplyAllAsync([.. operations.Select(o => new ObjectMessages.Operation(o))]).ConfigureAwait(false);
            pending.Written.SetResult();
        }
        catch (Exception e)
        {
            pending.Written.SetException(e);   // Only the callers whose edits are in this batch get the error.
            _ = pending.Written.Task.Exception;
        }
    }

    private Task<Task> Enqueue(Func<Task<Task>> work)
    {
        lock (_lock)
        {
            var queued = RunAfterAsync(_last, work);
            _last = queued;
            return queued;
        }
    }

    private static async Task<Task> RunAfterAsync(Task before, Func<Task<Task>> work)
    {
        await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await work().ConfigureAwait(false);
    }

    private static async Task AwaitStoredAsync(Task<Task> queued) => await (await queued.ConfigureAwait(false)).ConfigureAwait(false);

    private const int PausesMax = 10;

    /// <summary>A batch of adjacent edits that has not been written yet.</summary>
    private abstract class Batch
    {
        public TaskCompletionSource Written { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public long StartTimestamp { get; } = Stopwatch.GetTimestamp();

        public int EditCount { get; set; }

        public abstract IReadOnlyList<Literal.Map> Operations();
    }

    // A batch of inserts. Its position is anchored to element ids when the batch starts, so concurrent inserts cannot shift it.
    private sealed class InsertBatch(EditBuffer<TUnit> buffer, int index, IReadOnlyList<TUnit> first, Literal.Map plan) : Batch
    {
        private readonly List<TUnit> _units = [.. first];
        private int _size = buffer.SizeOf(first);

        public bool TryInsert(int at, IReadOnlyList<TUnit> more)
        {
            int from = at - index, size = buffer.SizeOf(more);
            if (from < 0 || from > _units.Count || size > buffer.SizeMax - _size || !buffer.CanSplit(_units, from)) return false;
            _units.InsertRange(from, more);
            _size += size;
            return true;
        }

        public bool TryDelete(int at, int count)
        {
            int from = at - index;
            if (from < 0 || count < 0 || count > _units.Count - from || !buffer.CanSplit(_units, from) || !buffer.CanSplit(_units, from + count)) return false;
            _size -= buffer.SizeOf(_units.GetRange(from, count));
            _units.RemoveRange(from, count);
            return true;
        }

        public override IReadOnlyList<Literal.Map> Operations() => _units.Count == 0 ? [] : [buffer.WithUnits(plan, _units)];
    }

    // A batch of backspaces and deletes at one cursor. Until the batch is written, the stored text or list still contains the deleted characters or items.
    private sealed class DeleteBatch(int start) : Batch
    {
        private readonly List<Literal.Map> _plans = [];
        private int _cursor = start, _count;

        /// <summary>
        /// Translates an index that the user sees to an index in the stored text, which still contains this batch's deleted characters.
        /// Returns null if the range neither starts nor ends at the cursor.
        /// </summary>
        public int? StoredIndexOf(int index, int count)
        {
            if (index == _cursor) return index + _count;
            if (index + count == _cursor) return index;
            return null;
        }

        public void Add(int index, int count, IReadOnlyList<Literal.Map> plans)
        {
            _plans.AddRange(plans);
            (_cursor, _count) = (index, _count + count);
        }

        public override IReadOnlyList<Literal.Map> Operations() => SequencePayloads.MergeDeletes(_plans);
    }
}
