using Hhs.Login;
using Hhs.Loop;
using Hhs.Peer.Sessions;

namespace Hhs.Peer;

/// <summary>Starts and stops the parts of an <see cref="HhsPeer"/> that need an open store: the event loop's peer, and the server's client.</summary>
internal sealed class RunningPeer
{
    private readonly HhsPeer _app;
    private readonly IAppStore _store;
    private readonly PeerPlatform _platform;
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _hasAwaitedLogin;

    public RunningPeer(HhsPeer app, AppAddresses addresses, IAppStore store, Action<string> warn, PeerPlatform platform)
    {
        (_app, _store, _platform) = (app, store, platform);
        if (app.Server is not null) (Guard, Server) = (new(store.Journal, app.RequireLogin, platform.Login.IsConfirmed), new(app.Server, app.Token));
        // The event loop and the background work inherit this exemption, so they can use the store while the app's calls are refused.
        Guard?.ExemptCurrentTask();
        Peer = new(store.Journal, ConnectAsync, platform.Verify, app.Types, CreateEnvironment(), LoginLoader.Create)
        {
            NoPeerMessage = NoPeerMessage,
            CheckCaller = () => Guard?.ThrowIfRefused(),
        };
        Peer.Logged += warn;
        Peer.Replicas.VerifiesAllSignatures = app.VerifyAllSignatures;
        // The login client is otherwise created on first access. Create it now, so that two threads cannot race to create it later.
        if (Server is not null) Peer.LoginClient ??= LoginLoader.Create(Peer);
        addresses.Peers.ForEach(Peer.AddPeer);
        addresses.BlindRelays.ForEach(Peer.AddBlindRelay);
        Server?.Start(Peer, Guard!);
        _started.SetResult();
    }

    public LoopPeer Peer { get; }

    /// <summary>The client for the app's server; null without a server.</summary>
    public AppServerClient? Server { get; }

    /// <summary>The check of the logged-in user; null without a server.</summary>
    public LoginGuard? Guard { get; }

    /// <inheritdoc cref="HhsPeer.Connections"/>
    public IReadOnlyList<PeerState> Connections => Server?.WithServer(Peer.Peers) ?? Peer.Peers;

    public LoginProgress LoginProgress => new(_hasAwaitedLogin || _platform.Login.WasAwaited, Guard?.IsConfirmed == true);

    public bool IsSignedOut => Peer.Replicas.IsSignedOut;

    /// <summary>After <see cref="StopAsync"/>, the outcome of erasing the files of a user who has signed out.</summary>
    public Task Erased { get; private set; } = Task.CompletedTask;

    /// <summary>Waits a limited time until the server has reported who is logged in.</summary>
    public async Task WaitForLoginAsync(CancellationToken cancel)
    {
        if (Server is null || (_platform.Login.WasAwaited && Guard!.Refusal is null)) return;
        await Server.WaitForLoginAsync(Peer, _app.LoginTimeout, cancel).ConfigureAwait(false);
        _hasAwaitedLogin = true;
    }

    /// <summary>Stops the peer, erases the store after a sign-out, and closes it. Call it only once.</summary>
    public async Task StopAsync()
    {
        try
        {
            await Peer.DisposeAsync().ConfigureAwait(false);
            Server?.Dispose();
            if (!IsSignedOut) return;
            Erased = _store.EraseAsync();
            // SignOutAsync awaits the same task, and throws its error to the app.
            await Erased.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            await _store.CloseAsync().ConfigureAwait(false);
        }
    }

    private PeerEnvironment CreateEnvironment() => _platform.Environment with
    {
        Stamps = new(_app.Name, includesTime: true),
        Attachments = new() { FetchMax = _app.FetchMax },
        FreeBytes = () => _store.FreeBytes,
        WakeUp = new(),
        DisposedName = typeof(HhsPeer).FullName,
    };

    private async Task<IFrameTransport> ConnectAsync(Uri address) => _platform.WrapConnection(await DialAsync(address).ConfigureAwait(false));

    private async Task<IFrameTransport> DialAsync(Uri address)
    {
        if (address != Server?.SocketAddress) return await _app.Connect(address).ConfigureAwait(false);
        await _started.Task.ConfigureAwait(false);   // The event loop may dial before the constructor has finished.
        return await Server.ConnectAsync(Peer).ConfigureAwait(false);
    }

    private const string NoPeerMessage =
        "an invitation would not work: no connected peer has the object. Name a relay in Peers or Via, and look at Connections";
}
