using System.Text.Json;
using Hhs.Actors.Tests;
using static Hhs.Node.Tests.Commands.PrivateTests;
using static Hhs.Node.Tests.Commands.LostDeviceCommandTests;

namespace Hhs.Node.Tests.Commands;

/// <summary>A family of four with three devices each lives through a year, by the commands of the manual.</summary>
/// <remarks>After each step, <c>hhs members</c> on every device that is on has to say what the command said.</remarks>
public sealed class LongLivedMembershipTests : IAsyncDisposable
{
    private readonly DataFolder _relayData = new();
    private readonly List<Device> _all = [];
    private readonly Dictionary<string, string> _words = [];
    private readonly SortedDictionary<string, SortedSet<string>> _members = new(StringComparer.Ordinal);   // devices by person, as the commands said
    private HhsProcess? _relaying;
    private string _relay = "";

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [Trait("Category", "Release"), Trait("Category", "Soak")]
    public async Task All_devices_agree_on_the_members_through_invitations_lost_devices_removals_and_a_new_recovery_phrase()
    {
        _relaying = _relayData.Start("relay", "--listen", "ws://127.0.0.1:0", "--json");
        _relay = JsonDocument.Parse(await _relaying.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        var ann = await NewAsync("Ann", "laptop");
        await Done(ann.Data, "create", "set", "family", "--private");
        await EnterAsync(ann);
        foreach (string name in (string[])["Ann", "Bob", "Cleo", "Dan"])
        {
            var laptop = name == "Ann" ? ann : await InviteAsync(ann, name);
            await using (var showing = laptop.Data.Start("id", "--words"))
            {
                _words[name] = await TypeBackAsync(showing);
                Assert.Equal(0, await showing.EndAsync());
            }
            await AddDeviceAsync(name, "phone");
            await AddDeviceAsync(name, "tablet");
        }
        await AllReadAsync(Of("Dan", "tablet"), "january");

        await APhoneIsLostAndFoundAsync();
        await AFriendIsRemovedWhileOffAsync(ann);
        await ATabletIsStolenWithAnOpenInvitationAsync(ann);
        await AllReadAsync(await AddDeviceAsync("Cleo", "new laptop"), "september");
        await APhraseIsSeenAsync(ann);
    }

    private async Task APhoneIsLostAndFoundAsync()
    {
        var phone = Of("Bob", "phone");
        await LoseAsync(phone);
        await AllReadAsync(Of("Cleo", "phone"), "march");
        await StartAsync(phone);
        await ShowsAsync(phone, "removed");
        Assert.DoesNotContain("march", (await Done(phone.Data, "show", "family")).Output, StringComparison.Ordinal);

        await Eventually.Holds(async () => (await Done(phone.Data, "device")).Output.Contains("this device was removed", StringComparison.Ordinal), "it knows");
        await SaysAsync(phone, _words["Bob"], "this device reads family", "device", "add");
        await EnterAsync(phone);
        await ShowsAsync(phone, "march");
        await AllReadAsync(phone, "april");
    }

    private async Task AFriendIsRemovedWhileOffAsync(Device ann)
    {
        var eve = await InviteAsync(ann, "Eve");
        await ShowsAsync(eve, "april");
        await StopAsync(eve);
        await Done(eve.Data, "add", "family", "poem");
        var phone = Of("Ann", "phone");
        await Eventually.Holds(async () => (await Done(phone.Data, "members", "family")).Output.Contains("Eve", StringComparison.Ordinal), "the name has come");
        string removal = (await Done(phone.Data, "members", "family", "remove", "Eve", "--json")).Json[0].GetProperty("entry").GetString()!;
        _members.Remove(eve.Person);
        await CheckAsync();
        await AllReadAsync(Of("Dan", "phone"), "june");

        await Done(eve.Data, "join", "family", "--until-synced");
        await ShowsAsync(eve, "removed");
        await Eventually.Holds(async () => (await Done(ann.Data, "log", "family")).Output.Contains("poem", StringComparison.Ordinal), "the poem has come");
        await Done(ann.Data, "members", "family", "undo", removal, "--texts", "--yes");
        await CheckAsync();
        await ShowsAsync(Of("Cleo", "tablet"), "poem");
        await Done(eve.Data, "join", "family", "--until-synced");
        Assert.DoesNotContain("june", (await Done(eve.Data, "show", "family")).Output, StringComparison.Ordinal);
    }

    private async Task ATabletIsStolenWithAnOpenInvitationAsync(Device ann)
    {
        var tablet = Of("Ann", "tablet");
        string invitation = await ShareAsync(tablet, "--uses", "5");
        await Eventually.Holds(async () => (await Done(ann.Data, "members", "family")).Output.Contains("0 of 5", StringComparison.Ordinal), "it is known");
        string said = await LoseAsync(tablet);
        Assert.True(said.Contains("Invitations that were revoked: 1", StringComparison.Ordinal), said);
        using var thief = new DataFolder();
        Assert.Equal(1, (await thief.HhsAsync("join", invitation, "--until-synced")).Code);
        await CheckAsync();
    }

    private async Task APhraseIsSeenAsync(Device ann)
    {
        string words = (await Done(ann.Data, "id", "--new-words", "--json")).Json[0].GetProperty("words").GetString()!;
        await SaysAsync(ann, words, "family has moved to", "id", "--new-words", "--typed", "--move", "--yes");
        var phone = Of("Ann", "phone");
        await Eventually.Holds(async () => (await Done(phone.Data, "device")).Output.Contains("new recovery phrase", StringComparison.Ordinal), "it is told");
        await SaysAsync(phone, $"y\n{words}", "family has moved to", "id", "--new-words");
        foreach (var member in _all.Where(one => one is { Name: not "Ann", Kind: "laptop", Serving: not null }))   // their other devices go along
        {
            await Eventually.Holds(async () => (await Done(member.Data, "show", "family")).Errors.Contains("--moved", StringComparison.Ordinal), "the note");
            await Done(member.Data, "join", "family", "--moved", "--peer", _relay);
        }
        _members.Remove(ann.Person);
        await LearnKeysAsync(ann);
        await EnterAsync(phone);
        await AllReadAsync(Of("Bob", "phone"), "december");

        var thief = await NewAsync("thief", "laptop", isOn: false);
        Assert.Equal(0, (await TypeAsync(thief.Data, _words["Ann"], "device", "add", "--peer", _relay)).Code);
        string seen = (await Done(thief.Data, "show", "family")).Output;
        Assert.Contains("september", seen, StringComparison.Ordinal);
        Assert.DoesNotContain("december", seen, StringComparison.Ordinal);
    }

    private async Task<Device> InviteAsync(Device by, string name)
    {
        var laptop = await NewAsync(name, "laptop", isOn: false);
        await Done(laptop.Data, "join", await ShareAsync(by, "--for", name), "--name", "family", "--until-synced");
        await StartAsync(laptop);
        await EnterAsync(laptop);
        return laptop;
    }

    private async Task<string> ShareAsync(Device by, params string[] options) =>
        (await Done(by.Data, ["share", "family", "--write", "--peer", _relay, "--json", .. options])).Json[0].GetProperty("invitation").GetString()!;

    private async Task<Device> AddDeviceAsync(string name, string kind)
    {
        var device = await NewAsync(name, kind, isOn: false);
        // Home goes to the relay by itself, a moment after the person's first object.
        await Eventually.Holds(async () => (await TypeAsync(device.Data, _words[name], "device", "add", "--peer", _relay)).Output
            .Contains("this device reads family", StringComparison.Ordinal), $"{name}'s {kind} is added");
        await StartAsync(device);
        await EnterAsync(device);
        await Done(device.Data, "device", "name", device.Key, kind);
        return device;
    }

    // Answers what the removal has said.
    private async Task<string> LoseAsync(Device lost)
    {
        var laptop = Of(lost.Name, "laptop");
        await Eventually.Holds(async () => (await Done(laptop.Data, "device")).Output.Contains(lost.Kind, StringComparison.Ordinal), "its name is known");
        await StopAsync(lost);
        string said = await SaysAsync(laptop, _words[lost.Name], "the device is removed from family", "device", "remove", lost.Kind);
        _members[lost.Person].Remove(lost.Key);
        await CheckAsync();
        return said;
    }

    private async Task EnterAsync(Device device)
    {
        await LearnKeysAsync(device);
        await CheckAsync();
    }

    private async Task LearnKeysAsync(Device device)
    {
        device.Key = (await Done(device.Data, "device", "--json")).Json[0].GetProperty("device").GetString()!;
        device.Person = (await MembersAsync(device)).Single(member => member.Devices.Contains(device.Key)).Person;
        if (!_members.TryGetValue(device.Person, out var devices)) _members[device.Person] = devices = new(StringComparer.Ordinal);
        devices.Add(device.Key);
    }

    private async Task CheckAsync()
    {
        string[] said = [.. _members.Select(member => $"{member.Key}: {string.Join(' ', member.Value)}")];
        foreach (var device in _all.Where(one => one.Serving is not null))
        {
            await Eventually.Holds(async () => (await MembersAsync(device)).Select(one => $"{one.Person}: {string.Join(' ', one.Devices)}").SequenceEqual(said),
                $"{device.Name}'s {device.Kind} has the members {string.Join("; ", said)}");
        }
    }

    private async Task AllReadAsync(Device writer, string element)
    {
        await Eventually.Holds(async () => (await writer.Data.HhsAsync("add", "family", element)).Code == 0, $"{writer.Name}'s {writer.Kind} has its key");
        foreach (var device in _all.Where(one => one.Serving is not null)) await ShowsAsync(device, element);
    }

    private static Task ShowsAsync(Device device, string text) => Eventually.Holds(
        async () => (await device.Data.HhsAsync("show", "family")).Output.Contains(text, StringComparison.Ordinal),
        $"{device.Name}'s {device.Kind} shows {text}");

    private static async Task<string> SaysAsync(Device device, string typed, string said, params string[] command)
    {
        var outcome = await TypeAsync(device.Data, typed, command);
        Assert.True(outcome.Code == 0 && outcome.Output.Contains(said, StringComparison.Ordinal), outcome.Output + outcome.Errors);
        return outcome.Output;
    }

    private static async Task<IEnumerable<(string Person, string[] Devices)>> MembersAsync(Device device) =>
        (await Done(device.Data, "members", "family", "--json")).Json.Where(line => line.TryGetProperty("person", out _))
            .Select(line => (line.GetProperty("person").GetString()!, line.GetProperty("devices").Deserialize<string[]>()!));

    private Device Of(string name, string kind) => _all.Single(one => one.Name == name && one.Kind == kind);

    private async Task<Device> NewAsync(string name, string kind, bool isOn = true)
    {
        _all.Add(new(name, kind));
        if (isOn) await StartAsync(_all[^1]);
        return _all[^1];
    }

    private async Task StartAsync(Device device)
    {
        device.Serving = device.Data.Start("serve", "--peer", _relay, "--json");
        await device.Serving.LineWithAsync("listening");
        _ = device.Serving.Output.ReadToEndAsync(CancellationToken.None);
    }

    private static async Task StopAsync(Device device)
    {
        if (device.Serving is { } serving) await serving.DisposeAsync();
        device.Serving = null;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var device in _all) await StopAsync(device);
        if (_relaying is not null) await _relaying.DisposeAsync();
        foreach (var data in _all.Select(device => device.Data).Append(_relayData)) data.Dispose();
    }

    private sealed record Device(string Name, string Kind)
    {
        public DataFolder Data { get; } = new();

        public HhsProcess? Serving { get; set; }

        public string Key { get; set; } = "";

        public string Person { get; set; } = "";
    }
}
