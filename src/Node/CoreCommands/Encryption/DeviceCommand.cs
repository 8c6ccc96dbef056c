using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Replicas;

namespace Hhs.Node;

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
            add, DeviceRemoveCommand.Make(), DeviceList.NameCommand(),
        };
        command.SetAction((parsed, _) => DeviceList.ShowAsync(new(parsed)));
        return command;
    }

    private static async Task<int> AddAsync(CommandContext context, HhsSettings settings, CancellationToken cancel)
    {
        var phraseKey = RecoveryPhraseInput.ReadPhrase(context.Report);
        if (settings.Peers.Count + settings.Trackers.Count == 0)
        {
            await using var stored = await context.StartStoredAsync();
            var local = await PrintResultsAsync(context.Report, stored, stored.Devices.AddAsync(phraseKey));
            if (local.Count == 0) context.Report.Write(() => new JsonObject { ["done"] = NoObjectsMessage }, () => $"{NoObjectsMessage}: {DownloadHint}");
            return CodeOf(local);
        }
        // Add peers and trackers only after subscribing to their failures, so that no failure is missed.
        await using var node = await context.StartAsync(settings with
        {
            Peers = [], Trackers = [], Objects = settings.Objects with { FetchTimeout = SearchTimeout.MaxDuration(settings) },
        });
        var errors = PeerErrors.Watch(node, context.Report.Json);
        foreach (var peer in settings.Peers) node.Peers.Add(peer);
        foreach (var tracker in settings.Trackers) node.Peers.AddTracker(tracker);
        var line = new RestoreProgressLine(context.Report);
        var devices = new OwnDevices(node.Runtime.Host, node.PrivateIndex.Home) { OnProgress = line.Update };
        var printing = PrintResultsAsync(context.Report, new(node.Borrow(), node.Identity), devices.AddAsync(phraseKey), line.Clear);
        var timeout = new SearchTimeout(node, settings, errors, TimeProvider.System);
        while (await Task.WhenAny(printing, Task.Delay(PollInterval, cancel)) != printing)
        {
            cancel.ThrowIfCancellationRequested();
            if (errors.PermanentError(settings.Peers) is { } why) throw new CommandException(ExitCode.Network, why);
            if (!devices.HasFoundHome && await timeout.HasExpiredAsync()) throw NoPeerError(node, errors, timeout);
        }
        var results = await printing;
        if (results.Count == 0) context.Report.Write(() => new JsonObject { ["done"] = NoObjectsMessage }, () => NoObjectsMessage);
        var restored = results.Where(one => one.WhyNot is null).Select(one => one.Object.Id).ToList();
        foreach (var id in restored) JoinCommand.SaveInviters(node, await node.OpenAsync(id, cancel), settings);
        await node.FlushToPeersAsync(restored);
        return CodeOf(results);
    }

    private static int CodeOf(IReadOnlyList<(HomeObject Object, Reject? WhyNot)> results) =>
        results.Any(one => one.WhyNot is not null) ? ExitCode.Failed : ExitCode.Ok;

    private static CommandException NoPeerError(HhsNode node, PeerErrors errors, SearchTimeout timeout) => timeout.WasConnected || errors.Declined
        ? CommandException.NotFound("no connected peer knows your private objects: give the --peer that another device of yours synced with. "
            + $"A relay with an allow list needs --allow {node.KeyId}, too")
        : new(ExitCode.Network, $"no peer could be reached{(errors.AnyError is { } why ? $": {why}" : "")}");

    // Prints for each object whether this device can read it, or why it cannot, and returns all results.
    private static async Task<IReadOnlyList<(HomeObject Object, Reject? WhyNot)>> PrintResultsAsync(
        Report report, StoredObjects store, IAsyncEnumerable<(HomeObject Object, Reject? WhyNot)> outcomes, Action? beforePrint = null)
    {
        var results = new List<(HomeObject, Reject?)>();
        await foreach (var (one, why) in outcomes)
        {
            beforePrint?.Invoke();
            string name = one.Name ?? one.Id.ToString();
            bool canRead = why is null && (await (await store.OpenAsync(one.Id)).StatusAsync()).TypeId is not (PrivateType.Id or GroupType.Id);
            string text = why switch
            {
                null => canRead ? $"this device reads {name}" : $"this device reads {name} once a user with its key is connected",
                _ when why == HomeFetch.NoPeerHasIt => $"not {name}: {why.Value.Detail}. Repeat this when a device that has it is connected",
                { } refused => $"not {name}: {CommandAdvice.AddTo(refused.Detail)}",
            };
            report.Write(() => new JsonObject { ["object"] = one.Id.ToString(), ["name"] = name, ["reads"] = canRead, ["done"] = text },
                () => Report.Visible(text));
            results.Add((one, why));
        }
        return results;
    }

    private const string NoObjectsMessage = "no private objects of yours are here";
    private const string DownloadHint = "--peer downloads them from a relay, or from another device";
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
}
