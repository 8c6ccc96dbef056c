using System.Diagnostics;
using Hhs.Actors.LocalDiscovery;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Node.Commands.Nodes;

/// <summary>Searches the local network for the devices that sent the invitation to an object.</summary>
/// <remarks>If addresses are known, the search only begins when they have all failed, or no inviter is connected after a second.</remarks>
internal sealed class LocalDiscoverySearch(HhsNode node, HhsSettings settings, PeerTrouble trouble, bool json) : IDisposable
{
    private readonly CancellationTokenSource _over = new();

    public void Begin(ContentHash id, IReadOnlyList<KeyId> inviters)
    {
        if (inviters.Count > 0) _ = SearchAsync(id, inviters, _over.Token);
    }

    public void Dispose()
    {
        _over.Cancel();
        _over.Dispose();
    }

    private async Task SearchAsync(ContentHash id, IReadOnlyList<KeyId> inviters, CancellationToken over)
    {
        if (settings.Peers.Count + settings.Trackers.Count > 0 && !settings.Lan)
        {
            var waited = Stopwatch.StartNew();
            while (waited.Elapsed < AddressesAnswerWithin && !trouble.IsHeardOf(settings.Peers, settings.Trackers)) await Task.Delay(Often, over);
            if ((await node.PeersAsync(over)).Any(peer => inviters.Contains(peer.KeyId))) return;
        }
        node.SeekNear(id, inviters, isToBegin: true);
        trouble.Near = NobodyHeard;
        await Task.Delay(AllAnswerWithin, over);
        bool isHeard = (await node.NearAsync(over)).Nodes.Any(near => near.Key is { } key && inviters.Contains(key));
        if (isHeard) trouble.Near = null;
        else if ((await node.PeersAsync(over)).Count == 0)
            Failure.Warn(Console.Error, json, $"{NobodyHeard}. The search goes on for up to {settings.Objects.FetchTimeout.TotalSeconds:0} s");
    }

    private static readonly string NobodyHeard = "the device that invited you was not found on this network. Start 'hhs serve' there, and open "
        + $"port {LanSocket.Port} (UDP and TCP) in its firewall. If that device has a new identity, ask for a new invitation";

    private static readonly TimeSpan AddressesAnswerWithin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan AllAnswerWithin = TimeSpan.FromSeconds(6);   // By this time, the search request has been sent three times.
}
