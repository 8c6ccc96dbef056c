using System.Runtime.CompilerServices;
using System.Runtime.Versioning;
using Hhs.Actors.Journal;
using Hhs.Model.Identity;

namespace Hhs.Peer.App;

/// <summary>Opens the store of an <see cref="HhsPeer"/> on its first use, and closes it once.</summary>
/// <remarks>
/// <para>All callers share one attempt to open. If it fails, the next call begins another. Closing cancels a migration, and waits for the attempt.</para>
/// <para>
/// The class is thread-safe. Opening runs on the thread pool, and code that awaits it always resumes there, even if the store is already open.
/// That code may therefore read the store, although the app has called from its UI thread.
/// </para>
/// </remarks>
[UnsupportedOSPlatform("browser")]
internal sealed class AppLifetime(HhsPeer app)
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource<PublicKey> _keyOfOldStore = new();
    private Task<RunningPeer>? _opening;
    private volatile RunningPeer? _running;
    private volatile Exception? _lastFailure;
    private volatile Task? _closed;

    /// <summary>Cancelled when the disposal begins.</summary>
    public CancellationToken Closing => _closing.Token;

    /// <summary>The error of the last attempt to open; null if no attempt has failed.</summary>
    public string? WhyNotOpen => _lastFailure?.Message;

    /// <summary>Opens the store if necessary, and resumes the caller on the thread pool.</summary>
    public ConfiguredTaskAwaitable<RunningPeer> OpenAsync(CancellationToken cancel)
    {
        ThrowIfClosed();
        cancel.ThrowIfCancellationRequested();
        return BeginOpening().WaitAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
    }

    /// <summary>Works like <see cref="OpenAsync"/>, and also waits until the server has reported who is logged in.</summary>
    /// <remarks>Without the wait, a user who does not own the store could write to it before the login check refuses that user.</remarks>
    public ConfiguredTaskAwaitable<LoopPeer> OpenForUserAsync(CancellationToken cancel) =>
        CheckUserAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

    /// <summary>Returns the peer if it runs. Otherwise it begins to open the store, and returns null.</summary>
    public RunningPeer? OpenInBackground()
    {
        ThrowIfClosed();
        // An app may poll its connections. That must not repeat costly work, such as a migration that fills the disk.
        if (_lastFailure is null or JournalException { Fault: JournalFault.Locked }) _ = BeginOpening();
        return _running;
    }

    /// <summary>Blocks until the device's key is known. During a migration, the key comes from the old store.</summary>
    public PublicKey WaitForKey()
    {
        var opening = BeginOpening();
        bool isMigrating = Task.WaitAny([opening, _keyOfOldStore.Task], CancellationToken.None) == 1;
        return isMigrating ? _keyOfOldStore.Task.Result : opening.GetAwaiter().GetResult().Peer.Identity.PublicKey;
    }

    public Task CloseAsync()
    {
        lock (_lock) return _closed ??= Task.Run(StopAsync, CancellationToken.None);
    }

    public void ThrowIfClosed() => ObjectDisposedException.ThrowIf(_closed is not null, app);

    private async Task<LoopPeer> CheckUserAsync(CancellationToken cancel)
    {
        var running = await OpenAsync(cancel);
        await running.WaitForLoginAsync(cancel).ConfigureAwait(false);
        running.Guard?.ThrowIfRefused();
        return running.Peer;
    }

    private Task<RunningPeer> BeginOpening()
    {
        lock (_lock)
        {
            ThrowIfClosed();
            if (_running is not null) return Task.FromResult(_running);
            // Reading the exception marks it as observed, which an attempt in the background needs.
            if (_opening is null or { Exception: not null }) _opening = Task.Run(OpenAndWarn, CancellationToken.None);
            return _opening;
        }
    }

    // The warnings are held back until the peer runs, because a callback that uses the peer would otherwise wait for itself.
    private RunningPeer OpenAndWarn()
    {
        var warnings = new AppWarnings(app.Warn);
        try
        {
            _running = Open(warnings.Post);
        }
        catch (Exception failure)
        {
            _lastFailure = failure;
            _ = Task.Run(warnings.Release, CancellationToken.None);
            ObjectDisposedException.ThrowIf(Closing.IsCancellationRequested, app);
            throw;
        }
        warnings.Release();
        return _running;
    }

    private RunningPeer Open(Action<string> warn)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(app.Folder, nameof(app.Folder));
        ArgumentOutOfRangeException.ThrowIfNegative(app.FetchMax, nameof(app.FetchMax));
        var addresses = new AppAddresses(app);
        var folder = new StoreFolder(app.Folder, warn)
        {
            Progress = share => app.MigrationProgress?.Report(share),
            OldKeyRead = key => _keyOfOldStore.TrySetResult(key),
            Cancel = Closing,
        };
        return folder.Open(store => new RunningPeer(app, addresses, store, warn));
    }

    private async Task StopAsync()
    {
        // The cancellation is not awaited, because it resumes the app's code, which may wait for this disposal.
        _ = _closing.CancelAsync();
        if (_running is null && _opening is Task opening) await opening.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_running is not null) await _running.StopAsync().ConfigureAwait(false);
    }
}
