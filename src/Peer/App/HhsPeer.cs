using System.Runtime.Versioning;
using Hhs.Actors.Attachments;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Model.Identity;
using Hhs.Peer.App;
using Hhs.Peer.Sessions;

namespace Hhs.Peer;

/// <summary>A whole peer for an app on a desktop or phone: a store in a folder, and sync with relays or your server. Source: docs/devices.md.</summary>
/// <remarks>
/// The first call that needs the store opens it, and throws a <see cref="Actors.Journal.JournalException"/> if it cannot. The next call tries again.
/// A write returns when it is on the disk. Safe for use by many threads.
/// Calls that are pending at the disposal, and later ones, throw <see cref="ObjectDisposedException"/>.
/// </remarks>
[UnsupportedOSPlatform("browser")]
public sealed partial class HhsPeer : IAsyncDisposable, IDisposable
{
    private readonly Lock _lock = new();
    private Task<LoopPeer>? _opening;
    private LoopPeer? _opened;   // set before the opening sends its warnings, because Warn may call this peer
    private Task? _closing;
    private Task _erasing = Task.CompletedTask;
    private AppServer? _server;
    private LoginGuard? _guard;

    /// <summary>The app's own folder for the store; <c>~</c> is the home folder. It has the private key, so keep it out of cloud backups.</summary>
    public required string Folder { get; init; }

    /// <summary>Relays and other nodes to stay connected to, each as <c>KEYID@wss://host</c>.</summary>
    public IReadOnlyList<string> Peers { get; init; } = [];

    /// <summary>Blind relays at which other devices can reach this one.</summary>
    public IReadOnlyList<string> Via { get; init; } = [];

    /// <summary>The <c>MapHhs</c> endpoint of your server. Maps, lists, logs and texts that are not private are then the server's.</summary>
    public Uri? Server { get; init; }

    /// <summary>Returns the user's bearer token for <see cref="Server"/>. It is asked before each connection, and never stored.</summary>
    public Func<CancellationToken, Task<string?>>? Token { get; init; }

    /// <summary>Whether reads and writes fail after the <see cref="Server"/> answers "not logged in", until the store's user logs in again.</summary>
    /// <remarks>By default they go on, and sync after that user's next login. They are always refused while the server names another user.</remarks>
    public bool RequireLogin { get; init; }

    /// <summary>The name that others see in the history of your changes; null for none.</summary>
    public string? Name { get; init; }

    /// <summary>Attachments of up to so many bytes are fetched unasked. 0 spares mobile data.</summary>
    public long FetchMax { get; init; } = new AttachmentSettings().FetchMax;

    /// <summary>Receives warnings, such as that of a damaged store, on any thread. By default they go to standard error.</summary>
    public Action<string> Warn { get; init; } = Console.Error.WriteLine;

    /// <summary>The id of this device's key.</summary>
    public KeyId KeyId => Opened.Identity.KeyId;

    /// <summary>This device's public key.</summary>
    public PublicKey PublicKey => Opened.Identity.PublicKey;

    /// <summary>The state of each connection that it keeps, with the reason for one that fails.</summary>
    public IReadOnlyList<PeerState> Connections => Opened.Peers is var peers && _server is not null ? _server.WithServer(peers) : peers;

    /// <summary>Adds and reads photos, PDFs and other files that items refer to.</summary>
    public AttachmentStore Attachments => LazyInitializer.EnsureInitialized(ref field, () => new(Opened));

    /// <summary>Your devices, and the recovery phrase.</summary>
    public UserDevices Devices => LazyInitializer.EnsureInitialized(ref field, () => new(Opened, Opened.Keeper, ThrowIfUnusable));

    /// <summary>Members of your private objects.</summary>
    public PrivateMembers Members => LazyInitializer.EnsureInitialized(ref field, () => new(Opened, Opened, ThrowIfUnusable));

    /// <summary>Closes the connections and the store. An app that is killed instead loses no write that has returned.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_lock) _closing ??= Task.Run(CloseAsync);
        await _closing.ConfigureAwait(false);
    }

    /// <inheritdoc cref="DisposeAsync"/>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    /// <summary>Connects to other peers than the server. Tests cut them off.</summary>
    internal Connect Connect { get; init; } = WebSocketFrames.ConnectAsync;

    /// <summary>The store is read into one array, and is up to three times this size while it is written anew.</summary>
    internal long StoreBytesMax { get; init; } = 512 << 20;

    /// <summary>The longest time that opening a collection waits for the server to say who is logged in.</summary>
    internal TimeSpan LoginTimeout { get; init; } = TimeSpan.FromSeconds(3);

    internal LoopPeer Opened => OpenedAsync(default).GetAwaiter().GetResult();

    // On another thread: the caller may be a window, and the event loop must not take on its context.
    private Task<LoopPeer> OpenedAsync(CancellationToken cancel)
    {
        lock (_lock)
        {
            ThrowIfClosed();
            cancel.ThrowIfCancellationRequested();
            if (_opened is not null) return Task.FromResult(_opened);
            if (_opening is null or { IsFaulted: true }) _opening = Task.Run(OpenAndWarn, CancellationToken.None);
            return _opening.WaitAsync(cancel);
        }
    }

    private LoopPeer OpenAndWarn()
    {
        var (warnings, found) = (new AppWarnings(Warn), new List<string>());
        LoopPeer peer;
        try
        {
            peer = Open(found.Add, warnings.Post);
        }
        catch
        {
            found.ForEach(warnings.Post);
            throw;
        }
        lock (_lock) _opened = peer;
        found.ForEach(warnings.Send);
        return peer;
    }

    private LoopPeer Open(Action<string> warnOfStore, Action<string> warnOfLoop)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(Folder);
        ArgumentOutOfRangeException.ThrowIfNegative(FetchMax);
        var (peers, relays, folder) = (AddressesOf(Peers), AddressesOf(Via), new StoreFolder(Folder));
        _server ??= Server is null ? null : new(Server, Token);
        var environment = PeerEnvironment.OfSystem with
        {
            Stamps = new(Name, tellsTimes: true), Attachments = new() { FetchMax = FetchMax }, FreeBytes = folder.FreeBytes, WakeUp = new(),
            DisposedName = typeof(HhsPeer).FullName,
        };
        var store = folder.Open(StoreBytesMax, warnOfStore);
        try
        {
            _guard = _server is null ? null : new(store, RequireLogin);
            _guard?.ExemptCurrentTask();   // the event loop and the background work start here
            var peer = new LoopPeer(store, ConnectAsync, environment: environment) { WhyNobody = WhyNobody, CheckCaller = () => _guard?.ThrowIfRefused() };
            peer.Noted += warnOfLoop;
            if (_server is not null) _ = peer.Login;   // made here, before two threads can ask for it
            peers.ForEach(peer.AddPeer);
            relays.ForEach(peer.StandBy);
            _server?.Start(peer, _guard!);
            return peer;
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    // Without the wait, another user could write before the server's first answer.
    private async Task<LoopPeer> OpenedForUserAsync(CancellationToken cancel)
    {
        var peer = await OpenedAsync(cancel).ConfigureAwait(false);
        if (_server is not null) await _server.WaitForLoginAsync(peer, LoginTimeout, cancel).ConfigureAwait(false);
        _guard?.ThrowIfRefused();
        return peer;
    }

    private async Task<IFrames> ConnectAsync(Uri address) => address == _server?.SocketAddress
        ? await _server.ConnectAsync(await _opening!.ConfigureAwait(false)).ConfigureAwait(false)
        : await Connect(address).ConfigureAwait(false);

    private async Task CloseAsync()
    {
        if (_opened is null && _opening is not null) await ((Task)_opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_opened is not null) await _opened.DisposeAsync().ConfigureAwait(false);
        _server?.Dispose();
        if (_server is null || _opened?.Login.IsSignedOut != true) return;
        // Only here, and so only once: after the disposal, the folder may have the store of the next user.
        _erasing = Task.Run(() => new StoreFolder(Folder).Erase());
        await _erasing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);   // SignOutAsync reports a failure
    }

    private void ThrowIfClosed() => ObjectDisposedException.ThrowIf(_closing is not null, this);

    private void ThrowIfUnusable()
    {
        ThrowIfClosed();
        _guard?.ThrowIfRefused();
    }

    private static List<PeerAddress> AddressesOf(IReadOnlyList<string> texts) => [.. texts.Select(text =>
        !PeerAddress.TryParse(text.Trim(), out var address, out string why) ? throw new ArgumentException(why)
        : address.Endpoint.Scheme is "ws" or "wss" ? address : throw new ArgumentException($"'{text}' cannot be dialled: an app takes ws:// and wss://"))];

    private const string WhyNobody = "an invitation would not work: no connected peer has the object. Name a relay in Peers or Via, and look at Connections";
}
