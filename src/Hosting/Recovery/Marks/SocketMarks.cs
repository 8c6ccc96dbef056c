using Hhs.Actors.Journal;
using Hhs.Protocols.Bounds;
using Hhs.Protocols.Login;
using Hhs.Protocols.Wire;

namespace Hhs.Hosting;

/// <summary>Gives the device of one socket a new mark after it has sent or received entries, and passes on the mark that it shows.</summary>
/// <remarks>
/// The mark precedes the next sync frame, so a device that knows that its write is saved can prove it.
/// Beyond the rate limits, the mark follows a little later. Any thread may call this class.
/// </remarks>
internal sealed class SocketMarks(LoginSocket socket, LoginServer server)
{
    private readonly Lock _lock = new();
    private readonly TokenBucket _rateLimit = TokenBucket.Allowing(Burst, Interval);
    private LoginMessage.StoreMark? _sent;
    private long _needed;   // The number of the first mark that covers the device's latest entries.
    private volatile Task? _judged;
    private volatile bool _awaitsDownload, _hasNews, _isWaiting, _keepsLostMark, _isSigningOut;

    /// <summary>Completes when the device's mark is judged, or at once if it has shown none.</summary>
    public Task Judged => _judged ?? Task.CompletedTask;

    private ILoginHost Host => server.Host;

    /// <summary>Judges the device's mark. The requests that follow it wait for the result.</summary>
    /// <remarks>It begins at once, because the queue of a revoked login never runs. A socket's further marks are ignored.</remarks>
    public void OnShown(LoginMessage.StoreMark mark)
    {
        if (_judged is not null) return;
        _judged = Host.RunAsync(() => JudgeAsync(mark));
        _ = socket.Session.EnqueueAsync("", socket.LostWrites.StartAsync);
    }

    /// <summary>Notes a request. A small log reaches a device without a copy outside the messages that <see cref="OnSyncMessage"/> gets.</summary>
    public void OnRequested(LoginMessage.Open request)
    {
        if (request.Copy is null) _awaitsDownload = true;
    }

    /// <summary>Notes a sync message in either direction.</summary>
    public void OnSyncMessage(ReadOnlyMemory<byte> message)
    {
        if (_hasNews || !(_awaitsDownload || EntriesMessage.HasEntries(message))) return;
        (_hasNews, _awaitsDownload) = (true, false);
    }

    /// <summary>Lets the next marks say that the device has left, so that a restored server does not wait for it.</summary>
    public void OnSigningOut()
    {
        _isSigningOut = true;
        if (socket.Session.Key is { } device) server.Marks.OnActive(device, hasLeft: true);
    }

    /// <summary>Sends a mark if one is due. Call it before each sync frame.</summary>
    public Task SendIfDueAsync() => _hasNews && !_isWaiting ? SendAsync() : Task.CompletedTask;

    private Task JudgeAsync(LoginMessage.StoreMark mark)
    {
        if (!server.Marks.Judge(mark)) return Task.CompletedTask;
        socket.CatchUp.OnProvedAhead();
        _hasNews = _keepsLostMark = true;
        return Task.CompletedTask;
    }

    private async Task SendAsync()
    {
        // A lost mark proves that the device may have lost writes, so the device keeps it until the store has them all.
        if (_keepsLostMark) await Host.RunAsync(CheckCatchUpAsync).ConfigureAwait(false);
        if (_keepsLostMark) return;
        if (TakeNews() is not { } needed) return;
        bool isAllowed = TrySpend();
        bool isCovered = socket.Version < LoginMessage.RecoveryVersion || (isAllowed && await TrySendAsync(needed).ConfigureAwait(false));
        if (!isAllowed || !isCovered) _ = RetryAsync();
    }

    // Returns the number of the mark that is due. A retry without news keeps its number, so that one mark satisfies all waiting sockets.
    private long? TakeNews()
    {
        lock (_lock)
        {
            bool hasNews = Interlocked.Exchange(ref _hasNews, false);
            if (socket.IsClosed || _isSigningOut || socket.Session.Key is not { } device) return null;
            // A device of an earlier release takes no mark, but the marks of the others name it.
            if (hasNews) _needed = server.Marks.OnActive(device);
            return _needed;
        }
    }

    private Task CheckCatchUpAsync()
    {
        try
        {
            if (socket.CatchUp.HasSynced()) _keepsLostMark = false;
        }
        catch (Exception failure) when (failure is JournalException or ObjectDisposedException)
        {
            // The next frame asks again.
        }
        return Task.CompletedTask;
    }

    private async Task<bool> TrySendAsync(long needed)
    {
        bool isReached = await server.Marks.TryReachAsync(needed).ConfigureAwait(false);
        if (server.Marks.Newest is { } mark && Interlocked.Exchange(ref _sent, mark) != mark) await socket.SendAsync(mark).ConfigureAwait(false);
        return isReached;
    }

    private async Task RetryAsync()
    {
        _isWaiting = true;
        await Host.DelayAsync(Interval).ConfigureAwait(false);
        _isWaiting = false;
        await SendAsync().ConfigureAwait(false);
    }

    private bool TrySpend()
    {
        lock (_lock)
        {
            if (_rateLimit.IsOverdrawn(Host.Elapsed)) return false;
            _rateLimit.Spend(Interval, Host.Elapsed);
            return true;
        }
    }

    private const int Burst = 16;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
}
