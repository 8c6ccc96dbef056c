using System.Diagnostics;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Hhs.Protocols.Relay;

namespace Hhs.Node.Commands.Nodes;

/// <summary>The timeout for getting an object from peers, and the error to report when it passes.</summary>
/// <remarks>
/// The time starts when a peer is connected, all named peers have failed, or dialling has timed out.
/// So a slow machine or network does not make a peer that is still being dialled count as unreachable or as lacking the object.
/// </remarks>
internal sealed class SearchTime(HhsNode node, HhsSettings settings, PeerTrouble trouble)
{
    private readonly Stopwatch _dialling = Stopwatch.StartNew();
    private readonly Stopwatch _searching = new();

    /// <summary>Gets whether any peer has been connected so far.</summary>
    public bool WasConnected { get; private set; }

    public async Task<bool> IsOverAsync()
    {
        WasConnected |= (await node.PeersAsync()).Count > 0;
        if (WasConnected || trouble.IsHeardOf(settings.Peers, settings.Trackers) || _dialling.Elapsed > LongestDial(settings)) _searching.Start();
        return _searching.Elapsed >= settings.Objects.FetchTimeout;
    }

    public void ThrowIfHopeless()
    {
        if (trouble.Store is { } store) throw new CommandException(ExitCode.Store, store);
        if (trouble.Hopeless(settings.Peers) is { } why) throw new CommandException(ExitCode.Network, why);
    }

    public CommandException NobodyGave(ContentHash id)
    {
        if (trouble.NoRoomFor(id) is { } full)
            return CommandException.NotFound($"no connected peer has object {id}, and the relay has no room for it: {full.Refused.Limit.Reason()}");
        if (WasConnected || trouble.Declined)
            return CommandException.NotFound($"no connected peer has object {id}: check the id, or ask its sender to run 'hhs serve'");
        string reason = trouble.Any is { } why ? $": {why}" : "";
        return new(ExitCode.Network, $"no peer could be reached within {settings.Objects.FetchTimeout.TotalSeconds:0} s{reason}");
    }

    /// <summary>Returns the longest possible wait: the timeouts for dialling, the handshake and the download together.</summary>
    public static TimeSpan Longest(HhsSettings settings) => LongestDial(settings) + settings.Objects.FetchTimeout;

    private static TimeSpan LongestDial(HhsSettings settings) => settings.Transport.DialTimeout + settings.Mesh.HandshakeTimeout;
}
