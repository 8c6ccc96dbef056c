using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Peer.Tests.App;

namespace Hhs.Peer.Tests.Rules;

/// <summary>Opening, founding, joining, typing the phrase and leaving, by the calls of C# and of a page.</summary>
[Trait("Category", "Long")]
public sealed class FirstStepsTests : SharingUsers
{
    private HhsPeer _ann = null!;
    private IGroup<Town> _town = null!;

    public static MatrixTheoryData<string, bool> Orders => new(
    [
        "found restart join", "found restart phrase", "dead-link restart found", "found dead-link join", "phrase found join",
    ], [false, true]);

    [Theory(Timeout = Hang.Test), MemberData(nameof(Orders))]
    public async Task No_first_step_blocks_a_later_one(string order, bool isPage)
    {
        await FoundAsync();
        var app = await AppAsync("Bob");
        foreach (string step in order.Split(' '))
        {
            if (step == "restart") app = await RestartAsync(app);
            else await (isPage ? PageStepAsync(app, step) : StepAsync(app, step));
        }
        await app.DisposeAsync();

        app = Offline("Bob");
        var town = await app.Groups.OpenAsync<Town>("town");
        await town.Map(t => t.Posts).PutAsync("mine", new(town.Me, "hello"));
        Assert.Equal(!order.EndsWith("found", StringComparison.Ordinal), (await town.ReadAsync(t => t.Posts)).ContainsKey("welcome"));
        Assert.Equal(town.Id, await NamedAsync(app));
        Assert.Equal(["town"], app.Opened.Names.All.Select(named => named.Name));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(MemberRight.Read)]
    [InlineData(MemberRight.Write)]
    public async Task A_member_who_opens_the_invitation_again_needs_no_peer(MemberRight right)
    {
        await FoundAsync();
        string invitation = await _town.InviteAsync(right);
        await using (var first = await AppAsync("Bob")) await first.Groups.JoinAsync<Town>("town", invitation);

        var bob = Offline("Bob");
        var town = await bob.Groups.JoinAsync<Town>("town", invitation);

        Assert.Empty(bob.Opened.Device.Entrance.Pending);
        Assert.Single(await town.ReadAsync(t => t.Posts));
        Assert.Equal(town.Id, await NamedAsync(bob, ("invitation", invitation)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_member_without_a_server_signs_out_only_when_the_phrase_and_a_peer_can_bring_everything_back()
    {
        await FoundAsync();
        var bob = await AppAsync("Bob");
        await StepAsync(bob, "join");
        Assert.Contains("recovery phrase", await RefusalAsync(bob.SignOutAsync()));
        var (words, key) = ((await bob.Devices.WordsAsync())!, bob.KeyId);
        await bob.Devices.ForgetWordsAsync();
        await bob.DisposeAsync();
        await using (var offline = Offline("Bob"))
        {
            await (await offline.Groups.OpenAsync<Town>("town")).Map(t => t.Proposals).PutAsync("p", new("text"));
            Assert.Contains("on this device only", await RefusalAsync(offline.SignOutAsync()));
        }

        bob = await AppAsync("Bob");
        Assert.True(await bob.SyncAsync(Hang.Wait, Cancel));
        await bob.SignOutAsync();

        var next = await AppAsync("Bob");
        Assert.NotEqual(key, next.KeyId);
        Assert.Null(await next.IdOfAsync("town"));
        await next.Devices.AddAsync(words);
        Assert.Single(await (await next.Groups.OpenAsync<Town>("town")).ReadAsync(t => t.Proposals));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_only_holder_of_a_phrase_or_of_keys_does_not_sign_out()
    {
        await FoundAsync();
        var bob = await AppAsync("Bob");
        await bob.Devices.OwnerCardAsync();
        Assert.Contains("write it down", await RefusalAsync(bob.SignOutAsync()));

        await bob.Devices.ForgetWordsAsync();
        var diary = _ann.Map<string>("diary", isPrivate: true);
        await bob.Map<string>("diary", isPrivate: true).JoinAsync(await diary.InviteAsync(MemberRight.Write));
        Assert.Contains("type your recovery phrase", await RefusalAsync(bob.SignOutAsync()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_peer_with_only_a_server_warns_of_a_new_object_that_stays_local()
    {
        int port = (await RelayAsync()).Address().Endpoint.Port;   // It answers, but not as an app's server.
        var app = Ended(new HhsPeer { Folder = FolderOf("app"), Server = new($"http://127.0.0.1:{port}/sync"), Warn = Warnings.Enqueue });
        await app.CounterAsync("visits");
        await app.CounterAsync("visits");
        await app.SpaceAsync("shop");

        await WarnsAsync("'shop' stays on this device");
        Assert.Single(Warnings, warning => warning.StartsWith("'visits' stays", StringComparison.Ordinal));
    }

    private async Task StepAsync(HhsPeer app, string step) => await (step switch
    {
        "found" => app.Groups.OpenAsync<Town>("town", Town.Rules),
        "join" => app.Groups.JoinAsync<Town>("town", await _town.InviteAsync(MemberRight.Write)),
        "dead-link" => RefusalAsync(app.Groups.JoinAsync<Town>("town", await DeadLinkAsync())),
        _ => (Task)app.Devices.AddAsync((await _ann.Devices.WordsAsync())!),
    });

    private async Task PageStepAsync(HhsPeer app, string step) => await (step switch
    {
        "found" => NamedAsync(app, ("rules", Town.Rules)),
        "join" => NamedAsync(app, ("invitation", await _town.InviteAsync(MemberRight.Write))),
        "dead-link" => RefusalAsync(NamedAsync(app, ("invitation", await DeadLinkAsync()))),
        _ => (Task)CallTable.InvokeAsync(app.Opened, "person.addDevice", Literal.Map.Of(("words", (await _ann.Devices.WordsAsync())!))),
    });

    private static async Task<ContentHash> NamedAsync(HhsPeer page, params (string, Literal)[] options)
    {
        var told = (Literal.Map)await CallTable.InvokeAsync(page.Opened, "group.named", Literal.Map.Of([("name", "town"), .. options]));
        return ContentHash.Parse(told.Text("id")!);
    }

    private async Task FoundAsync()
    {
        _ann = await AppAsync("Ann");
        _town = await _ann.Groups.OpenAsync<Town>("town", Town.Rules);
        await _town.Map(t => t.Posts).PutAsync("welcome", new(_town.Me, "hello"));
        Assert.True(await _ann.SyncAsync(Hang.Wait, Cancel));
    }

    private async Task<string> DeadLinkAsync()
    {
        string invitation = await _town.InviteAsync(MemberRight.Write);
        await _town.CloseLinkAsync(Assert.Single(await _town.LinksAsync()).Link);
        Assert.True(await _ann.SyncAsync(Hang.Wait, Cancel));
        return invitation;
    }

    // The sync lets the background work write whatever it has to write into an unused group.
    private async Task<HhsPeer> RestartAsync(HhsPeer bob)
    {
        Assert.True(await bob.SyncAsync(Hang.Wait, Cancel));
        await bob.DisposeAsync();
        return await AppAsync("Bob");
    }

    private Task WarnsAsync(string text) => Eventually.Holds(() => Warnings.Any(warning => warning.Contains(text, StringComparison.Ordinal)), text);

    private async Task<HhsPeer> AppAsync(string name) => (HhsPeer)(await UserAsync(name)).App;

    private HhsPeer Offline(string name) =>
        Ended(new HhsPeer { Folder = FolderOf(name), Warn = Warnings.Enqueue, Connect = _ => throw new IOException(NoNetwork) });

    private const string NoNetwork = "no network";
}
