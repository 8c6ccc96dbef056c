using System.Runtime.CompilerServices;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Opens the store of an <see cref="HhsPeer"/> on its first use, and closes it once. The store is in a folder, or in a browser.</summary>
/// <remarks>
/// The class is thread-safe. Code that awaits the opening always resumes on the thread pool, even if the store is already open.
/// That code may therefore read the store, although the app has called from its UI thread.
/// </remarks>
internal abstract class AppLifetime(HhsPeer app)
{
    private readonly CancellationTokenSource _closing = new();
    private volatile Task? _closed;

    /// <summary>Cancelled when the disposal begins.</summary>
    public CancellationToken Closing => _closing.Token;

    /// <summary>The reason why the store is not open; null if there is none.</summary>
    public abstract string? WhyNotOpen { get; }

    /// <inheritdoc cref="HhsPeer.IsPaused"/>
    public virtual bool IsPaused => false;

    /// <summary>Whether the page was reloaded because the browser had deleted its store.</summary>
    public virtual bool WasCleared => false;

    /// <summary>Each call of the app that uses the result of <see cref="OpenAsync"/> must run in this scope.</summary>
    public virtual CallScope Scope => CallScope.Direct;

    /// <summary>Opens the store if necessary, and resumes the caller on the thread pool.</summary>
    public ConfiguredTaskAwaitable<RunningPeer> OpenAsync(CancellationToken cancel)
    {
        ThrowIfClosed();
        cancel.ThrowIfCancellationRequested();
        return BeginOpening(cancel).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
    }

    /// <summary>Works like <see cref="OpenAsync"/>, and also waits until the server has reported who is logged in.</summary>
    /// <remarks>Without the wait, a user who does not own the store could write to it before the login check refuses that user.</remarks>
    public ConfiguredTaskAwaitable<LoopPeer> OpenForUserAsync(CancellationToken cancel) =>
        CheckUserAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

    /// <summary>Returns the peer if it runs. Otherwise it begins to open the store, and returns null.</summary>
    public abstract RunningPeer? OpenInBackground();

    /// <summary>Returns the device's key, and blocks until it is known if that is possible.</summary>
    public abstract PublicKey WaitForKey();

    /// <summary>Runs a stream that uses the result of <see cref="OpenAsync"/>. It must begin with the current state, because it can be started again.</summary>
    public virtual IAsyncEnumerable<T> WatchAsync<T>(Func<CancellationToken, IAsyncEnumerable<T>> states, CancellationToken cancel) => states(cancel);

    /// <summary>Returns a test for a cached result of a peer, which is also true once another peer has taken its place.</summary>
    public virtual Func<bool> OrOutdated(LoopPeer peer, Func<bool> isClosed) => isClosed;

    /// <summary>Throws if another tab has taken the store from a peer, which may then lack that tab's writes.</summary>
    public virtual Task ConfirmStoreAsync(LoopPeer peer) => Task.CompletedTask;

    public Task CloseAsync()
    {
        lock (StateLock) return _closed ??= Task.Run(CancelAndStopAsync, CancellationToken.None);
    }

    /// <summary>Closes the store, and blocks until it is closed if that is possible.</summary>
    public virtual void Close() => CloseAsync().GetAwaiter().GetResult();

    public void ThrowIfClosed()
    {
        if (_closed is not null) throw ClosedError();
    }

    /// <summary>Returns the exception for the calls after the disposal.</summary>
    public virtual Exception ClosedError() => new ObjectDisposedException(typeof(HhsPeer).FullName);

    protected HhsPeer App => app;

    /// <summary>The disposal cannot begin while this lock is held.</summary>
    protected Lock StateLock { get; } = new();

    protected abstract Task<RunningPeer> BeginOpening(CancellationToken cancel);

    protected abstract Task StopAsync();

    /// <summary>Throws if a setting of the app is invalid, and returns its parsed addresses.</summary>
    protected AppAddresses CheckSettings()
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(app.Folder, nameof(app.Folder));
        ArgumentOutOfRangeException.ThrowIfNegative(app.FetchMax, nameof(app.FetchMax));
        return new(app);
    }

    private async Task<LoopPeer> CheckUserAsync(CancellationToken cancel)
    {
        var running = await OpenAsync(cancel);
        await running.WaitForLoginAsync(cancel).ConfigureAwait(false);
        running.Guard?.ThrowIfRefused();
        return running.Peer;
    }

    private Task CancelAndStopAsync()
    {
        // The cancellation is not awaited, because it resumes the app's code, which may wait for this disposal.
        _ = _closing.CancelAsync();
        return StopAsync();
    }
}
