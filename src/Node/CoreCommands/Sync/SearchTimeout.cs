using System.Diagnostics;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Hhs.Protocols.Relay;

namespace Hhs.Node.Commands.Nodes;

/// <summary>The timeout for getting an object from peers, and the error to report when it expires.</summary>
/// <remarks>
/// Connecting does not count towards the timeout.
/// The clock starts when the first peer is connected, all peers have failed, or connecting has timed out.
/// Otherwise, on a slow network, a peer that is still connecting would be reported as unreachable or as lacking the object.
/// </remarks>
internal sealed class SearchTimeout(HhsNode node, HhsSettings settings, PeerErrors errors)
{
    private readonly Stopwatch _dialling = Stopwatch.StartNew();
    private readonly Stopwatch _searching = new();

    /// <summary>Gets whether any peer has been connected so far.</summary>
    public bool WasConnected { get; private set; }

    public async Task<bool> HasExpiredAsync()
    {
        WasConnected |= (await node.PeersAsync()).Count > 0;
        if (WasConnected || errors.WereAllTried(settings.Peers, settings.Trackers) || _dialling.Elapsed > MaxDialDuration(settings)) _searching.Start();
        return _searching.Elapsed >= settings.Objects.FetchTimeout;
    }

    public void ThrowOnPermanentError()
    {
        if (errors.StoreError is { } store) throw new CommandException(ExitCode.Store, store);
        if (errors.PermanentError(settings.Peers) is { } error) throw new CommandException(ExitCode.Network, error);
    }

    public CommandException NotReceivedError(ContentHash id)
    {
        if (errors.QuotaRefusalOf(id) is { } full)
            return CommandException.NotFound($"no connected peer has object {id}, and the relay has no room for it: {full.Refused.Limit.Reason()}");
        if (WasConnected || errors.Declined)
            return CommandException.NotFound($"no connected peer has object {id}: check the id, or ask its sender to run 'hhs serve'");
        string reason = errors.AnyError is { } error ? $": {error}" : "";
        return new(ExitCode.Network, $"no peer could be reached within {settings.Objects.FetchTimeout.TotalSeconds:0} s{reason}");
    }

    /// <summary>Returns the longest possible wait: the timeouts for dialling, the handshake and the download together.</summary>
    public static TimeSpan MaxDuration(HhsSettings settings) => MaxDialDuration(settings) + settings.Objects.FetchTimeout;

    private static TimeSpan MaxDialDuration(HhsSettings settings) => settings.Transport.DialTimeout + settings.Mesh.HandshakeTimeout;
}
