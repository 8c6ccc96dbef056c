using System.Net;
using System.Text.Json.Nodes;
using Akka.Actor;
using Hhs.Actors;
using Hhs.Actors.Mesh;
using Hhs.Actors.Settings;
using Hhs.Actors.Tracker;
using Hhs.Actors.Transport;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Node;

/// <c>hhs tracker</c>: runs a server that gives the peers of an object each other's addresses, until Ctrl-C. It has no store and no objects.
internal static class TrackerCommand
{
    public static Command Make()
    {
        var listen = Options.Repeated("--listen", "ws://HOST:PORT",
            "Address to accept connections on, such as ws://127.0.0.1:4433, wss:// or tcp://; port 0 takes a free one; repeat for more");
        var relay = Options.Repeated("--relay", "KEYID@ws://HOST:PORT",
            "A relay to name in every answer, so that peers upload their objects to it; repeat for each node of a cluster");
        var announcements = new Option<int?>("--max-announcements") { Description = "Maximum number of announcements in total", HelpName = "N" };
        var peers = new Option<int?>("--max-peers") { Description = "Maximum number of peers for one topic", HelpName = "N" };
        var connections = new Option<int?>("--max-connections") { Description = "Maximum number of connections at once", HelpName = "N" };
        var health = HealthOption.Make();
        var command = new Command("tracker", "Run a tracker, at which the peers of an object find each other, until Ctrl-C")
        {
            listen, relay, announcements, peers, connections, health,
        };
        var tls = new TlsOptions(command, listens: true, dials: false);
        command.SetAction((parsed, cancel) =>
        {
            var context = new CommandContext(parsed);
            Uri[] addresses = parsed.GetValue(listen) is { Length: > 0 } given ? [.. given.Select(Peers.ParseListenAddress)] : [.. context.Settings.Listen];
            if (addresses.Length == 0) throw CommandException.BadInput("peers cannot reach this tracker: give --listen ws://127.0.0.1:4433");
            var settings = context.Settings.Tracker;
            settings = settings with
            {
                ConnectionsMax = ReadPositive(parsed, connections, settings.ConnectionsMax),
                Registry = settings.Registry with
                {
                    EntriesMax = ReadPositive(parsed, announcements, settings.Registry.EntriesMax),
                    PeersPerTopicMax = ReadPositive(parsed, peers, settings.Registry.PeersPerTopicMax),
                },
            };
            var relays = ParseRelays(parsed.GetValue(relay)!);
            return RunAsync(context, settings, tls.ApplyTo(context.Settings, parsed).Tls, addresses, relays, parsed.GetValue(health), cancel);
        });
        return command;
    }

    private static TrackerPeer[] ParseRelays(string[] texts)
    {
        if (texts.Length > TrackerLimits.AddressesMax) throw CommandException.BadInput($"give --relay at most {TrackerLimits.AddressesMax} times");
        var byKey = Peers.Parse(texts).GroupBy(relay => new KeyId(relay.KeyId), relay => relay.Endpoint.OriginalString.TrimEnd('/'));
        TrackerPeer[] relays = [.. byKey.Select(addresses => new TrackerPeer(addresses.Key, [.. addresses]))];
        if (relays.SelectMany(relay => relay.Addresses).FirstOrDefault(address => !DialAddress.IsValid(address)) is { } invalid)
            throw CommandException.BadInput($"--relay: peers cannot dial '{invalid}'");
        return relays;
    }

    private static int ReadPositive(ParseResult parsed, Option<int?> option, int fallback) => parsed.GetValue(option) switch
    {
        null => fallback,
        int value and > 0 => value,
        _ => throw CommandException.BadInput($"{option.Name} must be above zero"),
    };

    private static async Task<int> RunAsync(
        CommandContext context, TrackerServerSettings settings, TlsSettings tls, Uri[] listen, TrackerPeer[] relays, IPEndPoint? healthAddress,
        CancellationToken cancel)
    {
        using var metrics = healthAddress is null ? null : new PrometheusMetrics();
        using var exporter = TelemetryExporter.Start();
        TrackerMetrics.Zero();
        var identity = context.Identity;
        FileDescriptorLimit.Require(FileDescriptorLimit.MinForNodes);
        void Warn(string message) => Hhs.Node.Failure.Warn(Console.Error, context.Report.Json, message);
        var limits = FileDescriptorLimit.CapConnections(TrackerActor.LimitsOf(settings, context.Settings.Transport), Warn);
        var system = ActorSystem.Create("hhs-tracker", context.SystemConfig.WithFallback(NodeStarter.OwnSystemConfig).WithFallback(HhsSettings.Reference));
        try
        {
            ITransport[] transports =
                [new WebSocketTransport(limits) { Warn = Warn }, new WebSocketTransport(limits, tls) { Warn = Warn }, new TcpTransport(limits)];
            var tracker = system.ActorOf(TrackerActor.Props(new(
                HandshakeSettings.For(identity, context.Settings.RefuseOriginal), SystemRandom.Instance,
                transports.ToDictionary(t => t.Scheme), listen, context.DataDirectory, settings, TimeProvider.System) { Relays = relays }), "tracker");
            object answer = await tracker.Ask(TrackerProtocol.GetReady.Instance, cancel);
            if (answer is Status.Failure failure) throw failure.Cause;
            await using var health = healthAddress is null ? null : await HealthEndpoint.StartAsync(healthAddress, null, metrics!);
            PrintAddresses(context.Report, (TrackerProtocol.Ready)answer, tls, health?.Address);
            await WaitForCancellationAsync(cancel);
            await tracker.GracefulStop(StopTimeout);
            return ExitCode.Ok;
        }
        finally
        {
            await system.Terminate();
        }
    }

    private static void PrintAddresses(Report report, TrackerProtocol.Ready ready, TlsSettings tls, string? health)
    {
        var dialable = ready.Listening.SelectMany(listening => DialableAddresses.Of(listening, [], tls));
        string[] addresses = [.. dialable.Select(l => new PeerAddress(ready.KeyId.Hash, l).ToString().TrimEnd('/'))];
        report.TryWrite(
            () => new JsonObject
            {
                ["event"] = "tracking", ["keyId"] = ready.KeyId.ToString(), ["addresses"] = JsonLine.Array(addresses, a => a), ["health"] = health,
            },
            () => string.Join('\n', addresses.Select(a => $"tracking   {a}").Concat(health is null ? [] : [$"health     {health}"])));
    }

    private static async Task WaitForCancellationAsync(CancellationToken cancel)
    {
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = cancel.Register(() => stopped.TrySetResult());
        await stopped.Task;
    }

    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(10);
}
