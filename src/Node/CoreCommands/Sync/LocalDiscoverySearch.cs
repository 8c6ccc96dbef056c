using System.Diagnostics;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Node;

/// <summary>Searches the local network for the devices that invited this device to an object.</summary>
/// <remarks>
/// Known addresses of peers and trackers are tried first, for at most one second. If that connects to an inviting device, the search is skipped.
/// </remarks>
internal sealed class LocalDiscoverySearch(HhsNode node, HhsSettings settings, PeerErrors errors, bool json) : IDisposable
{
    private readonly CancellationTokenSource _cancellation = new();

    public void Start(ContentHash id, IReadOnlyList<KeyId> inviters)
    {
        if (inviters.Count > 0) _ = SearchAsync(id, inviters, _cancellation.Token);
    }

    public void Dispose()
    {
        _cancellation.Cancel();
        _cancellation.Dispose();
    }

    private async Task SearchAsync(ContentHash id, IReadOnlyList<KeyId> inviters, CancellationToken cancel)
    {
        if (settings.Peers.Count + settings.Trackers.Count > 0 && !settings.Lan)
        {
            var waited = Stopwatch.StartNew();
            while (waited.Elapsed < StartDelay && !errors.WereAllTried(settings.Peers, settings.Trackers)) await Task.Delay(PollInterval, cancel);
            if ((await node.Peers.ListAsync(cancel)).Any(peer => inviters.Contains(peer.KeyId))) return;
        }
        node.Peers.SearchLan(id, inviters, startDiscovery: true);
        errors.LocalDiscoveryError = NotFoundMessage;
        await Task.Delay(ResponseTimeout, cancel);
        bool isFound = (await node.Peers.LanPeersAsync(cancel)).Nodes.Any(near => near.Key is { } key && inviters.Contains(key));
        if (isFound) errors.LocalDiscoveryError = null;
        else if ((await node.Peers.ListAsync(cancel)).Count == 0)
            Failure.Warn(Console.Error, json, $"{NotFoundMessage}. The search goes on for up to {settings.Objects.FetchTimeout.TotalSeconds:0} s");
    }

    private static readonly string NotFoundMessage = "the device that invited you was not found on this network. Start 'hhs serve' there, and open "
        + $"port {LanSocket.Port} (UDP and TCP) in its firewall. If that device has a new identity, ask for a new invitation";

    private static readonly TimeSpan StartDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(6);   // By this time, the search request has been sent three times.
}
