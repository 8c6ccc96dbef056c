using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Peer.Calls;
using Hhs.Peer.Tests.App;

namespace Hhs.Peer.Tests.RuledSpaces;

/// <summary>Opening, founding, joining, typing the phrase and leaving, by the calls of C# and of a page.</summary>
[Trait("Category", "Long")]
public sealed class FirstStepsTests : SharingUsers
{
    private HhsPeer _ann = null!;
    private IRuledSpace<Town> _town = null!;

    public static MatrixTheoryData<string, bool> Orders => new(
    [
        "open found", "open restart join", "open phrase", "open owners", "found restart join", "found restart phrase", "found restart owners",
        "dead-link restart found", "found dead-link phrase", "owners join", "phrase open found join",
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
        var town = await app.RuledSpaceAsync<Town>("town");
        var group = await town.ObjectAsync();
        await town.Map(t => t.Posts).PutAsync("mine", new(await town.AuthorAsync(), "hello"));
        string last = order.Split(' ')[^1];
        Assert.Equal(last is "join" or "phrase", (await town.ReadAsync(t => t.Posts)).ContainsKey("welcome"));
        Assert.Equal(last == "owners" ? 2 : 1, (await group.MembersAsync()).Count(member => member.Right == MemberRight.Own));
        Assert.Equal(group.Id, await NamedAsync(app, ("create", false)));
        Assert.Equal(["town"], app.Opened.Names.All.Select(named => named.Name));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_space_with_a_write_keeps_its_name_and_a_call_that_only_opens_creates_nothing()
    {
        var (plain, ruled) = (Offline("plain"), Offline("ruled"));
        Assert.Equal(RejectCode.Declined, (await Assert.ThrowsAsync<HhsException>(() => NamedAsync(plain, ("create", false)))).Why.Code);
        Assert.Null(await plain.IdOfAsync("town"));
        await (await plain.SpaceAsync("town")).AddCounterAsync("stock");
        Assert.Contains("is not private", await RefusalAsync(plain.RuledSpaceAsync<Town>("town", Town.Rules)));

        await (await ruled.RuledSpaceAsync<Town>("town", Town.Rules)).Map(t => t.Proposals).PutAsync("p", new("text"));
        var again = await ruled.RuledSpaceAsync<Town>("town", Town.Rules, [await plain.Devices.OwnerCardAsync()]);
        Assert.Contains("would be lost", await RefusalAsync(ruled.Devices.AddAsync((await plain.Devices.WordsAsync())!)));

        Assert.Single(await again.ReadAsync(t => t.Proposals));
        await WarnsAsync("is no owner of it");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_own_space_keeps_its_name_after_a_refused_join_and_a_page_is_warned_of_using_it_after_a_successful_one()
    {
        await FoundAsync();
        var bob = await AppAsync("Bob");
        var own = await NamedAsync(bob, ("private", true), ("rules", Town.Rules));

        await StepAsync(bob, "dead-link");
        Assert.Equal(own, await bob.IdOfAsync("town"));

        await PageStepAsync(bob, "join");
        await CallTable.InvokeAsync(bob.Opened, "ruled.author", Literal.Map.Of(("id", $"{own}")));
        await WarnsAsync("'town' is another space now");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_empty_space_with_an_invitation_keeps_its_name_when_a_page_joins_another()
    {
        await FoundAsync();
        var bob = await AppAsync("Bob");
        await (await bob.RuledSpaceAsync<Town>("town", Town.Rules)).InviteAsync(MemberRight.Write);
        var own = await bob.IdOfAsync("town");

        string invitation = await _town.InviteAsync(MemberRight.Write);
        await CallTable.InvokeAsync(bob.Opened, "peer.named", Literal.Map.Of(("name", "town"), ("type", "space"), ("invitation", invitation)));

        Assert.Equal(own, await bob.IdOfAsync("town"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_second_owner_appoints_a_sealer_after_the_founder_has_left()
    {
        var (ann, bob) = ((HhsNode)(await UserAsync("Ann", isNode: true)).App, await AppAsync("Bob"));
        string[] cards = [await bob.Devices.OwnerCardAsync()];
        var founded = await ann.RuledSpaceAsync<Town>("town", Town.Rules, cards);
        var id = (await founded.ObjectAsync()).Id;
        Assert.Equal(id, (await (await ann.RuledSpaceAsync<Town>("town", Town.Rules, cards)).ObjectAsync()).Id);
        var town = await bob.JoinSpaceAsync<Town>("town", await founded.InviteAsync(MemberRight.Write));
        await town.WhenSyncedAsync(Cancel);
        var group = await founded.ObjectAsync();
        var tooLate = await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => group.SetMemberRightAsync(ann.KeyId, MemberRight.Own));
        Assert.Contains("RuledSpaceAsync", tooLate.Message, StringComparison.Ordinal);
        await ann.DisposeAsync();

        await town.AppointSealerAsync();

        Assert.True(await (await town.TransactAsync((t, tx) => tx.Put(t.Proposals, "p", new("text")))).WhenFinalAsync(Cancel));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(MemberRight.Read)]
    [InlineData(MemberRight.Write)]
    public async Task A_member_who_opens_the_invitation_again_needs_no_peer(MemberRight right)
    {
        await FoundAsync();
        string invitation = await _town.InviteAsync(right);
        await using (var first = await AppAsync("Bob")) await first.JoinSpaceAsync<Town>("town", invitation);

        var bob = Offline("Bob");
        var town = await bob.JoinSpaceAsync<Town>("town", invitation);

        Assert.Empty(bob.Opened.Device.Entrance.Pending);
        Assert.Single(await town.ReadAsync(t => t.Posts));
        Assert.Equal((await bob.JoinAsync(invitation, Cancel)).Id, await NamedAsync(bob, ("invitation", invitation)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_member_is_told_that_another_invitation_does_not_give_its_role()
    {
        await FoundAsync(Town.Rules.Replace("\"after.by == author\"", "\"after.by == author || size(links) > 1\"", StringComparison.Ordinal));
        string own = await _town.InviteAsync(MemberRight.Write), other = await _town.InviteAsync(MemberRight.Write);
        foreach (var link in await (await _town.ObjectAsync()).LinksAsync()) await _town.Map(t => t.Moderators).PutAsync($"{link.Link}", new());
        string plain = await _town.InviteAsync(MemberRight.Write);
        var (bob, cy) = (await AppAsync("Bob"), await AppAsync("Cy"));

        foreach (string invitation in (string[])[own, own, plain, other]) await cy.JoinSpaceAsync<Town>("town", invitation);
        await WarnsAsync("only to a newcomer");

        await bob.JoinSpaceAsync<Town>("town", plain);
        Assert.Contains("only to a newcomer", await RefusalAsync(bob.JoinSpaceAsync<Town>("town", other)));
        await bob.JoinSpaceAsync<Town>("town", other);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_calls_of_a_space_that_cannot_arrive_name_the_error_of_the_connection()
    {
        await FoundAsync();
        var bob = Offline("Bob");
        var town = await bob.JoinSpaceAsync<Town>("town", await _town.InviteAsync());
        await Eventually.Holds(() => bob.Connections is [{ Trouble: not null }], "the dial has failed");

        Assert.EndsWith(NoNetwork, (await Assert.ThrowsAsync<ObjectNotHereException>(() => town.AuthorAsync())).Message);
        Assert.EndsWith(NoNetwork, (await Assert.ThrowsAsync<ObjectNotHereException>(() => town.Map(t => t.Votes).PutAsync("v", new()))).Message);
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
            await (await offline.RuledSpaceAsync<Town>("town")).Map(t => t.Proposals).PutAsync("p", new("text"));
            Assert.Contains("on this device only", await RefusalAsync(offline.SignOutAsync()));
        }

        bob = await AppAsync("Bob");
        Assert.True(await bob.SyncAsync(Hang.Wait, Cancel));
        await bob.SignOutAsync();

        var next = await AppAsync("Bob");
        Assert.NotEqual(key, next.KeyId);
        Assert.Null(await next.IdOfAsync("town"));
        await next.Devices.AddAsync(words);
        Assert.Single(await (await next.RuledSpaceAsync<Town>("town")).ReadAsync(t => t.Proposals));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_only_holder_of_a_phrase_or_of_keys_and_the_sealer_do_not_sign_out()
    {
        await FoundAsync();
        var bob = await AppAsync("Bob");
        await bob.Devices.OwnerCardAsync();
        Assert.Contains("write it down", await RefusalAsync(bob.SignOutAsync()));

        await bob.Devices.ForgetWordsAsync();
        await StepAsync(bob, "join");
        Assert.Contains("type your recovery phrase", await RefusalAsync(bob.SignOutAsync()));

        await _ann.Devices.ForgetWordsAsync();
        Assert.True(await _ann.SyncAsync(Hang.Wait, Cancel));
        Assert.Contains("another sealer", await RefusalAsync(_ann.SignOutAsync()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_refusal_of_a_join_in_the_background_founds_no_space()
    {
        await FoundAsync();
        var bob = await AppAsync("Bob");
        await bob.Opened.Device.JoinAsync(ObjectInvitations.Read(await DeadLinkAsync()), "town", null, Cancel);
        await Eventually.Holds(() => bob.Opened.Device.Entrance.Pending.Count == 0, "the join has ended");

        var town = await bob.RuledSpaceAsync<Town>("town", Town.Rules);

        Assert.Contains("revoked", await RefusalAsync(town.AuthorAsync()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_phrase_of_a_space_without_a_name_is_not_replaced()
    {
        var (page, other) = (Offline("page"), Offline("other"));
        await other.Devices.OwnerCardAsync();
        await CallTable.InvokeAsync(page.Opened, "peer.create", Literal.Map.Of(("type", "space"), ("private", true), ("rules", Town.Rules)));

        Assert.Contains("would be lost", await RefusalAsync(page.Devices.AddAsync((await other.Devices.WordsAsync())!)));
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
        "open" => app.SpaceAsync("town"),
        "found" => app.RuledSpaceAsync<Town>("town", Town.Rules),
        "owners" => app.RuledSpaceAsync<Town>("town", Town.Rules, [await _ann.Devices.OwnerCardAsync()]),
        "join" => app.JoinSpaceAsync<Town>("town", await _town.InviteAsync(MemberRight.Write)),
        "dead-link" => RefusalAsync(app.JoinSpaceAsync<Town>("town", await DeadLinkAsync())),
        _ => (Task)app.Devices.AddAsync((await _ann.Devices.WordsAsync())!),
    });

    private async Task PageStepAsync(HhsPeer app, string step) => await (step switch
    {
        "open" => NamedAsync(app),
        "found" => NamedAsync(app, ("private", true), ("rules", Town.Rules)),
        "owners" => NamedAsync(app, ("private", true), ("rules", Town.Rules), ("owners", CallResults.Texts([await _ann.Devices.OwnerCardAsync()]))),
        "join" => NamedAsync(app, ("invitation", await _town.InviteAsync(MemberRight.Write))),
        "dead-link" => RefusalAsync(NamedAsync(app, ("invitation", await DeadLinkAsync()))),
        _ => (Task)CallTable.InvokeAsync(app.Opened, "person.addDevice", Literal.Map.Of(("words", (await _ann.Devices.WordsAsync())!))),
    });

    private static async Task<ContentHash> NamedAsync(HhsPeer page, params (string, Literal)[] options)
    {
        var told = (Literal.Map)await CallTable.InvokeAsync(page.Opened, "peer.named", Literal.Map.Of([("name", "town"), ("type", "space"), .. options]));
        Assert.Null(told["warning"]);
        return ContentHash.Parse(told.Text("id")!);
    }

    private async Task FoundAsync(string rules = Town.Rules)
    {
        _ann = await AppAsync("Ann");
        _town = await _ann.RuledSpaceAsync<Town>("town", rules);
        await _town.Map(t => t.Posts).PutAsync("welcome", new(await _town.AuthorAsync(), "hello"));
        Assert.True(await _ann.SyncAsync(Hang.Wait, Cancel));
    }

    private async Task<string> DeadLinkAsync()
    {
        string invitation = await _town.InviteAsync(MemberRight.Write);
        await (await _town.ObjectAsync()).CloseLinkAsync(ObjectInvitations.Read(invitation).Link!.KeyId);
        Assert.True(await _ann.SyncAsync(Hang.Wait, Cancel));
        return invitation;
    }

    // The sync lets the background work write whatever it has to write into an unused space.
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
