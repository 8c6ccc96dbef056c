using Hhs.Actors.Journal;
using Hhs.Loop;

namespace Hhs.Peer;

/// <summary>Drives <see cref="TurnMachine"/>: it passes the browser's events in, opens and closes each turn, and runs the app's calls in the turns.</summary>
/// <remarks>Its state belongs to an event loop of its own, which outlives the peer of each turn. The public members are thread-safe.</remarks>
internal sealed class TabTurns : ITurnEffects
{
    private readonly IBrowserTab _tab;
    private readonly ITurnOwner _owner;
    private readonly EventLoop _loop;
    private readonly TurnMachine _machine;
    private readonly TabCallQueue _calls;
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile TabTurn? _current;
    private bool _isStarting, _isStarted, _isStopping, _hasClosedStore, _hadTurn, _isPaused;
    private IDisposable? _timer;
    private TimeSpan? _wakeAt;
    private long? _announcedEntries;

    public TabTurns(IBrowserTab tab, ITurnOwner owner, TurnTimings timings)
    {
        (_tab, _owner, _machine) = (tab, owner, new(this, timings));
        _loop = new(Advance, failure => owner.Warn($"a step of sharing the store with other tabs has failed: {failure}"), PeerEnvironment.Default);
        _calls = new(_loop, timings);
    }

    /// <summary>The turn that takes calls; null if there is none.</summary>
    public TabTurn? Current => _current;

    public CallCauses Causes { get; } = new();

    /// <summary>Asks for the store without the delay of reads.</summary>
    public void OnWrite()
    {
        Causes.EndReactions();
        _loop.Post(_machine.OnWrite);
    }

    /// <inheritdoc cref="IBrowserTab.YieldIfDue"/>
    public Task? YieldIfDue() => _tab.YieldIfDue();

    /// <summary>Runs work in a turn, and returns its result when all that it has written or read is committed.</summary>
    public Task<T> RunAsync<T>(CallKind kind, Func<CallAttempt, Task<T>> work, CancellationToken cancel)
    {
        if (kind != CallKind.Passive && Causes.IsWrite) OnWrite();
        var call = new TabCall<T>(kind, work, cancel) { IsReaction = Causes.IsReaction };
        if (!_loop.Post(() => Add(call, cancel))) call.Fail(_owner.ClosedError());
        return call.Result;
    }

    /// <summary>Returns the current or the next turn.</summary>
    public Task<TabTurn> NextAsync(CallKind kind, CancellationToken cancel) => RunAsync(kind, attempt => Task.FromResult(attempt.Turn), cancel);

    /// <summary>Ends the turn, and fails the calls that it has not finished.</summary>
    public Task StopAsync()
    {
        _loop.Post(BeginStopping);
        return _stopped.Task;
    }

    void ITurnEffects.Broadcast(TabEvent message) => _tab.Broadcast(message);

    void ITurnEffects.RequestLock(LockMode mode) => _tab.RequestLock(mode);

    void ITurnEffects.ReleaseLock() => _tab.ReleaseLock();

    void ITurnEffects.OpenStore() => _ = OpenAsync();

    void ITurnEffects.CloseStore()
    {
        var turn = _current!;
        _calls.SetTurn(null);
        turn.HoldFrames(false);
        _ = CloseAsync(turn);
        _current = null;   // A call that finds no turn must also find that its own is over.
    }

    private void Add(TabCall call, CancellationToken cancel)
    {
        _calls.Add(call, cancel);
        if (_isStarting || _isStarted || _isStopping) return;
        _isStarting = true;
        _ = StartAsync();
    }

    private async Task StartAsync()
    {
        try
        {
            bool isVisible = await _tab.StartAsync(happened => _loop.Post(() => OnEvent(happened))).ConfigureAwait(false);
            _loop.Post(() => OnStarted(isVisible));
        }
        catch (Exception failure)
        {
            _owner.OnOpenFailed(failure);
            _loop.Post(() =>
            {
                _isStarting = false;
                _calls.FailAll(failure);
            });
        }
    }

    private void OnStarted(bool isVisible)
    {
        (_isStarting, _isStarted) = (false, true);
        if (isVisible) OnEvent(TabEvent.Used);
    }

    private void OnEvent(TabEvent happened)
    {
        if (_stopped.Task.IsCompleted) return;
        if (happened == TabEvent.OtherSignedOut) OnOtherSignedOut();
        else if (happened == TabEvent.OtherIsVisible) AnnounceNews();
        else if (happened == TabEvent.Online) _current?.Peer.DialNow();
        else if (happened == TabEvent.LockUnavailable && _machine.Phase != TurnPhase.Probing) OnOpenFailed(new JournalException(JournalFault.Locked, NoLock));
        else _machine.OnEvent(happened, _loop.Now);
    }

    private void AnnounceNews()
    {
        if (_current is not { IsOver: false } turn || !_machine.CanSpareStore(_loop.Now)) return;
        long entries = turn.CountEntries();
        if (entries == _announcedEntries) return;
        _announcedEntries = entries;
        _tab.Broadcast(TabEvent.OtherHasNews);
    }

    // The lock may be granted next, and opening would create a new store.
    private void OnOtherSignedOut()
    {
        _owner.OnErasedElsewhere();
        BeginStopping();
    }

    private void BeginStopping()
    {
        _isStopping = true;
        _machine.Stop();
    }

    private async Task OpenAsync()
    {
        try
        {
            var turn = await _owner.OpenTurnAsync().ConfigureAwait(false);
            _loop.Post(() => OnOpened(turn));
        }
        catch (Exception failure)
        {
            _loop.Post(() => OnOpenFailed(failure));
        }
    }

    private void OnOpenFailed(Exception failure)
    {
        // A tab that has stalled can get any error, such as a timeout. The next turn repeats an error that has another cause.
        if (failure is StoreTakenOverException || _machine.IsOpeningInVain)
        {
            _machine.OnOpeningTakenOver(_loop.Now);
            return;
        }
        _owner.OnOpenFailed(failure);
        _machine.OnOpenFailed(_loop.Now);
        _calls.FailActive(failure);
    }

    private void OnOpened(TabTurn turn)
    {
        (_current, _hadTurn) = (turn, true);
        _announcedEntries ??= turn.CountEntries();
        Causes.EndReactions();
        _machine.OnOpened(_loop.Now);
        _owner.OnTurnStarted(turn);
        _calls.SetTurn(turn);
        _ = WatchCommitsAsync(turn);
    }

    private async Task WatchCommitsAsync(TabTurn turn)
    {
        var failure = await turn.Failed.ConfigureAwait(false);
        if (!failure.IsTakenOver) _owner.Warn(failure.Reason);
        _loop.Post(() =>
        {
            if (turn == _current) _machine.OnCommitFailed(failure);
        });
    }

    private async Task CloseAsync(TabTurn turn)
    {
        try
        {
            await turn.EndAsync().ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            _owner.Warn($"the store was not closed cleanly: {failure.Message}");
        }
        _loop.Post(() => _hasClosedStore = true);
    }

    // Runs each time the loop has become idle.
    private void Advance()
    {
        if (_stopped.Task.IsCompleted)
        {
            _calls.FailAll(_owner.ClosedError());   // These calls were posted just before the loop ended.
            return;
        }
        var now = _loop.Now;
        // The interrupted calls must be back in the queue before the next turn, so that they keep their order.
        if (_hasClosedStore && !_calls.IsRunning)
        {
            _hasClosedStore = false;
            _machine.OnClosed(now);
        }
        _machine.OnCalls(_calls.Demand, now);
        if (_isStarted) WakeAt(_machine.Advance(now), now);
        // New entries from peers would run the live queries again and again, and those calls would keep the other tab waiting.
        _current?.HoldFrames(_machine.Phase == TurnPhase.Recalled && !_calls.NeedsPeers);
        if (_machine.Phase == TurnPhase.Stopped || (_isStopping && !_isStarted)) Finish();
        else UpdatePaused();
    }

    private void WakeAt(TimeSpan? time, TimeSpan now)
    {
        if (time == _wakeAt) return;
        _timer?.Dispose();
        _wakeAt = time;
        _timer = time is { } due ? _loop.Schedule(due - now + TimerSlack, () => _wakeAt = null) : null;
    }

    private void UpdatePaused()
    {
        bool isPaused = _hadTurn && (_current is null || (_isPaused && _calls.IsCatchingUp));
        if (isPaused == _isPaused || _isStopping) return;
        _isPaused = isPaused;
        _owner.OnPausedChanged(isPaused);
    }

    private void Finish()
    {
        _timer?.Dispose();
        if (_isStarting || _isStarted) _tab.Stop();
        _calls.FailAll(_owner.ClosedError());
        _loop.End();
        _stopped.SetResult();
    }

    private const string NoLock = "the browser refuses the lock of the store: allow this site to store data";
    private static readonly TimeSpan TimerSlack = TimeSpan.FromMilliseconds(1);   // Timers round down.
}

/// <summary>Starts the peer of each turn, and hears of the turns.</summary>
internal interface ITurnOwner
{
    Task<TabTurn> OpenTurnAsync();

    /// <summary>Runs before the turn's first call.</summary>
    void OnTurnStarted(TabTurn turn);

    void OnOpenFailed(Exception failure);

    void OnPausedChanged(bool isPaused);

    /// <summary>Runs when the user has signed out in another tab.</summary>
    void OnErasedElsewhere();

    void Warn(string message);

    /// <summary>Returns the exception for the calls that the disposal ends.</summary>
    Exception ClosedError();
}
