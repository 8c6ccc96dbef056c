using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Groups;
using Hhs.Loop;
using Hhs.Model.Types.Space;

namespace Hhs.Peer.Tests.Groups;

/// <summary>A running device shows no erased text, and encrypts nothing for a device that its user has removed.</summary>
public sealed class GroupSecrecyTests : Clubs
{
    private const string Secret = "Eve lives at 12 Elm Street";
    private const string OpenRules = """{ "maps": { "Posts": { "add": {}, "edit": {}, "remove": {} }, "Loans": { "add": {} }, "Accounts": { "add": {} } } }""";

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_does_not_welcome_a_lost_device_of_its_user_that_a_manager_brings_in()
    {
        var relay = await RelayAsync();
        var (laptop, tablet, bob) = (Start("laptop", relay), Start("tablet", relay), Start("bob", relay));
        await laptop.TextAsync("notes", isPrivate: true, Cancel);
        await SyncAsync(laptop);
        string words = (await laptop.Devices.WordsAsync(Cancel))!;
        await tablet.Devices.AddAsync(words, Cancel);
        await SyncAsync(tablet, laptop);
        var card = await tablet.Devices.CardAsync(Cancel);
        await laptop.Devices.RemoveAsync(words, tablet.KeyId, Cancel);

        var club = await laptop.Groups.OpenAsync<Club>("club", Rules, sealer: $"{laptop.KeyId}", Cancel);
        var ofBob = await AdmitAsync(club, bob.Groups);
        await club.SetRightAsync(ofBob.Me, MemberRight.Manage, cancel: Cancel);
        await ListsAsync(ofBob, ofBob.Me, MemberRight.Manage);

        // The call fails if Bob's device gets the strike together with the card.
        var group = await bob.FollowAsync(club.Id, Cancel);
        await Record.ExceptionAsync(() => group.AddMemberAsync(card, MemberRight.Write, cancel: Cancel));

        Assert.Empty(await laptop.Opened.Loop.GetAsync(() =>
        {
            var replica = ((GroupMachine)((FullCopyDriver)laptop.Opened.Replicas.GetOrOpen(club.Id)).Machine.Group!.Machine).Context!.Replica;
            Assert.False(replica.Roster.FindReader(tablet.KeyId)!.IsIn);
            return replica.Roster.Chapters.SelectMany(chapter => replica.Parts.Logs.Chapters.Of(chapter).WelcomesFor(tablet.KeyId)).ToList();
        }));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_review_shows_no_erased_item_without_a_restart()
    {
        var relay = await RelayAsync();
        var (ann, bob) = (Start("ann", relay), Start("bob", relay));
        var club = await ann.Groups.OpenAsync<Club>("club", OpenRules, cancel: Cancel);
        var ofBob = await AdmitAsync(club, bob.Groups);
        await FinalAsync(club.TransactAsync((all, tx) => tx.Put(all.Posts, "edited", new(club.Me, Secret)).Put(all.Posts, "read", new(club.Me, "")), Cancel));
        await ShowsAsync(ofBob, "edited", "read");

        bob.Opened.SetOnline(false);
        await ofBob.Map(all => all.Posts).UpdateAsync("edited", post => post with { ReplyTo = "read" }, Cancel);
        await ofBob.TransactAsync((all, tx) => tx.Require(all.Posts.Is("read", new(club.Me, ""))).Put(all.Loans, "drill", new(ofBob.Me)), Cancel);
        await FinalAsync(club.TransactAsync((all, tx) => tx.Remove(all.Posts, "edited").Put(all.Posts, "read", new(club.Me, Secret)), Cancel));
        await SyncAsync(bob);
        await WhenAsync(ofBob, status => status.Unsealed == 0);
        Assert.Equal(2, await CountQuotingAsync());

        await FinalAsync(club.TransactAsync((all, tx) => tx.Remove(all.Posts, "read"), Cancel));
        await club.ForgetAsync(Cancel);
        await FinalAsync(PostAsync(club, "after"));
        await ShowsAsync(ofBob, "after");

        Assert.Equal(0, await CountQuotingAsync());
        Assert.Equal(2, (await ofBob.ReviewAsync(cancel: Cancel)).Count);

        async Task<int> CountQuotingAsync() => (await ofBob.ReviewAsync(cancel: Cancel)).Count(lost =>
            lost.Reason.Contains(Secret, StringComparison.Ordinal) || lost.ItemsOf(all => all.Posts).Values.Any(post => post.Text == Secret));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_own_erased_write_is_explained_without_its_text()
    {
        var ann = Start("ann");
        var club = await ann.Groups.OpenAsync<Club>("club", OpenRules, cancel: Cancel);
        var write = await PostAsync(club, Secret);
        await FinalAsync(club.TransactAsync((all, tx) => tx.Remove(all.Posts, Secret), Cancel));

        await club.ForgetAsync(Cancel);

        var group = await new DeviceGroups(ann.Opened.Device).OpenAsync("club", Cancel);
        Assert.Empty((await group.AskAsync<Explanation>(new SpaceMessages.Explain(write.Entry), null, Cancel)).Operations);
        Assert.True(await write.WhenFinalAsync(Cancel));
    }

    private static async Task SyncAsync(params HhsPeer[] devices)
    {
        foreach (var device in devices) Assert.True(await device.SyncAsync(Hang.Wait, Cancel));
    }
}
