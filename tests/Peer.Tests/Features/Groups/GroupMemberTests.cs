using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Groups;

/// <summary>Apps invite, join, promote and remove the members of a group.</summary>
public sealed class GroupMemberTests : Clubs
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_removed_member_learns_of_it_reads_nothing_new_and_returns_only_by_a_new_invitation()
    {
        var relay = await RelayAsync();
        var bob = Start("bob", relay);
        var ofAnn = await OpenAsync(Start("ann", relay).Groups);
        string invitation = await ofAnn.InviteAsync(MemberRight.Write, uses: 5, cancel: Cancel);
        var (ofBob, ofEve) = (await JoinAsync(bob.Groups, invitation), await JoinAsync(Start("eve").Groups, invitation));
        await ListsAsync(ofAnn, ofEve.Me, MemberRight.Write);
        await FinalAsync(PostAsync(ofBob, "before"));
        bob.Opened.SetOnline(false);
        var late = await PostAsync(ofBob, "late");

        await ofAnn.RemoveAsync(ofBob.Me, cancel: Cancel);
        Assert.Equal(new[] { ofAnn.Me, ofEve.Me }.Order(StringComparer.Ordinal), (await ofAnn.MembersAsync(Cancel)).Select(member => member.Person));
        Assert.Empty(await ofAnn.LinksAsync(Cancel));
        Assert.Contains((await ofAnn.StatusAsync(Cancel)).Troubles, trouble => trouble.Kind == GroupTroubleKind.LinksClosed);
        await FinalAsync(PostAsync(ofAnn, "after"));
        bob.Opened.SetOnline(true);
        await WhenAsync(ofBob, status => status.Access == MemberAccess.Ended);
        Assert.False(await late.WhenFinalAsync(Cancel));
        await ShowsAsync(ofEve, "before", "after");
        Assert.Equal(["before"], await TextsAsync(ofBob));
        await RefusedAsync("removed", () => PostAsync(ofBob, "again"));
        await RefusedAsync("removed", () => JoinAsync(bob.Groups, invitation));

        ofBob = await AdmitAsync(ofAnn, bob.Groups);
        Assert.Empty((await ofAnn.StatusAsync(Cancel)).Troubles);
        await FinalAsync(PostAsync(ofBob, "again"));
        await ShowsAsync(ofBob, "before", "after", "again");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_refused_join_says_why_and_leaves_the_name_free()
    {
        var ofAnn = await OpenAsync((await NodeAsync("ann")).Groups);
        var (bob, eve) = (Start("bob"), Start("eve"));
        string single = await ofAnn.InviteAsync(MemberRight.Read, cancel: Cancel);
        var ofBob = await JoinAsync(bob.Groups, single);
        Assert.Equal(ofBob.Id, (await JoinAsync(bob.Groups, single)).Id);
        await RefusedAsync("used up", () => JoinAsync(eve.Groups, single));

        string closed = await ofAnn.InviteAsync(MemberRight.Write, uses: 2, cancel: Cancel);
        var link = Assert.Single(await ofAnn.LinksAsync(Cancel));
        Assert.Equal(new(link.Link, MemberRight.Write, Uses: 2, Used: 0, ofAnn.Me), link);
        await ofAnn.CloseLinkAsync(link.Link, Cancel);
        await RefusedAsync("closed", () => JoinAsync(eve.Groups, closed));

        string brief = await ofAnn.InviteAsync(MemberRight.Write, expires: TimeSpan.FromMilliseconds(1), cancel: Cancel);
        var secret = ObjectInvitations.Read(brief).Link!;
        await Eventually.Holds(() => InvitationSecret.WhyExpired(secret, DateTimeOffset.UtcNow) is not null, "the invitation has expired");
        await RefusedAsync("expired", () => JoinAsync(eve.Groups, brief));
        await RefusedAsync("expired", () => JoinAsync(Start("dan").Groups, brief));
        Assert.NotEqual(ofAnn.Id, (await OpenAsync(eve.Groups)).Id);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Rights_rise_and_fall_owners_change_by_the_phrase_and_a_member_can_leave()
    {
        var relay = await RelayAsync();
        HhsPeer ann = Start("ann", relay), bob = Start("bob"), eve = Start("eve");
        var ofAnn = await OpenAsync(ann.Groups);
        var (ofBob, ofEve) = (await AdmitAsync(ofAnn, bob.Groups, MemberRight.Read), await AdmitAsync(ofAnn, eve.Groups, MemberRight.Read));
        await RefusedAsync("may not write", () => PostAsync(ofBob, "early"));
        await RefusedAsync("only a manager", () => ofBob.InviteAsync(MemberRight.Read, cancel: Cancel));
        await FinalAsync(PostAsync(await AdmitAsync(ofAnn, eve.Groups), "raised by an invitation"));

        await ofAnn.SetRightAsync(ofBob.Me, MemberRight.Manage, cancel: Cancel);
        await WhenAsync(ofBob, status => status.Access == MemberAccess.Manage);
        await ofBob.SetRightAsync(ofEve.Me, MemberRight.Read, cancel: Cancel);
        await WhenAsync(ofEve, status => status.Access == MemberAccess.Read);
        await ofEve.RemoveAsync(ofEve.Me, cancel: Cancel);
        await RefusedAsync("one owner", () => ofAnn.RemoveAsync(ofAnn.Me, cancel: Cancel));

        string words = (await ann.Devices.WordsAsync(Cancel))!;
        await ann.Devices.ForgetWordsAsync(Cancel);
        await RefusedAsync("recovery phrase", () => ofAnn.SetRightAsync(ofBob.Me, MemberRight.Own, cancel: Cancel));
        await ofAnn.SetRightAsync(ofBob.Me, MemberRight.Own, words, Cancel);
        await WhenAsync(ofBob, status => status.Access == MemberAccess.Own);
        await ofBob.RemoveAsync(ofAnn.Me, cancel: Cancel);
        var last = Assert.Single(await ofBob.MembersAsync(Cancel));
        Assert.Equal((ofBob.Me, MemberRight.Own, $"{bob.KeyId}"), (last.Person, last.Right, Assert.Single(last.Devices)));
        await FinalAsync(PostAsync(ofBob, "the founder has gone"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_removal_and_a_join_say_that_they_wait_for_the_sealer_and_finish_after_a_restart()
    {
        var relay = await StoringRelayAsync();
        var ann = await NodeAsync("ann", relay);
        var ofAnn = await OpenAsync(ann.Groups);
        string bob = (await AdmitAsync(ofAnn, Start("bob").Groups)).Me, invitation = await ofAnn.InviteAsync(MemberRight.Write, cancel: Cancel);
        await relay.DisposeAsync();

        var eve = await NodeAsync("eve");
        await CancelledAsync("the sealer", cancel => ofAnn.RemoveAsync(bob, cancel: cancel));
        await CancelledAsync("the sealer", cancel => eve.Groups.JoinAsync<Club>("club", invitation, cancel));
        await ann.DisposeAsync();
        await eve.DisposeAsync();

        relay = await StoringRelayAsync();
        ofAnn = await OpenAsync((await NodeAsync("ann", relay)).Groups);
        eve = await NodeAsync("eve", relay);
        await Eventually.Holds(
            async () => await ofAnn.MembersAsync(Cancel) is { Count: 2 } members && members.All(member => member.Person != bob), "Eve has replaced Bob");
        var ofEve = await eve.Groups.OpenAsync<Club>("club", cancel: Cancel);
        await WhenAsync(ofEve, status => status.IsReady);
        await FinalAsync(PostAsync(ofEve, "here"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_untyped_calls_for_members_and_invitations_work_on_a_group()
    {
        var relay = await RelayAsync();
        HhsPeer ann = Start("ann", relay), bob = Start("bob", relay);
        var ofAnn = await OpenAsync(ann.Groups);
        await PostAsync(ofAnn, "first");
        var handle = await ann.FollowAsync(ofAnn.Id, Cancel);
        var ofEve = await (await NodeAsync("eve")).JoinAsync(await handle.InviteForAsync("Eve", MemberRight.Read, cancel: Cancel), Cancel);
        Assert.Equal(MemberAccess.Read, (await ofEve.StatusAsync(Cancel)).Access);
        await Eventually.Holds(async () => (await ofAnn.MembersAsync(Cancel)).Any(member => member.Name == "Eve"), "Eve has her name");

        await handle.AddMemberAsync(await bob.Devices.CardAsync(Cancel), MemberRight.Manage, Cancel);
        var ofBob = await JoinAsync(bob.Groups, await handle.InviteAsync(Cancel));
        await WhenAsync(ofBob, status => status is { IsReady: true, Access: MemberAccess.Manage });
        await ShowsAsync(ofBob, "first");
        var person = KeyId.Parse(ofBob.Me);
        await handle.SetMemberRightAsync(person, MemberRight.Read, Cancel);
        await handle.RemoveMemberAsync(bob.KeyId, Cancel);
        await WhenAsync(ofBob, status => status.Access == MemberAccess.Ended);
        await handle.AddKnownMemberAsync(person, cancel: Cancel);
        await WhenAsync(ofBob, status => status.Access == MemberAccess.Write);
        await FinalAsync(PostAsync(ofBob, "back"));

        await WhenAsync(ofAnn, status => status.Unsealed == 0);
        var events = await new GroupHandle(handle).LogAsync(cancel: Cancel);
        Assert.Equal(
            ["create", "open", "join", "give", "take", "take", "give"], events.Seals.Select(seal => seal.Action).Where(action => action is not ("base" or "card")));
        Assert.Contains(events.Writes, write => write.Person == ofAnn.Me && write.IsLive && write.Text.Contains("first", StringComparison.Ordinal));
    }
}
