using System.Threading.Channels;

namespace Hhs.EntityFrameworkCore;

/// <summary>The cause of a comparison, the most urgent first. Each lane has its own workers, so a thousand openings do not delay a change.</summary>
internal enum Lane { Change, Opening, Bulk }

/// <summary>Runs the requested comparisons, a few at once, and one at a time for each scope.</summary>
/// <remarks>
/// <para>
/// Requests for a scope are merged until its comparison begins. A request that arrives during the comparison causes another one.
/// A comparison that is not done gives its rows back, so none is lost.
/// </para>
/// <para>
/// A scope whose comparison has failed or is halted is suspended. One suspended scope at a time is tried again, with back-off, and its success
/// resumes the others. So a database that is down gets one attempt every few seconds, and a scope that always fails delays no healthy scope.
/// </para>
/// <para>Any thread may call this class.</para>
/// </remarks>
/// <param name="compare">Compares some rows, and may change them to those that remain. Its flag asks for that even if no device has the scope open.</param>
/// <param name="failures">The log of failures.</param>
internal sealed class ComparisonQueue(Func<string, ChangedRows, bool, CancellationToken, Task<ComparisonOutcome>> compare, FailureLog failures)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Entry> _entries = [];
    private readonly Channel<Entry>[] _lanes = [.. WorkersByLane.Select(_ => Channel.CreateUnbounded<Entry>())];
    private readonly List<Entry> _suspended = [];
    private readonly Signal _hasSuspended = new();
    private bool _isStopped;

    public void Request(string scope, Lane lane, ChangedRows rows)
    {
        lock (_lock) Enqueue(EntryOf(scope), lane, rows);
    }

    /// <summary>Returns the result of a comparison that begins after this call: true if it has published, and false if it is halted.</summary>
    public Task<bool> CompareAsync(string scope, Lane lane, ChangedRows rows, bool evenIfClosed)
    {
        lock (_lock)
        {
            if (_isStopped) return Task.FromCanceled<bool>(new(canceled: true));
            var (entry, waiter) = (EntryOf(scope), new Waiter(evenIfClosed));
            entry.Waiters.Add(waiter);
            Enqueue(entry, lane, rows);
            if (_suspended.Remove(entry)) Release(entry);
            return waiter.Task;
        }
    }

    public async Task RunAsync(CancellationToken stop)
    {
        try
        {
            var workers = _lanes.Zip(WorkersByLane).SelectMany(lane => Enumerable.Range(0, lane.Second).Select(_ => WorkAsync(lane.First.Reader, stop)));
            await Task.WhenAll([.. workers, RetryAsync(stop)]).ConfigureAwait(false);
        }
        finally
        {
            lock (_lock)
            {
                _isStopped = true;
                foreach (var waiter in _entries.Values.SelectMany(entry => entry.Waiters)) waiter.TrySetCanceled(stop);
            }
        }
    }

    private async Task WorkAsync(ChannelReader<Entry> lane, CancellationToken stop)
    {
        while (true)
        {
            // With SQLite no call is really asynchronous, so a full lane would never give its thread back.
            await Task.Yield();
            var entry = await lane.ReadAsync(stop).ConfigureAwait(false);
            if (TryBegin(entry) is not { } run) continue;
            try
            {
                var outcome = await compare(entry.Scope, run.Rows, run.Waiters.Any(waiter => waiter.EvenIfClosed), stop).ConfigureAwait(false);
                failures.Clear(entry);
                End(run, outcome);
            }
            catch (Exception error) when (!stop.IsCancellationRequested)
            {
                failures.Report(entry, error);
                foreach (var waiter in run.Waiters) waiter.TrySetException(error);
                End(run, ComparisonOutcome.Halted);
            }
        }
    }

    // An entry can be in several lanes. The first worker takes it.
    private Run? TryBegin(Entry entry)
    {
        lock (_lock)
        {
            if (entry is not { IsHeld: false, Lane: { } lane }) return null;
            var run = new Run(entry, lane, entry.Rows, [.. entry.Waiters]);
            (entry.IsHeld, entry.Lane, entry.Rows) = (true, null, new());
            return run;
        }
    }

    private void End(Run run, ComparisonOutcome outcome)
    {
        var entry = run.Entry;
        lock (_lock)
        {
            if (outcome != ComparisonOutcome.Postponed)
            {
                foreach (var waiter in run.Waiters) waiter.TrySetResult(outcome != ComparisonOutcome.Halted);
                entry.Waiters.RemoveRange(0, run.Waiters.Length);
            }
            // A restore or a failed publication can have changed any item.
            if (outcome == ComparisonOutcome.Halted) run.Rows.MakeWhole();
            if (outcome != ComparisonOutcome.Done) Enqueue(entry, run.Lane, run.Rows);
            if (outcome == ComparisonOutcome.Halted && entry.Waiters.Count == 0)
            {
                Suspend(entry);
                return;
            }
            if (outcome != ComparisonOutcome.Halted && entry.WasSuspended) ResumeAll(entry);
            if (entry.Lane is null) _entries.Remove(entry.Scope);
            else _ = ReleaseLaterAsync(entry);
        }
    }

    private async Task RetryAsync(CancellationToken stop)
    {
        while (true)
        {
            await _hasSuspended.WaitAsync(stop).ConfigureAwait(false);
            var backOff = new BackOff();
            do await backOff.WaitAsync(stop).ConfigureAwait(false);
            while (RetryOne());
        }
    }

    // Returns false if no scope is waiting for a success.
    private bool RetryOne()
    {
        lock (_lock)
        {
            if (_suspended is not [var oldest, ..]) return _entries.Values.Any(entry => entry.WasSuspended);
            _suspended.RemoveAt(0);
            Release(oldest);
            return true;
        }
    }

    private void Suspend(Entry entry)
    {
        entry.WasSuspended = true;
        _suspended.Add(entry);
        _hasSuspended.Set();
    }

    private void ResumeAll(Entry succeeded)
    {
        succeeded.WasSuspended = false;
        foreach (var entry in _suspended)
        {
            entry.WasSuspended = false;   // Otherwise each of their successes would retry a scope that always fails.
            Release(entry);
        }
        _suspended.Clear();
    }

    // The delay merges the requests for a scope that changes all the time.
    private async Task ReleaseLaterAsync(Entry entry)
    {
        await Task.Delay(RepeatDelay).ConfigureAwait(false);
        lock (_lock) Release(entry);
    }

    private void Release(Entry entry)
    {
        entry.IsHeld = false;
        _lanes[(int)entry.Lane!].Writer.TryWrite(entry);
    }

    private void Enqueue(Entry entry, Lane lane, ChangedRows rows)
    {
        entry.Rows.Add(rows);
        if (entry.Lane <= lane) return;
        entry.Lane = lane;
        if (!entry.IsHeld) _lanes[(int)lane].Writer.TryWrite(entry);
    }

    private Entry EntryOf(string scope) => _entries.TryGetValue(scope, out var entry) ? entry : _entries[scope] = new(scope);

    private sealed class Entry(string scope)
    {
        public string Scope => scope;

        /// <summary>The most urgent request that no comparison has begun to serve, or null.</summary>
        public Lane? Lane { get; set; }

        /// <summary>The rows of the requests that no comparison has begun to serve.</summary>
        public ChangedRows Rows { get; set; } = new();

        /// <summary>True while the scope is being compared, waits for its next comparison, or is suspended.</summary>
        public bool IsHeld { get; set; }

        public bool WasSuspended { get; set; }

        public List<Waiter> Waiters { get; } = [];
    }

    private sealed class Waiter(bool evenIfClosed) : TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public bool EvenIfClosed => evenIfClosed;
    }

    private sealed record Run(Entry Entry, Lane Lane, ChangedRows Rows, Waiter[] Waiters);

    private static readonly int[] WorkersByLane = [3, 3, 2];
    private static readonly TimeSpan RepeatDelay = TimeSpan.FromMilliseconds(100);
}
