using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Types.Sealed;
using Hhs.Node.Commands.Nodes;

namespace Hhs.Node.Commands.Members;

/// <c>hhs device</c> and its subcommand <c>add</c>, which uses the recovery phrase to make this device one of the user's devices.
internal static class DeviceCommand
{
    public static Command Make()
    {
        var peer = Options.Repeated("--peer", "KEYID@ws://HOST:PORT", "A relay, or another device of yours, that has your private objects; repeat for more");
        var tracker = Trackers.Option();
        var add = new Command("add", "Make this one of your devices: asks for your recovery phrase, and restores your private objects") { peer, tracker };
        var tls = new TlsOptions(add, listens: false);
        add.SetAction((parsed, cancel) =>
        {
            var context = new CommandContext(parsed);
            var settings = tls.ApplyTo(context.Settings, parsed);
            return AddAsync(context, settings with
            {
                Listen = [], Peers = [.. settings.Peers, .. Peers.Parse(parsed.GetValue(peer)!)],
                Trackers = [.. settings.Trackers, .. Trackers.Parse(parsed.GetValue(tracker)!)],
            }, cancel);
        });

        var command = new Command("device", "List your devices, add this one, or revoke a lost one")
        {
            add, DeviceRemoveCommand.Make(), DeviceList.Name(),
        };
        command.SetAction((parsed, _) => DeviceList.ShowAsync(new(parsed)));
        return command;
    }

    private static async Task<int> AddAsync(CommandContext context, HhsSettings settings, CancellationToken cancel)
    {
        var words = PersonInput.ReadWords(context.Report);
        if (settings.Peers.Count + settings.Trackers.Count == 0)
        {
            await using var stored = await context.StartStoredAsync();
            if ((await TellAsync(context.Report, stored, stored.Devices.AddAsync(words))).Count == 0)
                context.Report.Write(() => new JsonObject { ["done"] = Nothing }, () => $"{Nothing}: {HowToGetThem}");
            return ExitCode.Ok;
        }
        // Add peers and trackers only after subscribing to their failures, so that no failure is missed.
        await using var node = await context.StartAsync(settings with
        {
            Peers = [], Trackers = [], Objects = settings.Objects with { FetchTimeout = SearchTime.Longest(settings) },
        });
        var trouble = PeerTrouble.Watch(node, context.Report.Json);
        foreach (var peer in settings.Peers) node.AddPeer(peer);
        foreach (var tracker in settings.Trackers) node.AddTracker(tracker);
        var line = new FetchingLine(context.Report);
        var devices = new OwnDevices(node, node.Keeper.Home) { Fetching = line.Tell };
        var telling = TellAsync(context.Report, new(node.Borrow(), node.Identity), devices.AddAsync(words), line.Clear);
        for (var time = new SearchTime(node, settings, trouble); await Task.WhenAny(telling, Task.Delay(BetweenLooks, cancel)) != telling;)
        {
            cancel.ThrowIfCancellationRequested();
            if (trouble.Hopeless(settings.Peers) is { } why) throw new CommandException(ExitCode.Network, why);
            if (!devices.HasFoundHome && await time.IsOverAsync()) throw Nobody(node, trouble, time);
        }
        var told = await telling;
        if (told.Count == 0) context.Report.Write(() => new JsonObject { ["done"] = Nothing }, () => Nothing);
        var here = told.Where(one => one.WhyNot is null).Select(one => one.Object.Id).ToList();
        foreach (var id in here) JoinCommand.KeepInviters(node, await node.OpenAsync(id, cancel), settings);
        await node.HandOverAsync(here);
        return ExitCode.Ok;
    }

    private static CommandException Nobody(HhsNode node, PeerTrouble trouble, SearchTime time) => time.WasConnected || trouble.Declined
        ? CommandException.NotFound("no connected peer knows your private objects: give the --peer that another device of yours synced with. "
            + $"A relay with an allow list needs --allow {node.KeyId}, too")
        : new(ExitCode.Network, $"no peer could be reached{(trouble.Any is { } why ? $": {why}" : "")}");

    // Prints for each object whether this device can read it, or why it cannot, and returns all results.
    private static async Task<IReadOnlyList<(HomeObject Object, Reject? WhyNot)>> TellAsync(
        Report report, StoredObjects store, IAsyncEnumerable<(HomeObject Object, Reject? WhyNot)> said, Action? before = null)
    {
        var told = new List<(HomeObject, Reject?)>();
        await foreach (var (one, why) in said)
        {
            before?.Invoke();
            string name = one.Name ?? one.Id.ToString();
            bool reads = why is null && (await (await store.OpenAsync(one.Id)).StatusAsync()).TypeId != SealedType.Id;
            string text = why switch
            {
                null => reads ? $"this device reads {name}" : $"this device reads {name} once a user with its key is connected",
                _ when why == HomeFetch.Nobody => $"not {name}: {why.Value.Detail}. Repeat this when a device that has it is connected",
                { } refused => $"not {name}: {CommandAdvice.AddTo(refused.Detail)}",
            };
            report.Write(() => new JsonObject { ["object"] = one.Id.ToString(), ["name"] = name, ["reads"] = reads, ["done"] = text },
                () => Report.Visible(text));
            told.Add((one, why));
        }
        return told;
    }

    private const string Nothing = "no private objects of yours are here";
    private const string HowToGetThem = "--peer downloads them from a relay, or from another device";
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(100);
}
