using Hhs.Actors;
using Hhs.Actors.Settings;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>The options of <c>hhs join</c> and <c>hhs sync</c> that choose the peers and the timeout.</summary>
internal sealed class PeerOptions
{
    private readonly Option<string[]> _peer = Options.Repeated("--peer", "KEYID@ws://HOST:PORT",
        "A peer that may have it; repeat for more. Default: the peers that it came from");
    private readonly Option<string[]> _tracker = Trackers.Option();
    private readonly Option<int?> _timeout = Options.Number("--timeout", "S",
        "Seconds to find an object and to sync it. The time starts once a peer is connected or all have failed, "
        + "and again while the download of a join advances. Default: hhs.objects.fetch-timeout",
        "30", 1, JoinCommand.TimeoutSecondsMax);
    private readonly Option<bool> _noLan = new("--no-lan") { Description = "Do not look for the inviting device on this network (local discovery)" };
    private readonly TlsOptions _tls;

    public PeerOptions(Command command)
    {
        foreach (var option in (Option[])[_peer, _tracker, _timeout, _noLan]) command.Options.Add(option);
        _tls = new(command, listens: false);
    }

    /// <summary>Returns the settings for the command's node, and the keys of the peers to search for on the local network.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="settings">The settings from the configuration.</param>
    /// <param name="invitation">The invitation that the user gave, or null.</param>
    /// <param name="readStored">Returns the stored peers from which the object came. They are used if no invitation, peer or tracker is given.</param>
    public (HhsSettings Settings, KeyId[] Inviters) Read(ParseResult parsed, HhsSettings settings,
        ObjectInvitation? invitation, Func<ObjectInvitation?> readStored)
    {
        settings = _tls.ApplyTo(settings, parsed) with
        {
            Listen = [],
            Peers = [.. settings.Peers, .. Peers.Parse(parsed.GetValue(_peer)!)],
            Trackers = [.. settings.Trackers, .. Trackers.Parse(parsed.GetValue(_tracker)!)],
        };
        var source = invitation ?? (settings.Peers.Count + settings.Trackers.Count > 0 ? null : readStored());
        if (source is not null)
        {
            settings = settings with
            {
                Peers = [.. settings.Peers, .. ObjectInvitations.PeersOf(source).Except(settings.Peers)],
                Trackers = [.. settings.Trackers, .. Invitations.TrackersOf(source).Except(settings.Trackers)],
            };
        }
        if (parsed.GetValue(_noLan) || LanSwitch.IsOff) settings = settings with { Lan = false, IsLanForbidden = true };
        if (parsed.GetValue(_timeout) is { } seconds)
            settings = settings with { Objects = settings.Objects with { FetchTimeout = TimeSpan.FromSeconds(seconds) } };
        return (settings, settings.IsLanForbidden ? [] : [.. (source?.Peers ?? []).Select(peer => new KeyId(peer.KeyId))]);
    }
}
