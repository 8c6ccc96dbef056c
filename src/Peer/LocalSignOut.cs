using Hhs.Actors.Node;
using Hhs.Actors.Private;
using Hhs.Peer.Login;

namespace Hhs.Peer;

/// <summary>The sign-out of a user who has no server. Afterwards the peer takes no writes, and its host deletes the store.</summary>
/// <remarks>Such a user returns only by the recovery phrase, which finds the objects through their list at a peer. So both must be safe, too.</remarks>
internal sealed class LocalSignOut(LoopPeer peer)
{
    /// <exception cref="HhsException">Something would be lost, and <paramref name="lose"/> is false.</exception>
    public async Task RunAsync(bool lose)
    {
        if (!lose)
        {
            await WaitForDialsAsync().ConfigureAwait(false);
            await RequireRecoverableAsync().ConfigureAwait(false);
        }
        var login = await peer.Loop.GetAsync(() => peer.Login).ConfigureAwait(false);
        await login.BeginSignOutAsync(lose).ConfigureAwait(false);
    }

    // Right after a start, no peer has had the chance to confirm its copies.
    private async Task WaitForDialsAsync()
    {
        var deadline = peer.Loop.Now + DialTimeout;
        while (await peer.Loop.GetAsync(IsDialling).ConfigureAwait(false) && peer.Loop.Now < deadline)
            await Task.Delay(PollInterval, peer.Time).ConfigureAwait(false);

        bool IsDialling() => peer.Peers.Any(state => state is { IsConnected: false, Trouble: null });
    }

    private async Task RequireRecoverableAsync()
    {
        var home = peer.PrivateIndex.Home;
        await peer.CommitAsync().ConfigureAwait(false);
        if (!await new UnusedObjects(peer, home).IsAnyInUseAsync(await home.ReadAsync().ConfigureAwait(false)).ConfigureAwait(false)) return;
        if (new DeviceUser(peer.Journal, peer.Identity).Secret is not null)
            throw DataLossCheck.Refusal("your recovery phrase may be on this device only: write it down and have the app forget it first");
        await peer.PrivateIndex.UpdateAsync().ConfigureAwait(false);
        await peer.CommitAsync().ConfigureAwait(false);
        if (home.Id is { } id && await peer.Device.LossByDropAsync(id, default).ConfigureAwait(false) is not null)
            throw DataLossCheck.Refusal("your private objects may be on this device only: sync with a peer first");
    }

    private static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(10), PollInterval = TimeSpan.FromMilliseconds(100);
}
