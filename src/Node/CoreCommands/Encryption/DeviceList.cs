using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <c>hhs device</c> and <c>hhs device name</c>: list and name the user's devices, and say where the recovery phrase is stored.
internal static class DeviceList
{
    /// <summary>Returns the command-line argument that identifies one of the user's devices, by name or key id.</summary>
    public static Argument<string> Argument() => new("KEYID") { Description = "The device's name or key id, as 'hhs device' shows them" };

    /// <summary>Returns the key of the device that a name or a key id refers to.</summary>
    public static KeyId Resolve(HomeRecord home, string text) => home.Names.Devices(text) switch
    {
        [var only] => only,
        [_, ..] several => throw CommandException.BadInput($"several devices are called '{text}': give one of the keys {string.Join(", ", several)}"),
        _ when home.Names.KeysNamed(HomeNames.Device, text) is [var removed] => removed,
        _ when HomeNames.Validate(text) is null => throw CommandException.BadInput($"none of your devices is called '{text}': 'hhs device' lists them"),
        _ => Keys.ParseId(text),
    };

    public static async Task<int> ShowAsync(CommandContext context)
    {
        var report = context.Report;
        await using var store = await context.OpenStoredAsync();
        await store.HomeSync.UpdateAsync();   // Update the device list first, because a device set up by an earlier release has no name yet.
        var devices = await store.Devices.ListAsync();
        if (devices.Count > 0) Show(report, devices);
        var own = new DeviceUser(store.Journal, store.Identity);
        string phrase = own.Phrase == PhraseLocation.None ? "you have no private objects here: 'hhs device add' brings yours to this device"
            : RecoveryPhraseNotes.Warning(store.Journal) ?? "your recovery phrase is not on this device";
        report.Write(() => new JsonObject { ["phraseIsHere"] = own.Phrase == PhraseLocation.Here, ["note"] = phrase }, () => $"\n{phrase}");
        foreach (string note in await NotesAsync(store)) report.Write(() => new JsonObject { ["note"] = note }, () => Report.Visible(note));
        return ExitCode.Ok;
    }

    public static void Show(Report report, IReadOnlyList<OwnDevice> devices)
    {
        if (!report.Json) report.Table(["device", "key id", ""], [.. devices.Select(one => (string[])[one.Name ?? "", one.Key.ToString(), StateOf(one)])]);
        foreach (var one in devices.Where(_ => report.Json))
        {
            report.Write(() => new JsonObject { ["device"] = one.Key.ToString(), ["name"] = one.Name, ["this"] = one.IsThis, ["removed"] = one.IsRemoved },
                () => "");
        }
    }

    public static Command NameCommand()
    {
        var device = Argument();
        var name = new Argument<string>("NAME") { Description = "Its new name, such as phone. Only your devices see it" };
        var command = new Command("name", "Give one of your devices a name") { device, name };
        command.SetAction((parsed, _) => NameAsync(new(parsed), parsed.GetValue(device)!, parsed.GetValue(name)!));
        return command;
    }

    private static async Task<int> NameAsync(CommandContext context, string deviceText, string name)
    {
        if (HomeNames.Validate(name) is { } error) throw CommandException.BadInput(error);
        await using var store = await context.OpenStoredAsync();
        var key = await store.Devices.NameAsync(Resolve(await store.Home.ReadAsync(), deviceText), name);
        string? newName = (await store.Home.ReadAsync()).Names.Of(key);
        context.Report.Write(() => new JsonObject { ["device"] = key.ToString(), ["name"] = newName }, () => $"{key} is called {newName}");
        return ExitCode.Ok;
    }

    private static async Task<IReadOnlyList<string>> NotesAsync(StoredObjects store)
    {
        var home = await store.Home.ReadAsync();
        var notes = new List<string>();
        if ((await store.Devices.ListAsync()) is [{ IsRemoved: true }, ..])
            notes.Add("this device was removed. If you have it back, 'hhs device add' gives it access again, with a new key");
        if (PendingPhrase.Load(store.Journal) is not null) notes.Add("the change to a new recovery phrase is not finished: run 'hhs id --new-words' again");
        foreach (var one in await new PhraseChange(store.Host, store.Home).AnnouncedAsync())
            notes.Add($"your device {one.Device} says that you have a new recovery phrase. If so, type it here: 'hhs id --new-words'");
        foreach (var one in home.Objects.Where(one => !one.IsTrusted && !store.Home.Fetch.IsStored(one.Id)))
            notes.Add($"{one.Name ?? "an object"} is not here: {CommandAdvice.AddTo(OwnDevices.UntrustedRejection(one.Id).Detail)}");
        return notes;
    }

    private static string StateOf(OwnDevice device) => (device.IsThis, device.IsRemoved) switch
    {
        (true, true) => "this device, removed",
        (true, false) => "this device",
        (false, true) => "removed",
        (false, false) => "",
    };
}
