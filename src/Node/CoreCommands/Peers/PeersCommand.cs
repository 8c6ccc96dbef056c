using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Actors.Mesh;
using Hhs.Protocols;

namespace Hhs.Node;

/// <c>hhs peers</c>: lists the peers that are connected to the running node.
internal static class PeersCommand
{
    public static Command Make()
    {
        var near = new Option<bool>("--near") { Description = "Show the nodes found on this network (local discovery), and the ports to open in a firewall" };
        var command = new Command("peers", "Show the peers that are connected to the running node") { near };
        command.Subcommands.Add(ForgetCommand.Make());
        command.SetAction(async (parsed, _) =>
        {
            var context = new CommandContext(parsed);
            if (CommandIo.Current is null) throw await context.NoNodeErrorAsync();
            await using var node = await context.OpenOfflineAsync();
            if (parsed.GetValue(near))
            {
                ShowDiscovered(context.Report, await node.Peers.LanPeersAsync(), (await node.Peers.ListAsync()).Select(peer => peer.KeyId).ToHashSet());
                return ExitCode.Ok;
            }
            await ReadinessWarning.WriteAsync(context.Report, node);
            var peers = await node.Peers.ListAsync();
            foreach (var peer in peers)
                context.Report.Write(() => Json(peer), () => string.Join('\n', [Text(peer), .. RelayQuotaText.Lines(peer, node.Journal)]));
            foreach (var error in await node.Peers.BlindRelayErrorsAsync()) context.Report.Warn(Report.Visible($"{error}"));
            foreach (var key in await node.Peers.BlockedAsync())
                context.Report.Write(() => new JsonObject { ["keyId"] = key.ToString(), ["blocked"] = true }, () => $"{key}  blocked");
            if (peers.Count > 0 || context.Report.Json) return ExitCode.Ok;
            string hint = (await node.Peers.LanPeersAsync()).Port is null ? "" : ": 'hhs peers --near' shows the nodes found on this network";
            Failure.Warn(Console.Error, json: false, $"no peer is connected{hint}");
            return ExitCode.Ok;
        });
        return command;
    }

    private static void ShowDiscovered(Report report, LocalDiscoveryActor.NearbyNodes near, IReadOnlySet<KeyId> connected)
    {
        if (near.Port is not { } port) throw CommandException.NotFound("local discovery is off on this node: start it with 'hhs serve --lan'");
        report.Write(
            () => new JsonObject { ["own"] = JsonLine.Array(near.Own, own => $"{own}"), ["udpPort"] = LanSocket.Port, ["tcpPort"] = port },
            () => $"this node is at {string.Join(", ", near.Own)}: open UDP port {LanSocket.Port} and TCP port {port} in its firewall");
        foreach (var (at, key, ago) in near.Nodes.OrderBy(node => node.Key is null))
        {
            bool isConnected = key is { } known && connected.Contains(known);
            string state = isConnected ? ", connected" : ", not connected";
            report.Write(
                () => new JsonObject { ["keyId"] = key?.ToString(), ["remote"] = at, ["heardSecondsAgo"] = (int)ago.TotalSeconds, ["connected"] = isConnected },
                () => $"{key?.ToString() ?? "an unknown node"}  at {at}, seen {(int)ago.TotalSeconds} s ago"
                    + (key is null ? "" : state));
        }
        if (near.Nodes.Count == 0 && !report.Json) Console.Out.WriteLine(
            "no other node was found yet: a node announces itself when it starts, and then every half minute");
    }

    private static JsonObject Json(MeshProtocol.PeerInfo peer) => new()
    {
        ["keyId"] = peer.KeyId.ToString(), ["remote"] = peer.Remote, ["inbound"] = peer.Inbound,
        ["original"] = peer.Kind == PeerKind.Original, ["roundTripMs"] = peer.RoundTrip?.TotalMilliseconds, ["note"] = peer.Note,
        ["noRoomFor"] = JsonLine.Array(peer.NoRoomFor, refused => refused.Id.ToString()),
    };

    private static string Text(MeshProtocol.PeerInfo peer)
    {
        List<string> parts = [$"{peer.KeyId}", $"{(peer.Inbound ? "from" : "to")} {peer.Remote}"];
        if (peer.Kind == PeerKind.Original) parts.Add("original");
        if (peer.RoundTrip is { } time) parts.Add(string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0.0} ms"));
        if (peer.Note is { } note) parts.Add(note);
        return string.Join("  ", parts);
    }
}
