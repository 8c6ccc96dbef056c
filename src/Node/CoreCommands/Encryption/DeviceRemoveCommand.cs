using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Replicas;

namespace Hhs.Node;

/// <c>hhs device remove</c>: revokes a lost device, so that it cannot read later changes.
internal static class DeviceRemoveCommand
{
    public static Command Make()
    {
        var device = DeviceList.Argument();
        var yes = new Option<bool>("--yes") { Description = "Do not ask, even if it is this device" };
        var peer = KnownPeers.Option();
        var command = new Command("remove", "Revoke a lost device: it cannot read later changes. Asks for your recovery phrase") { device, yes, peer };
        command.SetAction((parsed, cancel) => RunAsync(new(parsed), parsed.GetValue(device)!, parsed.GetValue(yes), parsed.GetValue(peer)!, cancel));
        return command;
    }

    private static async Task<int> RunAsync(CommandContext context, string deviceText, bool isConfirmed, string[] peers, CancellationToken cancel)
    {
        var report = context.Report;
        if (!context.HasStore)
            throw CommandException.NotFound($"there is no store in {context.DataDirectory}: run 'hhs device add' first, or give another --data");
        var phraseKey = RecoveryPhraseInput.ReadPhrase(report);
        await using var node = await KnownPeers.StartAsync(context, PrivateObjects.WithGroupsIn, peers, cancel);
        var home = node.PrivateIndex.Home;
        bool isConnected = (await node.Peers.ListAsync(cancel)).Count > 0;
        // Resolve the device's name from the local device list, which the user has seen.
        // A thief with the lost device may have renamed devices since, so a newer list could select the wrong one.
        var record = await home.ReadAsync();
        var device = DeviceList.Resolve(record, deviceText);
        bool needsConsent = !isConfirmed && SameDevice.KeysOf(record, device).Any(new MemberKeys(node.Journal, node.Identity).Has);
        if (needsConsent && (report.Json || !YesNoPrompt.Confirm(ThisDeviceQuestion)))
            throw new CommandException(ExitCode.Refused, "that is the device that you are using, so nothing was removed. If you mean it, add --yes");

        var removed = await new DeviceRemoval(node.Runtime.Host, home, phraseKey) { Warn = report.Warn }.RunAsync(device, cancel);
        foreach (var one in removed.Objects) PrintResult(report, one);
        foreach (var one in removed.Elsewhere) PrintResult(report, one);
        PrintWrittenNames(report, removed.Written);
        if (!report.Json) DeviceList.Show(report, await new OwnDevices(node.Runtime.Host, home).ListAsync());

        var unconfirmed = await KnownPeers.SendToPeersAsync(node, [.. removed.Objects.Select(one => one.Object.Id)]);
        if (!isConnected) report.Warn(NoPeerWarning);
        else if (unconfirmed.Count > 0) report.Warn(
            $"no peer has received the removal in {string.Join(", ", unconfirmed.Select(id => NameOf(home.Fetch.WithLocalName(id))))} yet: "
            + "leave 'hhs serve' running");
        return removed.Objects.Any(one => one.FailureReason is not null) ? ExitCode.Refused : ExitCode.Ok;
    }

    private static void PrintResult(Report report, DeviceRemoval.ObjectRemoval one)
    {
        string name = NameOf(one.Object);
        string text = one.FailureReason is { } why ? $"the device still reads {name}: {CommandAdvice.AddTo(why)}" : $"the device is removed from {name}";
        if (one.Closed.Count > 0) text += $". Invitations that were revoked: {one.Closed.Count}";
        if (one.Open.Count > 0) text += $". Invitations that are still open: {one.Open.Count}, which 'hhs members {name}' lists";
        report.Write(() => new JsonObject
        {
            ["object"] = one.Object.Id.ToString(), ["name"] = name, ["reads"] = one.FailureReason is not null, ["done"] = text,
            ["closed"] = JsonLine.Array(one.Closed, link => link.Link.ToString()), ["open"] = JsonLine.Array(one.Open, link => link.Link.ToString()),
        }, () => Report.Visible(text));
    }

    private static void PrintResult(Report report, HomeObject elsewhere)
    {
        string name = NameOf(elsewhere);
        string text = $"{name} is not here: the device still reads it until another device of yours that has it receives the removal";
        report.Write(() => new JsonObject { ["object"] = elsewhere.Id.ToString(), ["name"] = name, ["reads"] = true, ["done"] = text },
            () => Report.Visible(text));
    }

    // Prints the names and objects that the revoked device entered in the user's private list.
    // A thief may have written them, so the user should check them. Two things are left out: the device's own name, and objects that it only stored.
    private static void PrintWrittenNames(Report report, IReadOnlyList<HomeField> written)
    {
        string[] names = [.. written.Where(field => field.Kind is HomeNames.Person or HomeNames.Device && field.Key != field.Device.ToString())
            .Select(field => $"{field.Value.Text("name")} ({field.Key})")];
        string[] objects = [.. written.Where(field => field.Object is not null).Select(field => field.Value.Text("name") ?? field.Kind).Distinct()];
        if (names.Length + objects.Length == 0) return;
        List<string> sentences = ["A thief may have changed these, so check them."];
        if (names.Length > 0) sentences.Add($"Names that the device gave: {string.Join(", ", names)}.");
        if (objects.Length > 0) sentences.Add($"Objects that it listed as yours: {string.Join(", ", objects)}.");
        report.Write(() => new JsonObject { ["namesGiven"] = JsonLine.Array(names, name => name), ["objectsNamed"] = JsonLine.Array(objects, name => name) },
            () => Report.Visible(string.Join(' ', sentences)));
    }

    private static string NameOf(HomeObject one) => one.Name ?? one.Id.ToString();

    private const string ThisDeviceQuestion = "That is the device that you are using. It will read nothing new in your private objects. Remove it?";

    private const string NoPeerWarning = "no peer could be reached. The device can read others' changes until they receive the removal, so sync soon. "
        + "Its changes that have not arrived here yet are ignored: 'hhs members OBJECT undo' shows how to restore them";
}
