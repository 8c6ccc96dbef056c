using Hhs.Actors.Node;
using Hhs.Protocols.Relay;

namespace Hhs.Actors;

/// <summary>Reports to a health check that a relay's quotas keep it from storing data. The message names no key or object.</summary>
internal static class RelayHealth
{
    /// <summary>Returns the message, or null if the node is no relay or has room. Also returns null if the relay does not respond.</summary>
    public static async Task<string?> DescribeAsync(HhsNode node, CancellationToken cancel)
    {
        var settings = node.Runtime.Settings.Relay;
        if (!settings.Enabled) return null;
        try
        {
            var hosted = await node.Peers.HostedAsync(cancel).WaitAsync(ReplyTimeout, cancel).ConfigureAwait(false);
            if (hosted.Count >= settings.Quotas.ObjectsMax) return RelayLimit.Objects.Reason();
            if (hosted.Sum(one => one.Bytes) >= settings.Quotas.BytesMax) return RelayLimit.Bytes.Reason();
            int stopped = hosted.Count(one => one.Stopped is not null);
            return stopped == 0 ? null : $"the relay does not sync {stopped} of its objects, because they exceed a quota: see 'hhs relay list'";
        }
        catch (Exception failure) when (failure is HhsException or TimeoutException or ObjectDisposedException)
        {
            return null;   // A probe must return quickly, and the node's readiness reports a stopped node or an unusable cluster.
        }
    }

    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(1);
}
