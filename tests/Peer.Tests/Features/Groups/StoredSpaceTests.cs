using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Model.Json;

namespace Hhs.Peer.Tests.Groups;

/// <summary>A stored space with rules opens as a read-only group, until an owner upgrades it.</summary>
public sealed class StoredSpaceTests : Towns
{
    [Theory(Timeout = Hang.Test)]
    [InlineData("ann", null), InlineData("bob", "unsent of bob"), InlineData("pia", "unsent of pia")]
    public async Task Each_device_shows_the_items_file_review_and_members_offline(string name, string? unsent)
    {
        await ExtractAppsAsync();
        var device = StartStored(name, relay: null);

        var town = await GroupAsync(device.Groups);

        Assert.Equal((Stored.Space, await PersonOfAsync(device)), ($"{town.Id}", town.Me));
        Assert.Equal(new[] { "beach", "first", unsent }.OfType<string>(), (await town.ReadAsync(all => all.Posts, Cancel)).Keys.Order());
        var final = await town.ReadFinalAsync(all => all.Posts, Cancel);
        Assert.Equal(["beach", "first"], final.Keys.Order());
        Assert.Equal(["first"], (await town.Map(all => all.Posts).WhereAsync(post => post.By, Stored.Eve, Cancel)).Keys);
        Assert.Equal("sand", await ContentOfAsync(device, final["beach"].File!));
        var members = await town.MembersAsync(Cancel);
        Assert.Equal(members.Single(member => member.Right == MemberRight.Own).Person, (await town.ReadFinalAsync(all => all.Loans, Cancel))["drill"].By);
        Assert.Equal(MemberRight.Write, members.Single(member => member.Person == Stored.Max).Right);
        Assert.Equal(name == "bob", Assert.Single(await town.ReviewAsync(cancel: Cancel)).IsOwn);
        Assert.Equal(TownRules, await town.RulesAsync(Cancel));
        Assert.Equal(GroupTroubleKind.NeedsUpgrade, Assert.Single((await town.StatusAsync(Cancel)).Troubles).Kind);
        Assert.Empty(device.Opened.Journal.Quarantine);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Each_write_is_refused_with_the_way_to_upgrade_and_stores_nothing()
    {
        await ExtractAppsAsync();
        var bob = StartStored("bob", relay: null);
        var town = await bob.Groups.OpenAsync<Town>("town", TownRules, cancel: Cancel);
        var (posts, lost) = (town.Map(all => all.Posts), Assert.Single(await town.ReviewAsync(cancel: Cancel)));
        var about = Literal.Map.Of(("id", Stored.Space), ("entry", $"{lost.Entry}"));
        int entries = bob.Opened.Journal.ReadIndex(town.Id).Count();
        Func<Task>[] writes =
        [
            () => PostAsync(town, "late"), () => posts.AddAsync(new(town.Me, "late"), Cancel), () => posts.RemoveAsync("beach", Cancel),
            () => posts.PutAsync([new("late", new(town.Me, "late"))], Cancel), () => town.SetRulesAsync(TownRules, cancel: Cancel),
            () => lost.RetryAsync(Cancel), () => lost.DismissAsync(Cancel), () => town.ForgetAsync(Cancel), () => town.TakeOverAsync(null, cancel: Cancel),
            () => CallTable.InvokeAsync(bob.Opened, "space.dismiss", about),
        ];

        foreach (var write in writes) await RefusedAsync("Groups.UpgradeAsync", write);

        Assert.Equal(entries, bob.Opened.Journal.ReadIndex(town.Id).Count());
        await RefusedAsync("Groups.OpenAsync", () => bob.SpaceAsync("town", cancel: Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Unsent_writes_still_reach_the_other_members_and_a_newcomer_gets_everything_from_the_relay()
    {
        var relay = await OpenTownAsync();
        var ann = StartStored("ann", relay);
        var ofAnn = await GroupAsync(ann.Groups);
        using var shown = ofAnn.Map(all => all.Posts).Live();

        await SyncAllAsync(StartStored("bob", relay), StartStored("pia", relay));

        await Eventually.Holds(() => shown.Count == 4, "Ann sees both unsent posts");
        string invitation = await ofAnn.InviteAsync(MemberRight.Read, cancel: Cancel);
        await SyncAllAsync(ann);
        var dan = StartStored("dan", relay);
        var ofDan = await dan.Groups.JoinAsync<Town>("town", invitation, Cancel);
        await Eventually.Holds(async () => (await ofDan.ReadAsync(all => all.Posts, Cancel)).Count == 4, "Dan has all posts");
        Assert.Equal("sand", await ContentOfAsync(dan, Stored.Beach));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Without_the_owner_a_writer_copies_the_space_into_a_group_with_the_unsent_post_and_the_file()
    {
        var relay = await OpenTownAsync();
        var bob = StartStored("bob", relay);
        await RefusedAsync("only an owner", () => bob.Groups.UpgradeAsync("town", cancel: Cancel));

        await bob.Groups.CopyAsync("town", "copy", cancel: Cancel);

        var copy = await bob.Groups.OpenAsync<Town>("copy", cancel: Cancel);
        Assert.Equal(MemberRight.Own, Assert.Single(await copy.MembersAsync(Cancel)).Right);
        await FinalAsync(PostAsync(copy, "new"));
        var dan = StartStored("dan", relay);
        var ofDan = await dan.Groups.JoinAsync<Town>("town", await copy.InviteAsync(MemberRight.Write, cancel: Cancel), Cancel);
        await HasFinalAsync(ofDan, "first", "beach", "unsent of bob", "new");
        Assert.Equal("sand", await ContentOfAsync(dan, Stored.Beach));
        Assert.Equal(Stored.Space, $"{await bob.IdOfAsync("town", Cancel)}");
    }
}
