using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Groups;

/// <summary>A user's further devices and her recovery phrase get her groups, and a lost device loses them.</summary>
public sealed class GroupDeviceTests : Clubs
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task The_phrase_and_the_relay_alone_let_a_new_device_read_and_write(bool isGuestOnNode)
    {
        var relay = await RelayAsync();
        string words, me;
        await using (var ann = Start("ann", relay))
        await using (var bob = Start("bob", relay))
        {
            var ofAnn = await OpenAsync(ann.Groups);
            await FinalAsync(PostAsync(ofAnn, "first"));
            var ofBob = await AdmitAsync(ofAnn, bob.Groups);
            await ofAnn.InviteAsync(MemberRight.Read, cancel: Cancel);
            await ofAnn.CloseLinkAsync(Assert.Single(await ofAnn.LinksAsync(Cancel)).Link, Cancel);
            await FinalAsync(PostAsync(ofBob, "in a later chapter"));
            (words, me) = isGuestOnNode ? (await WordsAsync(bob), ofBob.Me) : (await WordsAsync(ann), ofAnn.Me);
            await SyncAsync(ann, bob);
        }

        var (found, devices, groups) = await StartNewAsync();
        var restored = await devices.AddAsync(words, Cancel);
        await found.DisposeAsync();

        // The phrase is not stored, so after a restart the device must have keys of its own.
        (_, _, groups) = await StartNewAsync();
        var club = await groups.OpenAsync<Club>("club", cancel: Cancel);
        Assert.Equal([club.Id], restored);
        Assert.Equal(me, club.Me);
        Assert.Equal(["first", "in a later chapter"], await TextsAsync(club));
        await FinalAsync(PostAsync(club, "recovered"));

        async Task<(IAsyncDisposable, UserDevices, UserGroups)> StartNewAsync()
        {
            if (isGuestOnNode && await NodeAsync("new", relay) is var node) return (node, node.Devices, node.Groups);
            var peer = Start("new", relay);
            return (peer, peer.Devices, peer.Groups);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_second_device_gets_a_later_group_loses_it_by_its_removal_and_returns_by_the_phrase()
    {
        var relay = await RelayAsync();
        var (laptop, tablet) = (Start("laptop", relay), Start("tablet", relay));
        string words = await PairAsync(laptop, tablet);
        var onLaptop = await OpenAsync(laptop.Groups);
        await FinalAsync(PostAsync(onLaptop, "first"));
        await SyncAsync(laptop, tablet);
        var onTablet = await OpenAsync(tablet.Groups);
        Assert.Equal(onLaptop.Id, onTablet.Id);
        await ShowsAsync(onTablet, "first");
        await FinalAsync(PostAsync(onTablet, "second"));

        // A release without groups would fetch the object of any field whose name starts with an id.
        var fields = (await laptop.Opened.PrivateIndex.Home.ReadAsync()).Fields.Where(field => field.Object == onLaptop.Id);
        Assert.Equal([$"group:{onLaptop.Id}"], fields.Select(field => field.Kind).Distinct());

        Assert.Contains(onLaptop.Id, await laptop.Devices.RemoveAsync(words, tablet.KeyId, Cancel));
        await FinalAsync(PostAsync(onLaptop, "secret"));
        await WhenAsync(onTablet, status => status.Access == MemberAccess.Ended);
        Assert.Equal(["first", "second"], await TextsAsync(onTablet));

        // A strike closes the person's invitations, so a group that never had the tablet must get none.
        var choir = await laptop.Groups.OpenAsync<Club>("choir", Rules, cancel: Cancel);
        await choir.InviteAsync(MemberRight.Write, cancel: Cancel);
        await laptop.Opened.PrivateIndex.Home.UpdateAsync();
        await FinalAsync(PostAsync(choir, "welcome"));
        Assert.Single(await choir.LinksAsync(Cancel));

        await laptop.DisposeAsync();
        await tablet.Devices.AddAsync(words, Cancel);
        Assert.Equal(["first", "second", "secret"], await TextsAsync(onTablet));
        await FinalAsync(PostAsync(onTablet, "found again"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_removal_that_the_sealer_has_not_seen_is_reported_and_sealed_later()
    {
        var relay = await RelayAsync();
        var (laptop, tablet) = (Start("laptop", relay), Start("tablet", relay));
        var onLaptop = await OpenAsync(laptop.Groups);
        string words = await PairAsync(laptop, tablet);
        var onTablet = await OpenAsync(tablet.Groups);
        await SyncAsync(tablet, laptop);
        await laptop.DisposeAsync();

        await using (var offline = Start("laptop"))
            await RefusedAsync("club: the removal is stored, but not sealed yet", () => offline.Devices.RemoveAsync(words, tablet.KeyId, Cancel));
        Assert.Equal(onLaptop.Id, onTablet.Id);
        Assert.Equal(MemberAccess.Own, (await onTablet.StatusAsync(Cancel)).Access);

        Start("laptop", relay).Opened.SetOnline(true);
        await WhenAsync(onTablet, status => status.Access == MemberAccess.Ended);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_strikes_a_lost_one_in_a_group_that_the_removing_device_lacks()
    {
        var relay = await RelayAsync();
        var (laptop, tablet, phone) = (Start("laptop", relay), Start("tablet", relay), Start("phone", relay));
        var onLaptop = await OpenAsync(laptop.Groups);
        string words = await PairAsync(laptop, tablet);
        await phone.Devices.AddAsync(words, Cancel);
        await SyncAsync(tablet, phone);
        await phone.Opened.Device.DropAsync(onLaptop.Id, Cancel);

        Assert.DoesNotContain(onLaptop.Id, await phone.Devices.RemoveAsync(words, tablet.KeyId, Cancel));
        await SyncAsync(phone, laptop);
        await WhenAsync(await OpenAsync(tablet.Groups), status => status.Access == MemberAccess.Ended);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_member_who_is_added_by_a_card_brings_her_phrase_and_after_a_return_her_other_device()
    {
        var relay = await RelayAsync();
        var (ann, laptop, tablet) = (Start("ann", relay), Start("laptop", relay), Start("tablet", relay));
        await PairAsync(laptop, tablet);
        var ofAnn = await OpenAsync(ann.Groups);
        var (group, card) = (await ann.FollowAsync(ofAnn.Id, Cancel), await laptop.Devices.CardAsync(Cancel));
        await group.AddMemberAsync(card, MemberRight.Write, cancel: Cancel);
        var onLaptop = await laptop.FollowAsync(ofAnn.Id, Cancel);
        await onLaptop.WhenHereAsync(Cancel);
        await Eventually.Holds(async () => (await OwnGroups.StateAsync(onLaptop)).HasPhrase, "the phrase is a reader");
        await Eventually.Holds(HasTabletAsync, "the tablet is in");

        await ofAnn.RemoveAsync($"{await laptop.Devices.PersonIdAsync(Cancel)}", cancel: Cancel);
        Assert.False(await HasTabletAsync());
        await laptop.Groups.JoinAsync<Club>("club", await ofAnn.InviteAsync(MemberRight.Write, cancel: Cancel), Cancel);
        await Eventually.Holds(HasTabletAsync, "the tablet is in again");

        async Task<bool> HasTabletAsync()
        {
            await laptop.Opened.PrivateIndex.Home.UpdateAsync(onlyIfChanged: true);
            return (await group.MembersAsync(Cancel)).Any(member => member.Devices.Contains(tablet.KeyId));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Typing_a_phrase_replaces_empty_groups_and_is_refused_if_a_used_one_would_be_lost()
    {
        var relay = await RelayAsync();
        var (laptop, tablet, other) = (Start("laptop", relay), Start("tablet", relay), Start("other", relay));
        var onLaptop = await OpenAsync(laptop.Groups);
        await FinalAsync(PostAsync(onLaptop, "first"));
        await OpenAsync(tablet.Groups);
        var emptyChoir = await tablet.Groups.OpenAsync<Club>("choir", Rules, cancel: Cancel);

        string words = await PairAsync(laptop, tablet);
        await ShowsAsync(await OpenAsync(tablet.Groups), "first");
        var choir = await tablet.Groups.OpenAsync<Club>("choir", cancel: Cancel);
        Assert.Equal(onLaptop.Me, choir.Me);
        Assert.False(tablet.Opened.Journal.Contains(emptyChoir.Id, emptyChoir.Id));
        await FinalAsync(PostAsync(choir, "sing"));

        await PostAsync(await OpenAsync(other.Groups), "mine");
        await RefusedAsync("has not been written down", () => other.Devices.AddAsync(words, Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_new_phrase_leaves_a_group_alone_and_says_that_the_old_one_opens_it()
    {
        var ann = Start("ann");
        var before = await OpenAsync(ann.Groups);
        var outcome = Assert.Single(await ann.Devices.UseNewWordsAsync(await ann.Devices.NewWordsAsync(Cancel), move: true, cancel: Cancel));
        Assert.Equal(new(before.Id, "club") { OldWordsOpen = true }, outcome with { Problem = null });
        Assert.StartsWith("The old phrase still opens and owns this group.", outcome.Problem, StringComparison.Ordinal);

        var after = await OpenAsync(ann.Groups);
        Assert.Equal((before.Id, before.Me), (after.Id, Assert.Single(await after.MembersAsync(Cancel)).Person));
        await FinalAsync(PostAsync(after, "as the old person"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_sealer_may_not_sign_out_and_a_group_with_an_unsent_write_may_not_be_dropped()
    {
        var relay = await RelayAsync();
        var (ann, bob) = (Start("ann", relay), Start("bob", relay));
        await ann.Groups.OpenAsync<Club>("club", Rules, sealer: $"{ann.KeyId}", Cancel);
        await ann.Devices.ForgetWordsAsync(Cancel);
        await RefusedAsync("makes the changes of 'club' final", () => ann.SignOutAsync());

        var ofBob = await OpenAsync(bob.Groups);
        await bob.Devices.ForgetWordsAsync(Cancel);
        await SyncAsync(bob);
        bob.Opened.SetOnline(false);
        await PostAsync(ofBob, "unsent");
        await RefusedAsync("last copy", () => bob.DropIfSyncedAsync(ofBob.Id, Cancel));
        await SyncAsync(bob);
        await bob.SignOutAsync();
    }

    private static async Task<string> WordsAsync(HhsPeer device) => (await device.Devices.WordsAsync(Cancel))!;

    private static async Task SyncAsync(params HhsPeer[] devices)
    {
        foreach (var device in devices) Assert.True(await device.SyncAsync(Hang.Wait, Cancel));
    }

    // The private object gives the user a home, even if she has no group yet.
    private static async Task<string> PairAsync(HhsPeer first, HhsPeer second)
    {
        await first.TextAsync("notes", isPrivate: true, Cancel);
        await SyncAsync(first);
        string words = await WordsAsync(first);
        await second.Devices.AddAsync(words, Cancel);
        await SyncAsync(second, first);
        return words;
    }
}
