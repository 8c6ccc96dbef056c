using System.Runtime.Versioning;
using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>The lifetime of an <see cref="HhsPeer"/> whose store is in a folder.</summary>
/// <remarks>
/// All callers share one attempt to open, which runs on the thread pool. If it fails, the next call begins another.
/// Closing cancels a migration, and waits for the attempt.
/// </remarks>
internal sealed class FolderLifetime(HhsPeer app) : AppLifetime(app)
{
    private readonly TaskCompletionSource<PublicKey> _keyOfOldStore = new();
    private readonly List<string> _newRescueCopies = [];
    private Task<RunningPeer>? _opening;
    private volatile RunningPeer? _running;
    private volatile Exception? _lastFailure;

    public override string? WhyNotOpen => _lastFailure?.Message;

    public override RunningPeer? OpenInBackground()
    {
        ThrowIfClosed();
        // An app may poll its connections. That must not repeat costly work, such as a migration that fills the disk.
        if (_lastFailure is null or JournalException { Fault: JournalFault.Locked }) _ = BeginAttempt();
        return _running;
    }

    // During a migration, the key comes from the old store.
    public override PublicKey WaitForKey()
    {
        var opening = BeginAttempt();
        bool isMigrating = Task.WaitAny([opening, _keyOfOldStore.Task], CancellationToken.None) == 1;
        return isMigrating ? _keyOfOldStore.Task.Result : opening.GetAwaiter().GetResult().Peer.Identity.PublicKey;
    }

    protected override Task<RunningPeer> BeginOpening(CancellationToken cancel) => BeginAttempt().WaitAsync(cancel);

    protected override async Task StopAsync()
    {
        if (_running is null && _opening is Task opening) await opening.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_running is not null) await _running.StopAsync().ConfigureAwait(false);
    }

    private Task<RunningPeer> BeginAttempt()
    {
        // This test also lets the trimmer remove SQLite from a browser's app.
        if (OperatingSystem.IsBrowser()) throw new PlatformNotSupportedException(NeedsBlazorPackage);
        lock (StateLock)
        {
            ThrowIfClosed();
            if (_running is not null) return Task.FromResult(_running);
            // Reading the exception marks it as observed, which an attempt in the background needs.
            if (_opening is null or { Exception: not null }) _opening = Task.Run(OpenAndWarn, CancellationToken.None);
            return _opening;
        }
    }

    // The warnings are held back until the peer runs, because a callback that uses the peer would otherwise wait for itself.
    [UnsupportedOSPlatform("browser")]
    private RunningPeer OpenAndWarn()
    {
        var warnings = new AppWarnings(App.Warn);
        try
        {
            _running = Open(warnings.Post);
        }
        catch (Exception failure)
        {
            _lastFailure = failure;
            _ = Task.Run(warnings.Release, CancellationToken.None);
            ObjectDisposedException.ThrowIf(Closing.IsCancellationRequested, App);
            throw;
        }
        warnings.Release();
        return _running;
    }

    [UnsupportedOSPlatform("browser")]
    private RunningPeer Open(Action<string> warn)
    {
        var addresses = CheckSettings();
        var folder = new StoreFolder(App.Folder, warn)
        {
            Progress = share => App.MigrationProgress?.Report(share),
            OldKeyRead = key => _keyOfOldStore.TrySetResult(key),
            Cancel = Closing,
            Key = App.StoreKey,
            OldKeys = App.OldStoreKeys,
            NewRescueCopies = _newRescueCopies,
        };
        var platform = new PeerPlatform(PeerEnvironment.Default with { Stamp = new StoreStamp(folder.Files.Database) }, EntryIntake.VerifyInParallelAsync);
        return folder.Open(journal => new RunningPeer(App, addresses, new FolderStore(journal), warn, platform));
    }

    [UnsupportedOSPlatform("browser")]
    private sealed class FolderStore(DeviceJournal journal) : IAppStore
    {
        public IJournal Journal => journal;

        public long? FreeBytes => journal.FreeBytes;

        public Task EraseAsync() => Task.Run(journal.Folder.Erase);

        public Task CloseAsync()
        {
            journal.Folder.Unlock();
            return Task.CompletedTask;
        }
    }

    private const string NeedsBlazorPackage = "in a browser, register the peer with AddHhsPeer of the package Hhs.Blazor, and get it from the services";
}
