using System.Diagnostics;
using Hhs.Actors.Objects;
using Hhs.Model.Json;
using Hhs.Model.Types.Sequence;

namespace Hhs.Actors.Node;

/// <summary>
/// The edit buffer behind <see cref="TextTyping"/> and <see cref="SequenceTyping"/>. It queues edits, and writes adjacent edits as one batch.
/// </summary>
/// <typeparam name="TUnit">The inserted unit: a character or a list item.</typeparam>
internal abstract class Typing<TUnit>
{
    private readonly ObjectHandle _target;
    private readonly TimeSpan _pause;
    private readonly Lock _lock = new();
    private Task _last = Task.CompletedTask;
    private Stretch? _open;

    protected Typing(ObjectHandle target, TimeSpan? pause)
    {
        _pause = pause ?? TimeSpan.FromMilliseconds(300);
        ArgumentOutOfRangeException.ThrowIfLessThan(_pause, TimeSpan.Zero, nameof(pause));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(_pause, TimeSpan.FromDays(1), nameof(pause));
        _target = target;
    }

    public Task InsertAsync(int index, IReadOnlyList<TUnit> units) => DoneAsync(InTurn(async () =>
    {
        if (_open is not Typed typed || IsOverdue(typed) || !typed.TryInsert(index, units))
        {
            await WriteAsync().ConfigureAwait(false);
            if (SizeOf(units) > SizeMax)
            {
                await InsertAtOnceAsync(index, units).ConfigureAwait(false);
                return Task.CompletedTask;
            }
            _open = new Typed(this, index, units, await _target.AskAsync<Literal.Map>(PlanInsert(index, units)).ConfigureAwait(false));
        }
        return Stroke(_open);
    }));

    public Task DeleteAsync(int index, int count) => DoneAsync(InTurn(async () =>
    {
        if (_open is Typed typed && !IsOverdue(typed) && typed.TryDelete(index, count)) return Stroke(typed);
        if (_open is not Deleted deleted || IsOverdue(deleted) || deleted.Place(index, count) is not { } place)
        {
            await WriteAsync().ConfigureAwait(false);
            _open = deleted = new(index);
            place = index;
        }
        deleted.Take(index, count, await _target.AskAsync<IReadOnlyList<Literal.Map>>(PlanDelete(place, count)).ConfigureAwait(false));
        return Stroke(deleted);
    }));

    public Task SaveAsync() => DoneAsync(InTurn(async () =>
    {
        var open = _open;
        await WriteAsync().ConfigureAwait(false);
        return open?.Written.Task ?? Task.CompletedTask;
    }));

    /// <summary>The maximum size of one entry, in the units of <see cref="SizeOf"/>.</summary>
    protected abstract int SizeMax { get; }

    protected abstract int SizeOf(IEnumerable<TUnit> units);

    /// <summary>Returns whether the units may be split at this index. A text must not be split inside a surrogate pair.</summary>
    protected virtual bool CanPart(List<TUnit> units, int at) => true;

    protected abstract Literal.Map With(Literal.Map plan, List<TUnit> units);

    protected abstract IObjectQuery PlanInsert(int index, IReadOnlyList<TUnit> units);

    protected abstract IObjectQuery PlanDelete(int index, int count);

    /// <summary>Writes an insert that is too large for one entry, bypassing the buffer.</summary>
    protected abstract Task InsertAtOnceAsync(int index, IReadOnlyList<TUnit> units);

    private Task Stroke(Stretch stretch)
    {
        if (++stretch.Strokes == 1) _ = WatchAsync(stretch);
        return stretch.Written.Task;
    }

    // Limits the age of a batch, so that continuous typing is also written from time to time.
    private bool IsOverdue(Stretch stretch) => Stopwatch.GetElapsedTime(stretch.Began) > _pause * PausesMax;

    private async Task WatchAsync(Stretch stretch)
    {
        var written = stretch.Written.Task;
        int strokes;
        do
        {
            strokes = stretch.Strokes;
            // Always yield: the caller runs inside the queue, and the flush below must be queued after the caller's work item.
            await written.WaitAsync(_pause).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
            if (written.IsCompleted) return;
        }
        while (stretch.Strokes != strokes);
        await InTurn(async () =>
        {
            if (_open == stretch) await WriteAsync().ConfigureAwait(false);
            return Task.CompletedTask;
        }).ConfigureAwait(false);
    }

    private async Task WriteAsync()
    {
        if (_open is not { } open) return;
        _open = null;
        try
        {
            var operations = open.Operations();
            if (operations.Count > 0) await _target.ApplyAllAsync([.. operations.Select(o => new ObjectMessages.Operation(o))]).ConfigureAwait(false);
            open.Written.SetResult();
        }
        catch (Exception e)
        {
            open.Written.SetException(e);   // Only the callers whose edits are in this batch get the error.
            _ = open.Written.Task.Exception;
        }
    }

    private Task<Task> InTurn(Func<Task<Task>> work)
    {
        lock (_lock)
        {
            var turn = After(_last, work);
            _last = turn;
            return turn;
        }
    }

    private static async Task<Task> After(Task before, Func<Task<Task>> work)
    {
        await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await work().ConfigureAwait(false);
    }

    private static async Task DoneAsync(Task<Task> turn) => await (await turn.ConfigureAwait(false)).ConfigureAwait(false);

    private const int PausesMax = 10;

    /// <summary>A batch of adjacent edits that has not been written yet.</summary>
    private abstract class Stretch
    {
        public TaskCompletionSource Written { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public long Began { get; } = Stopwatch.GetTimestamp();

        public int Strokes { get; set; }

        public abstract IReadOnlyList<Literal.Map> Operations();
    }

    // A batch of inserts. Its position is anchored to element ids when the batch starts, so concurrent inserts cannot shift it.
    private sealed class Typed(Typing<TUnit> typing, int index, IReadOnlyList<TUnit> first, Literal.Map plan) : Stretch
    {
        private readonly List<TUnit> _units = [.. first];
        private int _size = typing.SizeOf(first);

        public bool TryInsert(int at, IReadOnlyList<TUnit> more)
        {
            int from = at - index, size = typing.SizeOf(more);
            if (from < 0 || from > _units.Count || size > typing.SizeMax - _size || !typing.CanPart(_units, from)) return false;
            _units.InsertRange(from, more);
            _size += size;
            return true;
        }

        public bool TryDelete(int at, int count)
        {
            int from = at - index;
            if (from < 0 || count < 0 || count > _units.Count - from || !typing.CanPart(_units, from) || !typing.CanPart(_units, from + count)) return false;
            _size -= typing.SizeOf(_units.GetRange(from, count));
            _units.RemoveRange(from, count);
            return true;
        }

        public override IReadOnlyList<Literal.Map> Operations() => _units.Count == 0 ? [] : [typing.With(plan, _units)];
    }

    // A batch of backspaces and deletes at one cursor. The stored text still contains the deleted units until the batch is written.
    private sealed class Deleted(int start) : Stretch
    {
        private readonly List<Literal.Map> _plans = [];
        private int _cursor = start, _count;

        /// <summary>Translates the index of a range to its index in the stored text. Returns null if the range does not touch the cursor.</summary>
        public int? Place(int index, int count)
        {
            if (index == _cursor) return index + _count;
            if (index + count == _cursor) return index;
            return null;
        }

        public void Take(int index, int count, IReadOnlyList<Literal.Map> plans)
        {
            _plans.AddRange(plans);
            (_cursor, _count) = (index, _count + count);
        }

        public override IReadOnlyList<Literal.Map> Operations() => SequencePayloads.Together(_plans);
    }
}
