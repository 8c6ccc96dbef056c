using System.Runtime.Versioning;
using Hhs.Actors.Objects;
using Hhs.Peer.Sessions;

namespace Hhs.Peer.App;

/// <summary>Starts and stops the parts of an <see cref="HhsPeer"/> that need an open store: the event loop's peer, and the server's client.</summary>
[UnsupportedOSPlatform("browser")]
internal sealed class RunningPeer
{
    private readonly HhsPeer _app;
    private readonly DeviceJournal _store;
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public RunningPeer(HhsPeer app, AppAddresses addresses, DeviceJournal store, Action<string> warn)
    {
        (_app, _store) = (app, store);
        if (app.Server is not null) (Guard, Server) = (new(store, app.RequireLogin), new(app.Server, app.Token));
        // The event loop and the background work inherit this exemption, so they can use the store while the app's calls are refused.
        Guard?.ExemptCurrentTask();
        Peer = new(store, ConnectAsync, EntryIntake.VerifyInParallelAsync, app.Types, CreateEnvironment())
        {
            NoPeerMessage = NoPeerMessage,
            CheckCaller = () => Guard?.ThrowIfRefused(),
        };
        Peer.Logged += warn;
        Peer.Replicas.VerifiesAllSignatures = app.VerifyAllSignatures;
        // The login client is created on first access. Access it now, so that two threads cannot race to create it later.
        if (Server is not null) _ = Peer.Login;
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

    /// <summary>After <see cref="StopAsync"/>, the outcome of erasing the files of a user who has signed out.</summary>
    public Task Erased { get; private set; } = Task.CompletedTask;

    /// <summary>Waits a limited time until the server has reported who is logged in.</summary>
    public Task WaitForLoginAsync(CancellationToken cancel) => Server?.WaitForLoginAsync(Peer, _app.LoginTimeout, cancel) ?? Task.CompletedTask;

    /// <summary>Stops the peer, erases the store after a sign-out, and unlocks the folder. Call it only once.</summary>
    public async Task StopAsync()
    {
        try
        {
            await Peer.DisposeAsync().ConfigureAwait(false);
            Server?.Dispose();
            if (Server is null || !Peer.Login.IsSignedOut) return;
            Erased = Task.Run(_store.Folder.Erase);
            // SignOutAsync awaits the same task, and throws its error to the app.
            await Erased.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            _store.Folder.Unlock();
        }
    }

    private PeerEnvironment CreateEnvironment() => PeerEnvironment.Default with
    {
        Stamps = new(_app.Name, includesTime: true),
        Attachments = new() { FetchMax = _app.FetchMax },
        FreeBytes = () => _store.FreeBytes,
        WakeUp = new(),
        DisposedName = typeof(HhsPeer).FullName,
    };

    private async Task<IFrameTransport> ConnectAsync(Uri address)
    {
        if (address != Server?.SocketAddress) return await _app.Connect(address).ConfigureAwait(false);
        await _started.Task.ConfigureAwait(false);   // The event loop may dial before the constructor has finished.
        return await Server.ConnectAsync(Peer).ConfigureAwait(false);
    }

    private const string NoPeerMessage =
        "an invitation would not work: no connected peer has the object. Name a relay in Peers or Via, and look at Connections";
}
