using Hhs.Actors.Journal;
using Hhs.Model.Identity;
using Hhs.Protocols.Bounds;
using Hhs.Protocols.Login;
using Hhs.Protocols.Wire;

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
    private bool _hasNews;      // The device has sent or requested entries, so it needs a mark that is stored from now on.
    private bool _hasGotPush;   // The device has got a change whose mark has the number _needed at most.

    private bool HasNews => _hasNews || _hasGotPush || recovery.IsReturning;

    private bool MayGetMark => !link.IsClosed && !_isSigningOut && link.Key is not null;

    /// <summary>Notes a request. A small log reaches a device without a copy outside the messages that <see cref="OnSyncMessage"/> gets.</summary>
    public void OnRequested(LoginMessage.Open request)
    {
        if (request.Copy is null) _awaitsDownload = true;
    }

    /// <summary>Notes a sync message in either direction.</summary>
    public void OnSyncMessage(ReadOnlyMemory<byte> message)
    {
        if (_hasNews || recovery.IsReturning || !(_awaitsDownload || EntriesMessage.HasEntries(message))) return;
        (_hasNews, _awaitsDownload) = (true, false);
    }

    /// <summary>Notes a sync message to the device.</summary>
    public void OnSending(ReadOnlyMemory<byte> message)
    {
        bool isPush = !_awaitsDownload && EntriesMessage.IsAnnouncement(message.Span) && EntriesMessage.HasEntries(message);
        if (isPush) (_needed, _hasGotPush) = (Math.Max(_needed, issuer.NumberCovering(message)), true);
        else OnSyncMessage(message);
    }

    /// <summary>Lets the next marks say that the device has left, so that a restored server does not wait for it.</summary>
    public void OnSigningOut()
    {
        _isSigningOut = true;
        if (link.Key is { } device) issuer.OnActive(device, hasLeft: true);
    }

    /// <summary>Returns the mark that must precede the next sync frame, or null if none is due.</summary>
    public Task<LoginMessage.StoreMark?> TakeIfDueAsync() => HasNews && !_isWaiting ? TakeOrPostponeAsync() : NoMark;

    private async Task<LoginMessage.StoreMark?> TakeOrPostponeAsync()
    {
        var (mark, isCovered) = await TakeAsync().On(link.Loop);
        if (!isCovered) _ = RetryAsync();
        return mark;
    }

    // Frames carry no mark meanwhile, so an older mark never follows a newer one.
    private async Task RetryAsync()
    {
        _isWaiting = true;
        for (bool isDone = false; !isDone;)
        {
            await link.Host.DelayAsync(Interval).On(link.Loop);
            var (mark, isCovered) = await TakeAsync().On(link.Loop);
            if (mark is not null) await link.SendAsync(mark).On(link.Loop);
            isDone = isCovered && (recovery.IsReturning || !MayGetMark || !HasNews);
        }
        _isWaiting = false;
    }

    // IsCovered is false if the device needs a later mark than the result.
    private async Task<(LoginMessage.StoreMark? Mark, bool IsCovered)> TakeAsync()
    {
        // A lost mark proves that the device may have lost writes, so the device keeps it until the store has them all.
        if (recovery.IsReturning) await link.Loop.RunAsync(CheckCatchUpAsync).On(link.Loop);
        if (recovery.IsReturning || !MayGetMark) return (null, true);
        NoteActivity(link.Key!.Value);
        // A device of an earlier release takes no mark, but the marks of the others name it.
        if (link.Version < LoginMessage.RecoveryVersion) return (null, true);
        long needed = _needed;
        if (!issuer.HasReached(needed))
        {
            if (_rateLimit.IsOverdrawn(link.Host.Elapsed)) return (null, false);
            _rateLimit.Spend(Interval, link.Host.Elapsed);
        }
        bool isCovered = await issuer.TryReachAsync(needed).On(link.Loop);
        if (link.IsClosed || issuer.Newest is not { } mark || mark == _sent) return (null, isCovered);
        return (issuer.Encrypt(_sent = mark, address.Visit), isCovered);
    }

    private void NoteActivity(KeyId device)
    {
        if (!_hasNews && !_hasGotPush) return;
        long next = issuer.OnActive(device);
        if (_hasNews) _needed = next;
        (_hasNews, _hasGotPush) = (false, false);
    }

    private Task CheckCatchUpAsync()
    {
        try
        {
            if (!recovery.IsReturning || !catchUp.HasSynced()) return Task.CompletedTask;
            recovery.Apply(SocketEvent.Synced);
            _hasNews = true;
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
