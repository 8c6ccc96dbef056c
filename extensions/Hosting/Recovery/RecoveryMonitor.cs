using System.Collections.Concurrent;
using Hhs.Actors.Journal;
using Hhs.Replicas;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Watches this instance's devices, the returned files and the time limits of a recovery, and reports to <see cref="ServerRecovery"/>.</summary>
/// <remarks>
/// It polls, so that the sync itself needs no further work. A server that was never restored, and does not share its store, runs no timer.
/// After the end, it goes on noting the missing devices that return.
/// </remarks>
internal sealed partial class RecoveryMonitor(LoginServer server)
{
    private readonly ConcurrentQueue<LoginSocket> _ended = [];
    private DateTimeOffset _runningSince;
    private RetentionPeriod? _timeout;
    private RecoveryInput.WriteHeld? _heldWrite;   // It is kept until a poll has stored it.
    private string? _missingId;   // A device that was missing at the last look. While it still is, the others need not be read.
    private bool _hasFailed;
    private (DateTimeOffset Recovery, int DeviceCount, Task Wait) _files = (default, 0, Task.CompletedTask);

    private ILoginHost Host => server.Host;

    private ServerRecovery Recovery => Host.Recovery;

    /// <summary>Runs until the token is cancelled. Call it after <see cref="ServerRecovery.Load"/>.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        _runningSince = Host.Time.GetUtcNow();
        using var metric = new RecoveryMetrics(Recovery);
        var started = new TaskCompletionSource();
        Recovery.Started += () => started.TrySetResult();
        if (Recovery.Current.Phase == RecoveryPhase.None && !Host.IsShared) await started.Task.WaitAsync(stop).ConfigureAwait(false);
        while (true)
        {
            await Host.DelayAsync(Recovery.Current.IsRunning ? RunningInterval : IdleInterval, stop).ConfigureAwait(false);
            await Host.RunAsync(() => stop.IsCancellationRequested ? Task.CompletedTask : TryPollAsync()).ConfigureAwait(false);
        }
    }

    /// <summary>Takes a socket that has ended, for a last look.</summary>
    public void OnEnded(LoginSocket socket)
    {
        if (Recovery.Current.Phase != RecoveryPhase.None) _ended.Enqueue(socket);
    }

    /// <summary>Notes that a checked write has to wait. Any thread may call this method.</summary>
    public void OnWriteHeld()
    {
        if (Recovery.Current is not { Phase: RecoveryPhase.HoldingWrites, FirstWait: null }) return;
        Interlocked.CompareExchange(ref _heldWrite, new(Host.Time.GetUtcNow()), null);
    }

    private async Task TryPollAsync()
    {
        try
        {
            await PollAsync().ConfigureAwait(false);
            _hasFailed = false;
        }
        catch (Exception failure) when (failure is JournalException or ObjectDisposedException)
        {
            // The store reports its own failures, and the next poll tries again.
        }
        catch (Exception failure)
        {
            if (!_hasFailed) LogFailure(Host.Log, failure);
            _hasFailed = true;
        }
    }

    private async Task PollAsync()
    {
        if (Volatile.Read(ref _heldWrite) is { } held)
        {
            Recovery.Apply(held);
            Volatile.Write(ref _heldWrite, null);
        }
        var state = Recovery.Current.IsRunning ? Recovery.Apply(NextTick()) : Recovery.Read();
        if (state.Phase == RecoveryPhase.None) return;
        List<LoginSocket> sockets = [.. server.Sockets];
        while (_ended.TryDequeue(out var ended)) sockets.Add(ended);
        sockets.RemoveAll(socket => socket.Link.Key is null || socket.Address.HasRefused || socket.CatchUp.DoneFor == state.CoveredUntil);
        var empty = NoteDevices(state, sockets);
        if (!Recovery.Work.IsEmpty)
        {
            foreach (var socket in sockets.Where(socket => socket.Link.IsClosed).Distinct()) _ended.Enqueue(socket);
            return;
        }
        await NoteSyncedAsync(state, sockets).ConfigureAwait(false);
        await NoteEmptyAsync(state, empty).ConfigureAwait(false);
        if (!state.IsRunning || !HaveAllSynced(out int deviceCount) || !AreFilesSettled(state, deviceCount)) return;
        if (Recovery.Work.IsEmpty) Recovery.Apply(new RecoveryInput.AllSynced(state.CoveredUntil));
    }

    // The end of a recovery can void saved writes that have not come back. So its timeout counts only time in which devices could reach the server.
    private RecoveryInput.Tick NextTick()
    {
        var (timeout, started) = (Host.Options.RecoveryTimeout, Recovery.Current.Started);
        if (timeout <= TimeSpan.Zero) return new(timeout, Host.Options.EffectiveWriteTimeout);
        if (_timeout is null)
        {
            _timeout = new(Host.Journal, "recovery", timeout, PauseMax);
            _timeout.Advance(started > _runningSince ? started : _runningSince);
        }
        _timeout.Advance(Host.Time.GetUtcNow());
        return new(_timeout.Cutoff >= started ? timeout : Timeout.InfiniteTimeSpan, Host.Options.EffectiveWriteTimeout);
    }

    // A running recovery also waits for each device that arrives with a copy. Returns its unknown devices without one, which can bring no write back.
    private List<LoginSocket> NoteDevices(RecoveryState state, List<LoginSocket> sockets)
    {
        var (records, awaited, empty) = (new LoginRecords(Host.Journal), new List<LoginSocket>(), new List<LoginSocket>());
        foreach (var socket in sockets.Where(socket => socket.CatchUp.NotedFor != state.CoveredUntil))
        {
            // A device that is not registered yet would look as if it had signed out.
            if (!socket.Link.IsClosed && !records.HasDevice(socket.Link.User, socket.Link.Key!.Value)) continue;
            var known = Recovery.Devices.Find(DeviceOf(socket).Id);
            if (known?.HasSynced ?? !state.IsRunning) socket.CatchUp.DoneFor = state.CoveredUntil;
            else if (known is not null || socket.CatchUp.HasCopies) awaited.Add(socket);
            else empty.Add(socket);
        }
        Recovery.Devices.Merge(awaited.Select(DeviceOf));
        foreach (var socket in awaited) socket.CatchUp.NotedFor = state.CoveredUntil;
        return empty;
    }

    private async Task NoteSyncedAsync(RecoveryState state, List<LoginSocket> sockets)
    {
        var noted = sockets.Where(socket => socket.CatchUp.NotedFor == state.CoveredUntil);
        var synced = await FindAsync(noted, catchUp => catchUp.HasSynced()).ConfigureAwait(false);
        Recovery.Devices.Merge(synced.Select(socket => DeviceOf(socket) with { HasSynced = true }));
        foreach (var socket in synced) socket.CatchUp.DoneFor = state.CoveredUntil;
    }

    // Records the devices that have connected without any copy. A later device's mark can name one of them as active when it has left again,
    // and the recovery must not wait for it then.
    private async Task NoteEmptyAsync(RecoveryState state, List<LoginSocket> sockets)
    {
        var answered = await FindAsync(sockets, catchUp => !catchUp.HasCopies && catchUp.HasSynced()).ConfigureAwait(false);
        Recovery.Devices.AddEmpty(answered.Select(DeviceOf));
        foreach (var socket in answered) socket.CatchUp.DoneFor = state.CoveredUntil;
    }

    private static async Task<List<LoginSocket>> FindAsync(IEnumerable<LoginSocket> sockets, Func<DeviceCatchUp, bool> condition)
    {
        var found = new List<LoginSocket>();
        foreach (var socket in sockets)
        {
            if (await socket.Loop.CallAsync(() => condition(socket.CatchUp)).ConfigureAwait(false)) found.Add(socket);
        }
        return found;
    }

    // An empty store knows no device, and must wait for the first one.
    private bool HaveAllSynced(out int count)
    {
        count = 0;
        var devices = Recovery.Devices;
        if (_missingId is not null && devices.Find(_missingId) is { } known && devices.IsMissing(known)) return false;
        var all = devices.ReadAll();
        _missingId = all.Find(devices.IsMissing)?.Id;
        count = all.Count;
        return count > 0 && _missingId is null;
    }

    // A further device can bring further writes, so the files are then looked at again.
    private bool AreFilesSettled(RecoveryState state, int deviceCount)
    {
        if (!_files.Wait.IsCompleted) return false;
        var last = _files;
        if (!last.Wait.IsCompletedSuccessfully)
        {
            _files = (default, 0, Task.CompletedTask);
            last.Wait.GetAwaiter().GetResult();   // The failure is that of this poll, and the next poll tries again.
        }
        if ((last.Recovery, last.DeviceCount) == (state.CoveredUntil, deviceCount)) return true;
        _files = (state.CoveredUntil, deviceCount, new ReturnedFiles(Host).WaitOrReportAsync());
        return _files.Wait.IsCompletedSuccessfully;
    }

    private static AwaitedDevice DeviceOf(LoginSocket socket) => AwaitedDevice.Of(socket.Link.User, socket.Link.Key!.Value);

    [LoggerMessage(46, LogLevel.Error, "The progress of the recovery cannot be checked now, and is checked again")]
    private static partial void LogFailure(ILogger log, Exception failure);

    private static readonly TimeSpan RunningInterval = TimeSpan.FromMilliseconds(200), IdleInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(30);
}
