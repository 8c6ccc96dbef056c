using Hhs.Loop;

namespace Hhs.Peer;

/// <summary>Decides when this tab takes the store that all tabs share, and when it gives the store up. The time in between is a turn.</summary>
/// <remarks>
/// <para>The inputs are the browser's events, the app's calls, and the results of opening and closing. <see cref="Advance"/> must follow each.</para>
/// <para>
/// A write takes the store, and so does the tab that the user has used last. Reads of other tabs take it as <see cref="ReadBackOff"/> allows.
/// A visible window takes it to show new entries. Any other tab takes it only if it is free, so that syncing goes on.
/// A holder that does not answer is frozen, and loses the lock. That is safe even if the holder was only slow, because the store refuses its later commits.
/// </para>
/// </remarks>
internal sealed class TurnMachine(ITurnEffects effects, TurnTimings timings)
{
    private readonly ReadBackOff _reads = new(timings);
    private CallDemand _calls;
    private bool _isUsed;        // The user has used no other tab since this one.
    private bool _mustCatchUp;   // The user has come to this tab since its last turn, or can see that it lacks entries.
    private bool _mustWrite;     // A write waits for the next turn.
    private bool _isVisible, _hadTurn, _mustClose, _hasFailed, _isStopping;
    private TimeSpan _phaseStart, _turnStart, _lastCall, _lastAsk, _lastUse, _silence, _retryDelay, _refreshDue;
    private bool _isRefreshing;
    private TimeSpan _stealAfter = timings.StealAfter;

    public TurnPhase Phase { get; private set; }

    /// <summary>Whether another tab has stolen the lock while this tab is opening the store.</summary>
    public bool IsOpeningInVain => Phase == TurnPhase.Opening && _mustClose;

    /// <summary>Whether another window can have a turn without interrupting a call or the user's typing.</summary>
    public bool CanSpareStore(TimeSpan now) => Phase == TurnPhase.Holding && !_calls.IsRunning && now >= _lastUse + timings.InputPause;

    public void OnEvent(TabEvent happened, TimeSpan now)
    {
        switch (happened)
        {
            case TabEvent.Used:
                if (!_isUsed) effects.Broadcast(TabEvent.OtherUsed);
                (_isUsed, _mustCatchUp) = (true, !IsOpen);
                (_isVisible, _isRefreshing, _lastUse) = (true, false, now);
                _reads.Reset();
                break;
            case TabEvent.Hidden:
                (_isVisible, _isUsed, _mustCatchUp) = (false, false, false);
                break;
            case TabEvent.OtherHasNews when _isVisible && !IsOpen:
                (_mustCatchUp, _isRefreshing) = (true, true);
                break;
            case TabEvent.OtherUsed:
                _isUsed = false;
                break;
            case TabEvent.OtherWantsStore when HasLock:
                effects.Broadcast(TabEvent.OtherHoldsStore);
                if (Phase == TurnPhase.Holding) Enter(TurnPhase.Recalled, now);
                break;
            case TabEvent.OtherHoldsStore:
                _silence = TimeSpan.Zero;
                break;
            case TabEvent.LockGranted when !_isStopping && Phase is TurnPhase.Probing or TurnPhase.Requesting or TurnPhase.Stealing:
                (_mustClose, _hasFailed, _turnStart) = (false, false, now);
                Enter(TurnPhase.Opening, now);
                effects.OpenStore();
                break;
            case TabEvent.LockUnavailable when Phase == TurnPhase.Probing:
                if (_isVisible && now >= _refreshDue) effects.Broadcast(TabEvent.OtherIsVisible);
                Pause(now);
                break;
            case TabEvent.LockLost when HasLock:
                // On a slow device, loading can block a tab for longer than the timeout. Without this, two tabs could interrupt each other forever.
                _stealAfter = Min(2 * _stealAfter, timings.DelayMax);
                _mustClose = true;
                break;
        }
    }

    public void OnCalls(CallDemand calls, TimeSpan now)
    {
        if (_calls.IsRunning || calls.IsRunning) _lastCall = now;
        _calls = calls;
    }

    public void OnWrite()
    {
        _mustWrite = !IsOpen;
        _reads.Reset();
    }

    public void OnOpened(TimeSpan now)
    {
        (_mustCatchUp, _mustWrite, _hadTurn, _lastCall) = (false, false, true, now);
        Enter(TurnPhase.Holding, now);
    }

    /// <summary>Ends the turn, because nothing more can be committed in it.</summary>
    public void OnCommitFailed(CommitFailure failure) => (_mustClose, _hasFailed) = (true, !failure.IsTakenOver);

    public void OnOpenFailed(TimeSpan now)
    {
        (_hasFailed, _mustWrite) = (true, false);
        OnClosed(now);
    }

    public void OnOpeningTakenOver(TimeSpan now)
    {
        _mustClose = true;
        OnClosed(now);
    }

    public void OnClosed(TimeSpan now)
    {
        // A full store usually stays full, and each attempt loads all of it.
        _retryDelay = _hasFailed ? Min(2 * _retryDelay + timings.ProbeInterval, timings.DelayMax) : TimeSpan.Zero;
        if (!_mustClose) _stealAfter = timings.StealAfter;
        _reads.OnTurnEnded(isComplete: !_mustClose && !_hasFailed, now);
        _refreshDue = now + timings.RefreshInterval;
        if (_isRefreshing) _refreshDue += Min(RefreshPauseFactor * (now - _turnStart), timings.DelayMax);
        _isRefreshing = false;
        Pause(now);
    }

    public void Stop() => _isStopping = true;

    /// <summary>Takes the steps that are due. Returns the time of the next one, or null if only an input can cause it.</summary>
    public TimeSpan? Advance(TimeSpan now) => Phase switch
    {
        TurnPhase.Paused or TurnPhase.Probing or TurnPhase.Requesting or TurnPhase.Stealing when _isStopping => Finish(now),
        TurnPhase.Holding or TurnPhase.Recalled when _isStopping || _mustClose => Close(now),
        TurnPhase.Paused => RequestIfDue(now),
        TurnPhase.Requesting => AskIfDue(now),
        TurnPhase.Recalled => CloseIfDue(now),
        _ => null,
    };

    private bool IsOpen => Phase is TurnPhase.Holding or TurnPhase.Recalled;

    private bool HasLock => Phase is TurnPhase.Opening or TurnPhase.Holding or TurnPhase.Recalled or TurnPhase.Closing;

    private TimeSpan? RequestIfDue(TimeSpan now)
    {
        bool isCalled = _calls.IsWaiting && now >= _reads.Due;
        bool isNeeded = _isUsed || _mustCatchUp || _mustWrite;
        bool isWanted = isCalled || isNeeded;
        var due = _phaseStart + _retryDelay + (isWanted ? TimeSpan.Zero : timings.ProbeInterval);
        if (now < due && !isCalled) return due;
        if (!isWanted)
        {
            Enter(TurnPhase.Probing, now);
            effects.RequestLock(LockMode.IfAvailable);
            return null;
        }
        if (!isNeeded && _hadTurn) _reads.OnRequestedForReads();
        Enter(TurnPhase.Requesting, now);
        effects.RequestLock(LockMode.Wait);
        _silence = TimeSpan.Zero;
        return Ask(now);
    }

    private TimeSpan? AskIfDue(TimeSpan now)
    {
        if (now < _lastAsk + timings.AskInterval) return _lastAsk + timings.AskInterval;
        // After a long gap, this tab was asleep itself, and the answer may be among its pending events.
        _silence += Min(now - _lastAsk, timings.StealAfter / 3);
        if (_silence < _stealAfter) return Ask(now);
        Enter(TurnPhase.Stealing, now);
        effects.ReleaseLock();
        effects.RequestLock(LockMode.Steal);
        return null;
    }

    private TimeSpan Ask(TimeSpan now)
    {
        _lastAsk = now;
        effects.Broadcast(TabEvent.OtherWantsStore);
        return now + timings.AskInterval;
    }

    private TimeSpan? CloseIfDue(TimeSpan now)
    {
        if (_calls.MustFinish) return null;
        var limit = _phaseStart + timings.RecallLimit;
        var due = _calls.IsRunning ? limit : Min(limit, _lastCall + timings.Linger);
        return now < due ? due : Close(now);
    }

    private TimeSpan? Close(TimeSpan now)
    {
        Enter(TurnPhase.Closing, now);
        effects.CloseStore();
        return null;
    }

    private TimeSpan? Finish(TimeSpan now)
    {
        effects.ReleaseLock();
        Enter(TurnPhase.Stopped, now);
        return null;
    }

    private void Pause(TimeSpan now)
    {
        effects.ReleaseLock();
        Enter(TurnPhase.Paused, now);
    }

    private void Enter(TurnPhase phase, TimeSpan now) => (Phase, _phaseStart) = (phase, now);

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    // Both windows load the store for a refresh, so a large store is refreshed less often.
    private const int RefreshPauseFactor = 4;
}

/// <summary>The actions that <see cref="TurnMachine"/> asks for. Their results come back as later inputs.</summary>
internal interface ITurnEffects
{
    void Broadcast(TabEvent message);

    void RequestLock(LockMode mode);

    void ReleaseLock();

    void OpenStore();

    void CloseStore();
}

/// <param name="IsWaiting">A call needs the store.</param>
/// <param name="IsRunning">A call runs in this turn.</param>
/// <param name="MustFinish">A call runs that another tab may not interrupt.</param>
internal readonly record struct CallDemand(bool IsWaiting, bool IsRunning, bool MustFinish);
