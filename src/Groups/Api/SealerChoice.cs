using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>The sealer of a new group.</summary>
/// <param name="Key">The key id of its node.</param>
/// <param name="Address">The address that the app has passed, or null.</param>
internal sealed record SealerChoice(KeyId Key, PeerAddress? Address)
{
    /// <summary>Reads a peer's address or key id.</summary>
    public static SealerChoice Parse(string text)
    {
        if (KeyId.TryParse(text.Trim(), out var key)) return new(key, null);
        return PeerAddress.TryParse(text.Trim(), out var address, out string why)
            ? new(new(address.KeyId), address)
            : throw HhsException.Invalid($"the sealer must be a peer's address or key id: {why}");
    }

    /// <summary>Returns the first configured peer that is connected and is a relay, or this device if none of them is a relay.</summary>
    /// <exception cref="HhsException">A peer that may be a relay cannot be reached.</exception>
    public static async Task<SealerChoice> FindAsync(Device device, IReadOnlyList<KeyId> configured, CancellationToken cancel)
    {
        var (host, time) = (device.Host, device.Host.Time);
        KeyId[] candidates = [.. configured.Where(key => key != host.Identity.KeyId)];
        if (candidates.Length == 0) return new(host.Identity.KeyId, null);
        for (long started = time.GetTimestamp(); ; await Task.Delay(PollInterval, time, cancel).ConfigureAwait(false))
        {
            var connected = (await device.Peers.PeersAsync(null, cancel).ConfigureAwait(false)).ToLookup(peer => peer.Key);
            if (candidates.SelectMany(key => connected[key]).FirstOrDefault(peer => peer.IsRelay) is { } relay) return new(relay.Key, null);
            KeyId[] absent = [.. candidates.Where(key => !connected.Contains(key))];
            if (absent.Length == 0) return new(host.Identity.KeyId, null);

            // Until a connection has failed, the first handshake may only be slow.
            var patience = host.ConnectionErrors.Any() ? host.PeerTimeout : 2 * host.PeerTimeout;
            if (time.GetElapsedTime(started) >= patience) throw Unreachable(absent[0], host);
        }
    }

    private static HhsException Unreachable(KeyId peer, IDeviceHost host) => new(new(RejectCode.TimedOut,
        $"no group is founded: the peer {peer} may be the relay that should seal it, but cannot be reached. "
        + $"Try again online, or name the sealer by its address or key id{InvitationJoin.DescribeTrouble(host)}"));

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);
}
