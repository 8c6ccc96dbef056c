using Hhs.Actors.Relay;
using Hhs.Replicas;

namespace Hhs.Node;

/// <c>hhs relay</c>: stores and serves the objects of its peers, within quotas, until Ctrl-C.
internal static class RelayCommand
{
    public static Command Make(StoreCommands commands)
    {
        var listen = Options.Repeated("--listen", "ws://HOST:PORT",
            "Address to accept connections on, such as ws://127.0.0.1:4000; port 0 takes a free one; repeat for more");
        var peer = Options.Repeated("--peer", "KEYID@ws://HOST:PORT",
            "Another relay to stay connected to, which may download all objects stored here; repeat for more");
        var tracker = Trackers.Option();
        var announce = Options.Repeated("--announce", "ws://HOST:PORT", "Address that trackers give to others; repeat for more. Default: those of --listen");
        var blind = new Option<bool>("--blind") { Description = "Store nothing; only relay encrypted connections to nodes behind routers ('hhs serve --via')" };
        var allow = new Option<string[]>("--allow")
        {
            Description = "Key ids of the peers that may store and download objects here. Default: everyone",
            HelpName = "KEYID",
            DefaultValueFactory = _ => [],
            AllowMultipleArgumentsPerToken = true,
        };
        var serveAll = new Option<bool>("--serve-all")
        {
            Description = "Let anybody download an object whose id they know, even with --allow, and even an Rdb database",
        };
        var objects = Options.Number("--objects-max", "N", "Maximum number of objects in total", "10000", 1, int.MaxValue);
        var objectsPerKey = Options.Number("--objects-per-key-max", "N", "Maximum number of objects for one key", "1000", 1, int.MaxValue);
        var bytes = new Option<string?>("--bytes-max") { Description = "Maximum size in total, such as 10GiB", HelpName = "SIZE" };
        var bytesPerKey = new Option<string?>("--bytes-per-key-max") { Description = "Maximum size stored for one key", HelpName = "SIZE" };
        var objectBytes = new Option<string?>("--object-bytes-max") { Description = "Maximum size of one object", HelpName = "SIZE" };
        var retain = Options.Number("--retain", "DAYS", "Delete an object that is unused for so many days, even if there is room", "90", 1, 36_500);
        var health = HealthOption.Make();
        var command = new Command("relay", "Run a sync server that stores objects for peers, or a blind relay (--blind), until Ctrl-C")
        {
            listen, peer, tracker, announce, blind, allow, serveAll, objects, objectsPerKey, bytes, bytesPerKey, objectBytes, retain, health,
        };
        Command[] subcommands = [RelayListCommand.Make(), RelayWaitCommands.Status(), RelayWaitCommands.Wait(), RelayWaitCommands.Resume()];
        foreach (var subcommand in subcommands) command.Subcommands.Add(subcommand);
        var tls = new TlsOptions(command, listens: true);
        var cluster = new ClusterOptions(command);
        command.SetAction((parsed, cancel) =>
        {
            var context = new CommandContext(parsed);
            var settings = context.Settings;
            if (parsed.GetValue(listen) is { Length: > 0 } addresses) settings = settings with { Listen = [.. addresses.Select(Peers.ParseListenAddress)] };
            if (settings.Listen.Count == 0) throw CommandException.BadInput("peers cannot reach this server: give --listen ws://127.0.0.1:4000");
            if (!context.IsConfigured("hhs.sync.peers-max")) settings = settings with { Sync = settings.Sync with { PeersMax = DefaultPeersMax } };
            settings = tls.ApplyTo(settings, parsed);
            cluster.ApplyTo(context, parsed);
            var (relay, quotas) = (settings.Relay, settings.Relay.Quotas);
            quotas = quotas with
            {
                ObjectsMax = parsed.GetValue(objects) ?? quotas.ObjectsMax, BytesMax = Sizes.Read(bytes, parsed) ?? quotas.BytesMax,
                ObjectBytesMax = Sizes.Read(objectBytes, parsed) ?? quotas.ObjectBytesMax,
            };
            if (parsed.GetValue(retain) is { } days) quotas = quotas with { Retain = TimeSpan.FromDays(days), DeleteUnused = true };
            if (parsed.GetValue(objectsPerKey) is { } objectsPerKeyMax) quotas = quotas with { ObjectsPerKeyMax = objectsPerKeyMax };
            if (Sizes.Read(bytesPerKey, parsed) is { } bytesPerKeyMax) quotas = quotas with { BytesPerKeyMax = bytesPerKeyMax };
            settings = settings with
            {
                Peers = [.. settings.Peers, .. Peers.Parse(parsed.GetValue(peer)!)],
                Trackers = [.. settings.Trackers, .. Trackers.Parse(parsed.GetValue(tracker)!)],
                Announce = [.. settings.Announce, .. parsed.GetValue(announce)!.Select(Peers.ParseListenAddress)],
                Relay = relay with
                {
                    Enabled = !parsed.GetValue(blind), Blind = parsed.GetValue(blind), Quotas = quotas,
                    Allow = [.. relay.Allow, .. parsed.GetValue(allow)!.Select(ParseKey)],
                    ServeAll = relay.ServeAll || parsed.GetValue(serveAll),
                },
            };
            return ServeCommand.RunAsync(context, settings, commands, parsed.GetValue(health), cancel);
        });
        return command;
    }

    public static bool IsSubcommand(ParseResult parsed) => parsed.CommandResult.Command.Subcommands.Count == 0;

    /// <summary>Returns a phrase that says which peers may store objects on a relay.</summary>
    public static string Describe(RelaySettings relay)
    {
        if (relay is { Enabled: true, MembersOnly: true }) return "the members of admitted groups";
        if (relay.Allow.Count == 0) return "everyone (keys cost nothing: --allow keeps strangers from filling the disk)";
        string keys = relay.Allow.Count == 1 ? "1 key" : $"{relay.Allow.Count} keys";
        return relay.ServeAll ? $"{keys}; anybody who knows an id can download" : keys;
    }

    private static KeyId ParseKey(string text) => KeyId.TryParse(NameNormalizer.Clean(text), out var key)
        ? key
        : throw CommandException.BadInput($"'{text}' is not a key id: expected 44 characters of Base64, as 'hhs id' shows them");

    // A relay is often the only peer of a group's devices, so a device that waits for a slot sends and receives nothing.
    private const int DefaultPeersMax = 256;
}
