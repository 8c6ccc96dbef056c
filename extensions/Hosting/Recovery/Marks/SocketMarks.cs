using Hhs.Actors.Journal;
using Hhs.Login;
using Hhs.Protocols;

namespace Hhs.Hosting;

/// <summary>Gives the device of one socket a new mark after it has sent or received entries.</summary>
/// <remarks>
/// The mark precedes the next sync frame, so a device that knows that its write is saved can prove it.
/// The receivers of one pushed change share a mark. Beyond the rate limits, the mark follows a little later.
/// </remarks>
internal sealed class SocketMarks(DeviceLink link, SocketRecovery recovery, DeviceCatchUp catchUp, AddressCheck address, MarkIssuer issuer)
{
    private readonly TokenBucket _rateLimit = TokenBucket.Allowing(Burst, Interval);
    private StoreMark? _sent;
    private long _needed;   // The number of the first mark that covers the device's latest entries. A retry keeps it.
    private bool _awaitsDownload, _isWaiting, _isSigningOut;
    private bool _needsNewMark;      // The device has sent or requested entries, so only a mark that is stored from now on covers them.
    private bool _needsSharedMark;   // The device has got a push, and _needed is the number of the mark that all its receivers share.
    private bool _hasWritten;

    private bool IsMarkDue => _needsNewMark || _needsSharedMark || recovery.IsReturning;

    private bool MayGetMark => !link.IsClosed && !_isSigningOut && link.Key is not null;

    /// <summary>Notes a request. A small log reaches a device without a copy outside the messages that <see cref="OnSyncMessage"/> gets.</summary>
    public void OnRequested(LoginMessage.Open request)
    {
        if (request.Copy is null) _awaitsDownload = true;
    }

    /// <summary>Notes a sync message from the device.</summary>
    public void OnReceived(ReadOnlyMemory<byte> message)
    {
        _hasWritten |= EntriesMessage.HasEntries(message);
        OnSyncMessage(message);
    }

    /// <summary>Notes a sync message to the device.</summary>
    public void OnSending(ReadOnlyMemory<byte> message)
    {
        if (_awaitsDownload || !EntriesMessage.IsAnnouncement(message.Span)) OnSyncMessage(message);
        else if (EntriesMessage.HasEntries(message)) (_needed, _needsSharedMark) = (Math.Max(_needed, issuer.NumberCovering(message)), true);
        // A message with only heads may confirm the device's write, and then needs a new mark.
        // The mark that was issued when the write arrived can be older than the write's commit.
        else _needsNewMark |= _hasWritten;
    }

    /// <summary>Lets the next marks say that the device has left, so that a restored server does not wait for it.</summary>
    public void OnSigningOut()
    {
        _isSigningOut = true;
        if (link.Key is { } device) issuer.OnActive(device, hasLeft: true);
    }

    /// <summary>Returns the mark that must precede the next sync frame, or null if none is due.</summary>
    public Task<LoginMessage.StoreMark?> TakeIfDueAsync() => IsMarkDue && !_isWaiting ? TakeOrPostponeAsync() : NoMark;

    private void OnSyncMessage(ReadOnlyMemory<byte> message)
    {
        if (_needsNewMark || recovery.IsReturning || !(_awaitsDownload || EntriesMessage.HasEntries(message))) return;
        (_needsNewMark, _awaitsDownload) = (true, false);
    }

    private async Task<LoginMessage.StoreMark?> TakeOrPostponeAsync()
    {
        var (mark, isSettled) = await TakeAsync().On(link.Loop);
        if (!isSettled) _ = RetryAsync();
        return mark;
    }

    // Tries again to send a mark that was not stored in time. Sync frames carry no mark meanwhile, so an older one never follows a newer one.
    private async Task RetryAsync()
    {
        _isWaiting = true;
        try
        {
            do await link.Host.DelayAsync(Interval).On(link.Loop);
            while (!await TrySendAsync().On(link.Loop));
        }
        finally
        {
            _isWaiting = false;
        }
    }

    // Returns false if the device still needs a mark afterwards.
    private async Task<bool> TrySendAsync()
    {
        var (mark, isSettled) = await TakeAsync().On(link.Loop);
        if (mark is not null) await link.SendAsync(mark).On(link.Loop);
        return isSettled && (recovery.IsReturning || !MayGetMark || !IsMarkDue);
    }

    // IsSettled is false if the device needs a later mark than the result, so that the caller must try again.
    private async Task<(LoginMessage.StoreMark? Mark, bool IsSettled)> TakeAsync()
    {
        // A device whose mark the store lacks gets no new one yet. The old mark is its proof of the restore, until the store has all its saved writes.
        if (recovery.IsReturning) await link.Loop.RunAsync(CheckCatchUpAsync).On(link.Loop);
        if (recovery.IsReturning || !MayGetMark) return (null, true);
        NoteActivity(link.Key!.Value);
        long needed = _needed;
        if (!issuer.HasReached(needed))
        {
            if (_rateLimit.IsOverdrawn(link.Host.Elapsed)) return (null, false);
            _rateLimit.Spend(Interval, link.Host.Elapsed);
        }
        bool isSettled = await issuer.TryReachAsync(needed).On(link.Loop);
        if (link.IsClosed || issuer.Newest is not { } mark || mark == _sent) return (null, isSettled);
        return (issuer.Encrypt(_sent = mark, address.Visit), isSettled);
    }

    private void NoteActivity(KeyId device)
    {
        if (!_needsNewMark && !_needsSharedMark) return;
        long next = issuer.OnActive(device);
        if (_needsNewMark) _needed = next;
        (_needsNewMark, _needsSharedMark) = (false, false);
    }

    private Task CheckCatchUpAsync()
    {
        try
        {
            if (!recovery.IsReturning || !catchUp.HasSynced()) return Task.CompletedTask;
            recovery.Apply(SocketEvent.Synced);
            _needsNewMark = true;
        }
        catch (Exception failure) when (failure is JournalException or ObjectDisposedException)
        {
            // The next frame asks again.
        }
        return Task.CompletedTask;
    }

    private const int Burst = 16;
    private static readonly Task<LoginMessage.StoreMark?> NoMark = Task.FromResult<LoginMessage.StoreMark?>(null);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
}
