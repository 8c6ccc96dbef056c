using Hhs.Login;
using Hhs.Loop;

namespace Hhs.Peer;

/// <summary>Keeps a Blazor app's login current: it notices a new login, and renews a sliding cookie. It runs on the event loop.</summary>
/// <remarks>A user can log in again in another tab, which tells this one nothing. Source: docs/protocol/login.md#connecting.</remarks>
internal sealed class BrowserLoginKeeper(AppServerClient client, BrowserChannel channel, LoopPeer peer)
{
    // By the wall clock, which goes on while the device sleeps.
    private DateTimeOffset _askedAt = peer.Loop.Time.GetUtcNow();
    private long _writeCount;
    private Task _request = Task.CompletedTask;

    public void Start() => peer.Loop.Schedule(PollInterval, Poll);

    /// <summary>Returns the pause between two requests that renew a cookie with the given remaining life.</summary>
    /// <remarks>ASP.NET Core renews a cookie only in the second half of its life, so several requests must fall there.</remarks>
    public static TimeSpan RenewalInterval(TimeSpan? expiresIn) =>
        expiresIn is { } life ? TimeSpan.FromSeconds(Math.Clamp(life.TotalSeconds / 8, PollInterval.TotalSeconds, RenewalMax.TotalSeconds)) : RenewalMax;

    private void Poll()
    {
        Start();
        if (!_request.IsCompleted) return;
        if (NeedsLogin) _request = client.CheckLoginAsync(peer, CancellationToken.None);
        else if (IsRenewalDue()) _request = client.RenewAsync();
    }

    // After any other failure, the peer dials again by itself.
    private bool NeedsLogin => !peer.Login.IsDialling || peer.Login.States.ConnectionStatus?.Status == SyncStatus.Expired;

    // Traffic on a WebSocket does not renew a cookie. Only writes count as activity, so that an idle page is logged out as usual.
    private bool IsRenewalDue()
    {
        var now = peer.Loop.Time.GetUtcNow();
        if (!channel.UsesCookie || (now - _askedAt).Duration() < RenewalInterval(channel.Login?.ExpiresIn)) return false;
        long writeCount = peer.Login.Collections.Values.Sum(collection => collection.WriteCount);
        if (writeCount == _writeCount) return false;
        (_askedAt, _writeCount) = (now, writeCount);
        return true;
    }

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5), RenewalMax = TimeSpan.FromMinutes(5);
}
