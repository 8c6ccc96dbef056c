using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>The lifetime of an <see cref="HhsPeer"/> in a browser's tab. All tabs are one device, and take turns with its store.</summary>
/// <remarks>
/// <see cref="TurnMachine"/> decides on the turns, and <see cref="TabTurns"/> runs the calls in them.
/// The app's handles belong to <see cref="TabObjectHost"/>, so that they outlast the peer of a turn.
/// </remarks>
internal sealed class TabLifetime : AppLifetime, ITurnOwner
{
    private readonly IBrowserTab _tab;
    private readonly AppWarnings _warnings;
    private readonly TabTurns _turns;
    private readonly TabObjectHost _host;
    private readonly TabNames _names;
    private readonly TabGroups _groups = new();
    private volatile PublicKey? _key;
    private volatile string? _lastFailure;
    private LoginProgress _login;
    private volatile bool _hasBegun, _isPaused, _isErased;

    private TabLifetime(HhsPeer app, IBrowserTab tab, TurnTimings timings) : base(app)
    {
        (_tab, _warnings) = (tab, new(app.Warn));
        _warnings.Release();
        _turns = new(tab, this, timings);
        _host = new(_turns, Warn, Closing);
        _names = new(_host);
        Scope = _host.Scope;
    }

    /// <summary>Makes a new peer use a browser's store instead of a folder.</summary>
    public static void Attach(HhsPeer app, IBrowserTab tab, TurnTimings? timings = null) => app.Lifetime = new TabLifetime(app, tab, timings ?? new());

    public override CallScope Scope { get; }

    public override bool IsPaused => _isPaused;

    public override bool WasCleared => _tab.WasCleared;

    public override string? WhyNotOpen => _lastFailure ?? (_isPaused ? "another tab has the store, and syncs it" : null);

    public override RunningPeer? OpenInBackground()
    {
        ThrowIfClosed();
        // An app may poll its connections. That must not take the store from another tab.
        if (!_hasBegun) _ = OpenQuietlyAsync();
        return _turns.Current?.Running;
    }

    public override PublicKey WaitForKey()
    {
        ThrowIfClosed();
        return _key ?? throw new InvalidOperationException($"a browser cannot wait for the store: await {nameof(HhsPeer.OpenAsync)} before you read the key");
    }

    public override IAsyncEnumerable<T> WatchAsync<T>(Func<CancellationToken, IAsyncEnumerable<T>> states, CancellationToken cancel) =>
        new TabStates<T>(_turns, states).ReadAsync(cancel);

    public override Func<bool> OrOutdated(LoopPeer peer, Func<bool> isClosed) =>
        _turns.Current is { } turn && turn.Peer == peer ? turn.OrEnded(isClosed) : () => true;

    // Only a commit reveals a takeover for certain.
    public override async Task ConfirmStoreAsync(LoopPeer peer)
    {
        if (_turns.Current is { } turn && turn.Peer == peer)
        {
            turn.Journal.PutSetting(LoginDeviceKeys.Probe, ReadOnlyMemory<byte>.Empty);
            turn.Journal.PutSetting(LoginDeviceKeys.Probe, null);
            if (await turn.WhenCommittedAsync().ConfigureAwait(false) is null) return;
        }
        throw ClosedError();
    }

    // A browser has one thread, which cannot wait.
    public override void Close() => _ = CloseAsync();

    public override Exception ClosedError() => _isErased || _turns.Current?.Running.IsSignedOut == true ? new StoreErasedException() : base.ClosedError();

    public void Warn(string message) => _warnings.Post(message);

    async Task<TabTurn> ITurnOwner.OpenTurnAsync()
    {
        var addresses = CheckSettings();
        var turn = new TabTurn(await _tab.OpenStoreAsync().ConfigureAwait(false), OnErasing);
        bool hasKey;
        try
        {
            hasKey = HasExpectedKey(turn.Journal);
            turn.Running = Start(turn, addresses);
        }
        catch
        {
            turn.Journal.Dispose();
            await ((IAppStore)turn).CloseAsync().ConfigureAwait(false);
            throw;
        }
        // The app must not learn a new key that the store loses.
        if (!hasKey && await turn.WhenCommittedAsync().ConfigureAwait(false) is { } failure)
        {
            await turn.EndAsync().ConfigureAwait(false);
            if (failure.IsTakenOver) throw new StoreTakenOverException();
            throw new HhsException(new(RejectCode.NotStored, failure.Reason));
        }
        if (_key is null && turn.Journal.Quarantine.Count is > 0 and var missing)
            Warn($"the browser's store is damaged. Missing changes: at least {missing}. They will be fetched again from a peer that has them.");
        if (_key is null && WasCleared) Warn("the browser has deleted the data of this site, and the page goes on as a new device with an empty store");
        (_key, _lastFailure) = (turn.Peer.Identity.PublicKey, null);
        return turn;
    }

    void ITurnOwner.OnTurnStarted(TabTurn turn)
    {
        _host.OnTurnStarted(turn);
        _names.OnTurnStarted(turn);
        _groups.OnTurnStarted(turn);
        turn.Peer.Ended.Register(() => _login = turn.Running.LoginProgress);
    }

    void ITurnOwner.OnOpenFailed(Exception failure) => _lastFailure = failure.Message;

    void ITurnOwner.OnPausedChanged(bool isPaused)
    {
        _isPaused = isPaused;
        _warnings.Run(() =>
        {
            _turns.Causes.MarkReaction();
            App.RaisePausedChanged();
        });
    }

    void ITurnOwner.OnErasedElsewhere() => OnStoreGone(_tab.ReloadAfterSignOut);

    protected override async Task<RunningPeer> BeginOpening(CancellationToken cancel)
    {
        _hasBegun = true;
        return (_turns.Current ?? await _turns.NextAsync(CallKind.Request, cancel).ConfigureAwait(false)).Running;
    }

    protected override Task StopAsync() => _turns.StopAsync();

    private async Task OpenQuietlyAsync() => await ((Task)BeginOpening(CancellationToken.None)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    // Returns false for a new store. Throws if the store of the earlier turns is gone, because the app's handles and views belong to it.
    private bool HasExpectedKey(IJournal journal)
    {
        var stored = journal.TryGetSetting(StoreKeys.Identity, out var seed) ? SecretKey.FromSeed(seed.Span) : null;
        if (_key is null || _key.KeyId == stored?.KeyId) return stored is not null;
        OnStoreGone(_tab.ReloadAfterClearing);
        throw new StoreErasedException();
    }

    private RunningPeer Start(TabTurn turn, AppAddresses addresses)
    {
        var environment = PeerEnvironment.Default with { Tab = _tab, TabStore = turn, Names = _names.For(turn), NewGroup = _groups.NewMachine };
        var platform = new PeerPlatform(environment, _tab.Verify) { WrapConnection = frames => new TabFrames(frames, turn), Login = _login };
        return new(App, addresses, turn, Warn, platform);
    }

    // The message must be on its way before the lock is free. Otherwise a waiting tab would download the user's data again.
    private void OnErasing()
    {
        _isErased = true;
        _tab.Broadcast(TabEvent.OtherSignedOut);
        _ = CloseAsync();
    }

    private void OnStoreGone(Action reload)
    {
        if (_isErased) return;
        _isErased = true;
        _ = CloseAsync();
        reload();
    }
}
