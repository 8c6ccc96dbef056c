using System.Net;
using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Replicas;
using Hhs.Sql;

namespace Hhs.Node;

/// <c>hhs serve</c>: syncs the objects of the store with peers that know their ids, until Ctrl-C.
internal static class ServeCommand
{
    public static Command Make(StoreCommands commands)
    {
        var listen = Options.Repeated("--listen", "ws://HOST:PORT", "Address to accept connections on, such as ws://127.0.0.1:4000; port 0 takes a free one");
        var peer = Options.Repeated("--peer", "KEYID@ws://HOST:PORT",
            "A peer to stay connected to; repeat for more. Default: for each private object, the peers that it was joined through or synced with");
        var via = Options.Repeated("--via", "KEYID@wss://HOST", "Relay by which peers reach this node behind a router (NAT); repeat for more");
        var lan = new Option<bool>("--lan")
        {
            Description = "Turn on local discovery: peers on this network find this node without an address. Default if you give no address",
        };
        var noLan = new Option<bool>("--no-lan") { Description = "Turn off local discovery" };
        var tracker = Trackers.Option();
        var announce = Options.Repeated("--announce", "ws://HOST:PORT",
            "Address that invitations, peer exchange and trackers give to others; repeat for more. Default: those of --listen");
        var health = HealthOption.Make();
        var command = new Command("serve", "Sync all your objects with peers, until Ctrl-C") { listen, peer, via, lan, noLan, tracker, announce, health };
        var tls = new TlsOptions(command, listens: true);
        var cluster = new ClusterOptions(command);
        command.SetAction((parsed, cancel) =>
        {
            var context = new CommandContext(parsed);
            var settings = context.Settings;
            if (parsed.GetValue(listen) is { Length: > 0 } addresses) settings = settings with { Listen = [.. addresses.Select(Peers.ParseListenAddress)] };
            settings = tls.ApplyTo(settings, parsed);
            cluster.ApplyTo(context, parsed);
            settings = settings with
            {
                Peers = [.. settings.Peers, .. Peers.Parse(parsed.GetValue(peer)!)],
                Trackers = [.. settings.Trackers, .. Trackers.Parse(parsed.GetValue(tracker)!)],
                Via = [.. settings.Via, .. Peers.Parse(parsed.GetValue(via)!)],
                Announce = [.. settings.Announce, .. parsed.GetValue(announce)!.Select(Peers.ParseListenAddress)],
            };
            bool hasAddress = settings.Listen.Count + settings.Peers.Count + settings.Trackers.Count + settings.Via.Count > 0;
            bool mayUseLan = !parsed.GetValue(noLan) && !LanSwitch.IsOff && !context.IsInCluster;
            settings = settings with { Lan = mayUseLan && (settings.Lan || parsed.GetValue(lan) || !hasAddress), IsLanForbidden = !mayUseLan };
            if (!hasAddress && !settings.Lan && !RemembersPeers(context))
            {
                throw CommandException.BadInput(
                    "this node has no way to reach peers: give --listen ws://127.0.0.1:4000, a --peer, a --tracker, or --via a relay");
            }
            if (settings.Via.FirstOrDefault(relay => relay.Endpoint.Scheme == "tcp") is { } tcp)
                throw CommandException.BadInput($"a relay does not work over '{tcp}': give its ws:// or wss:// address");
            return RunAsync(context, settings, commands, parsed.GetValue(health), cancel);
        });
        return command;
    }

    /// <summary>Runs a node until the command is cancelled. Fails if the node stops by itself or is removed from its cluster.</summary>
    public static async Task<int> RunAsync(CommandContext context, HhsSettings settings, StoreCommands commands,
        IPEndPoint? healthAddress, CancellationToken cancel)
    {
        CommandIo.Install();
        // Start collecting metrics before the node starts, so that the first events are counted too.
        using var metrics = healthAddress is null ? null : new PrometheusMetrics();
        using var exporter = TelemetryExporter.Start();
        await using var node = await StartAsync(context, settings);
        // In a cluster, a call to an object can get lost and never complete. So the node's shutdown must not wait for such calls.
        // Running commands still get time to finish while the control socket closes.
        if (context.IsInCluster) node.Runtime.Client.AreCallsAbandoned = true;
        node.PrivateIndex.FetchAll();
        await using var tables = context.IsInCluster ? null : RegisteredDatabases.Start(node, context.Report.Warn);
        await using var control = ControlServer.Start(node, settings, commands, context.Report.Warn);
        await using var health = healthAddress is null ? null : await HealthEndpoint.StartAsync(healthAddress, node, metrics!);
        if (context.IsInCluster && Bootstrap.IsNeeded(node.System.Settings.Config)) await Bootstrap.StartAsync(node.System, health?.Address);
        PeerErrors.Watch(node, context.Report.Json);
        bool isDevice = !context.IsInCluster && !settings.Relay.Enabled;
        bool hasGivenPeers = settings.Peers.Count + settings.Trackers.Count > 0;
        if (isDevice && !hasGivenPeers) RememberedPeers.Start(node);
        if (RecoveryPhraseNotes.Warning(node.Journal) is { } phrase) context.Report.Warn(phrase);
        int? lanPort = settings.Lan ? (await node.Peers.LanPeersAsync(CancellationToken.None)).Port : null;
        context.Report.TryWrite(() => new JsonObject
        {
            ["event"] = "listening", ["keyId"] = node.KeyId.ToString(), ["addresses"] = JsonLine.Array(Addresses(node), a => a),
            ["lan"] = settings.Lan, ["lanPort"] = lanPort, ["health"] = health?.Address,
        }, () => string.Join('\n', StartupLines(node, settings, health?.Address, lanPort)));
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var watching = WatchAsync(context.Report, node, cancellation.Token, context.IsInCluster);
        if (await Task.WhenAny(watching, Membership.RemovedAsync(node)) != watching) await cancellation.CancelAsync();
        await watching;
        if (!cancel.IsCancellationRequested) await FailAfterRemovalAsync(context, node);
        if (context.IsInCluster)
            context.Report.TryWrite(() => new JsonObject { ["event"] = "leaving" }, () => "leaving    the cluster, handing over its objects");
        return ExitCode.Ok;
    }

    private static bool RemembersPeers(CommandContext context) => !context.IsInCluster && context.HasStore && context.Read(RememberedPeers.Read).Count > 0;

    private static async Task<HhsNode> StartAsync(CommandContext context, HhsSettings settings)
    {
        try
        {
            return await context.ServeAsync(settings);
        }
        catch (JournalException locked) when (locked.Fault == JournalFault.Locked)
        {
            throw new CommandException(ExitCode.Store, $"a node runs on the store in {context.DataDirectory} already, "
                + $"or another process has it open{context.StoreHolder}. "
                + "'hhs peers' shows its peers. Stop it first, or give this node its own folder: --data DIR");
        }
    }

    // Fails the command after the node was removed from its cluster or has stopped by itself.
    // If the shutdown hangs, for example on an unreachable database, the process exits by force so that it can be restarted.
    // That is safe, because other nodes have taken over its objects.
    private static async Task FailAfterRemovalAsync(CommandContext context, HhsNode node)
    {
        var error = Membership.IncompatibilityReason(node) is { } reason ? CommandException.BadInput(reason) : DownedError();
        if (await Task.WhenAny(node.System.WhenTerminated, Task.Delay(ShutdownTimeout)) == node.System.WhenTerminated) throw error;
        Failure.Write(Console.Error, context.Report.Json, error.Code, error.Message);
        Environment.Exit(error.Code);
    }

    private static CommandException DownedError() => new(ExitCode.Network,
        "this node was removed from the cluster (downed), or could not reach the other nodes: start it again. "
        + "Acknowledged writes are stored. Writes in progress may or may not be");

    private static IEnumerable<string> StartupLines(HhsNode node, HhsSettings settings, string? health, int? lanPort)
    {
        foreach (string address in Addresses(node)) yield return $"listening  {address}";
        if (health is not null) yield return $"health     {health}";
        if (lanPort is { } port)
        {
            yield return "discovery  on this network: peers find this node without an address";
            yield return $"open       to all networks of this machine: it listens on port {port}, and announces itself there";
            yield return "           to turn that off, use --no-lan or HHS_LAN=off, and give an address with --listen";
        }
        if (settings.Relay.Blind) yield return "relaying   to nodes that run 'hhs serve --via' with this address";
        if (!settings.Relay.Enabled) yield break;
        yield return $"storing    objects for {RelayCommand.Describe(settings.Relay)}";
        yield return $"limit      {settings.Sync.PeersMax} devices sync one object at a time, and further ones take turns (hhs.sync.peers-max)";
    }

    private static IEnumerable<string> Addresses(HhsNode node) =>
        node.Runtime.Addresses.Dialable.Select(address => address.ToString().TrimEnd('/')).Concat(node.Peers.Doors.Select(door => $"{door}"));

    /// <summary>Shows the node's status line until the command is cancelled or the node stops.</summary>
    public static Task WatchAsync(Report report, HhsNode node, CancellationToken cancel) => WatchAsync(report, node, cancel, isInCluster: false);

    private static async Task WatchAsync(Report report, HhsNode node, CancellationToken cancel, bool isInCluster)
    {
        var line = new StatusLine(report);
        using var changes = new ChangeSignal();
        try
        {
            while (true)
            {
                bool isShown = await TryShowAsync(line, node, isInCluster, cancel);
                // In a cluster the status is polled, because changes on other nodes raise no signal in this process.
                if (isShown && !isInCluster) await Task.WhenAny(changes.WaitAsync(cancel), node.System.WhenTerminated);
                await Task.Delay(isInCluster ? ClusterRefreshInterval : RefreshInterval, cancel);
            }
        }
        // The command was cancelled, or the node has stopped by itself.
        catch (Exception end) when (end is OperationCanceledException or ObjectDisposedException)
        {
            line.End();
        }
    }

    // Updates the status line. Returns false instead of throwing if the store cannot be read, because a temporary outage must not stop the
    // node. The outage is logged elsewhere, and the caller retries.
    private static async Task<bool> TryShowAsync(StatusLine line, HhsNode node, bool isInCluster, CancellationToken cancel)
    {
        try
        {
            var hidden = await Task.Run(() => UnlistedObjects.In(node.Journal), cancel).WaitAsync(cancel);
            var objects = (await node.Objects.ListAsync(cancel)).Where(o => !hidden.Contains(o.Id)).ToList();
            int parts = isInCluster ? 0 : (await node.Parts.ListAsync(cancel)).ExceptBy(objects.Select(o => o.Id), part => part.Id).Count();
            line.Update(objects.Count, parts, objects.Sum(o => o.Entries), (await node.Peers.ListAsync(cancel)).Count);
            return true;
        }
        catch (Exception error) when (error is JournalException { IsTransient: true } or HhsException)
        {
            return false;
        }
    }

    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ClusterRefreshInterval = TimeSpan.FromSeconds(5);   // Poll rarely in a cluster, because all nodes query the same database.
}
