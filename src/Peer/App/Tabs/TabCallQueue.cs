using Hhs.Loop;

namespace Hhs.Peer;

/// <summary>The unfinished calls of a tab. They start in the order in which they were made, also if they are repeated. Use it on the given loop.</summary>
/// <param name="loop">The loop of <see cref="TabTurns"/>.</param>
/// <param name="timings">The timings.</param>
internal sealed class TabCallQueue(EventLoop loop, TurnTimings timings)
{
    private readonly LinkedList<QueuedCall> _calls = [];
    private readonly int[] _running = new int[(int)CallKind.Uninterruptible + 1];   // By kind.
    private int _demanding;   // The number of calls that wait, and ask for a turn.
    private TabTurn? _turn;

    public CallDemand Demand => new(_demanding > 0, IsRunning, CountOf(CallKind.Uninterruptible) > 0);

    /// <summary>Whether a call runs that may wait for peers.</summary>
    public bool NeedsPeers => CountOf(CallKind.Operation) + CountOf(CallKind.Uninterruptible) > 0;

    /// <summary>Whether streams are still resuming in this turn.</summary>
    public bool IsCatchingUp => CountOf(CallKind.Passive) > 0;

    public bool IsRunning => Array.Exists(_running, count => count > 0);

    public void Add(TabCall call, CancellationToken cancel)
    {
        var queued = new QueuedCall(call);
        queued.Node = _calls.AddLast(queued);
        queued.Cancellation = cancel.Register(() => loop.Post(() => FailIfWaiting(queued, new OperationCanceledException(cancel))));
        queued.Cancel = cancel;
        SetDemanding(queued, call.Kind != CallKind.Passive && !call.IsReaction);
        if (_turn is not null) Start(queued, _turn);
    }

    /// <summary>Starts all waiting calls, and from now on each new one. Null makes the new ones wait.</summary>
    public void SetTurn(TabTurn? turn)
    {
        _turn = turn;
        if (turn is not null) foreach (var queued in _calls.ToArray()) Start(queued, turn);
    }

    /// <summary>Fails the calls that wait, after the store could not be opened. Streams wait for the next attempt.</summary>
    public void FailActive(Exception error)
    {
        foreach (var queued in _calls.Where(queued => queued.Call.Kind != CallKind.Passive).ToArray()) FailIfWaiting(queued, error);
    }

    public void FailAll(Exception error)
    {
        foreach (var queued in _calls.ToArray()) FailIfWaiting(queued, error);
    }

    private int CountOf(CallKind kind) => _running[(int)kind];

    private void Start(QueuedCall queued, TabTurn turn)
    {
        SetDemanding(queued, false);
        queued.Delay?.Dispose();
        queued.IsRunning = true;
        _running[(int)queued.Call.Kind]++;
        _ = RunAsync();

        async Task RunAsync()
        {
            bool isDone = await queued.Call.TryRunAsync(turn).ConfigureAwait(false);
            loop.Post(() => OnAttemptEnded(queued, isDone, wasRecalled: !turn.Failed.IsCompleted));
        }
    }

    private void OnAttemptEnded(QueuedCall queued, bool isDone, bool wasRecalled)
    {
        queued.IsRunning = false;
        _running[(int)queued.Call.Kind]--;
        if (isDone) Remove(queued);
        else if (queued.Cancel.IsCancellationRequested) FailIfWaiting(queued, new OperationCanceledException(queued.Cancel));
        else if (queued.Call.Kind == CallKind.Passive) return;
        else if (wasRecalled) DemandLater(queued);
        else SetDemanding(queued, true);
    }

    // The call may wait for a peer that stays away. It must not keep taking the store from the tab in which the user works.
    private void DemandLater(QueuedCall queued)
    {
        var delay = queued.LastDelay == TimeSpan.Zero ? timings.RecallLimit : 2 * queued.LastDelay;
        queued.LastDelay = delay < timings.DelayMax ? delay : timings.DelayMax;
        queued.Delay = loop.Schedule(queued.LastDelay, () => SetDemanding(queued, queued.IsWaiting));
    }

    private void FailIfWaiting(QueuedCall queued, Exception error)
    {
        if (!queued.IsWaiting) return;
        Remove(queued);
        queued.Call.Fail(error);
    }

    private void Remove(QueuedCall queued)
    {
        SetDemanding(queued, false);
        queued.Delay?.Dispose();
        queued.Cancellation.Unregister();
        _calls.Remove(queued.Node);
    }

    private void SetDemanding(QueuedCall queued, bool isDemanding)
    {
        if (queued.IsDemanding != isDemanding) _demanding += isDemanding ? 1 : -1;
        queued.IsDemanding = isDemanding;
    }

    private sealed class QueuedCall(TabCall call)
    {
        public TabCall Call => call;

        public LinkedListNode<QueuedCall> Node { get; set; } = null!;

        public CancellationToken Cancel { get; set; }

        public CancellationTokenRegistration Cancellation { get; set; }

        public bool IsRunning { get; set; }

        public bool IsDemanding { get; set; }

        public bool IsWaiting => Node.List is not null && !IsRunning;

        public IDisposable? Delay { get; set; }

        public TimeSpan LastDelay { get; set; }
    }
}
