using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;

namespace Hhs.Peer.Tests.Groups;

/// <summary>The relay that seals a group is restored from an old copy of its folder, and its operator ends the wait at once.</summary>
public sealed class GroupRestoreTests : TroubledClubs
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task A_device_of_the_lost_branch_is_apart_until_a_reload_or_a_takeover_and_its_removal_holds(bool takesOver)
    {
        var relay = await StoringRelayAsync();
        var guests = await FoundAsync(relay, "mia", "bob", "eve");
        await VisitAsync("ann", relay, club => club.SetRightAsync(guests[0], MemberRight.Manage, cancel: Cancel));
        relay = await CopyAsync(relay, from: "relay", to: "backup");
        await VisitAsync("mia", relay, async club =>
        {
            await WhenAsync(club, status => status.Access == MemberAccess.Manage);
            await club.RemoveAsync(guests[2], cancel: Cancel);
            await FinalAsync(PostAsync(club, "without Eve"));
        });
        relay = await CopyAsync(relay, from: "backup", to: "relay");

        var ofBob = await OpenAsync(Start("bob", relay).Groups);
        await FinalAsync(PostAsync(ofBob, "on the other branch"));
        var mia = Start("mia", relay);
        var ofMia = await OpenAsync(mia.Groups);
        await TroubleAsync(ofMia, GroupTroubleKind.Apart);
        await PostAsync(ofMia, "while apart");

        // A reload that was meant for contested items must not give the writes up.
        var refusal = await Assert.ThrowsAsync<HhsException>(() => ofMia.ReloadAsync(cancel: Cancel));
        Assert.Contains("has final changes that the sealer lacks", refusal.Message, StringComparison.Ordinal);
        await ShowsFinalAsync(ofMia, "first", "without Eve");

        var ann = Start("ann", relay);
        var ofAnn = await OpenAsync(ann.Groups);
        await (takesOver ? TakeOverAsync(mia, ofMia, relay, await ann.Devices.WordsAsync(Cancel)) : ofMia.ReloadAsync(lose: true, Cancel));
        await (takesOver ? PutBackAsync(ofBob, "on the other branch") : PutBackAsync(ofMia, "without Eve"));
        foreach (var club in new[] { ofAnn, ofBob, ofMia }) await ShowsFinalAsync(club, "first", "without Eve", "on the other branch", "while apart");
        Assert.DoesNotContain(await ofAnn.MembersAsync(Cancel), member => member.Person == guests[2]);
        var ofEve = await OpenAsync(Start("eve", relay).Groups);
        await WhenAsync(ofEve, status => status.Access == MemberAccess.Ended);
        Assert.Equal(["first"], await TextsAsync(ofEve));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_that_has_dropped_its_lost_writes_lists_their_items_when_it_follows_a_relay_from_before_a_forget()
    {
        var relay = await StoringRelayAsync();
        await FoundAsync(relay, "bob", "cat");
        relay = await CopyAsync(relay, from: "relay", to: "backup");
        await VisitAsync("ann", relay, async (ann, club) =>
        {
            await FinalAsync(PostAsync(club, "second"));
            var wish = await OnReplicaAsync(ann, club, replica => replica.Actions.Forget());
            await Eventually.Holds(() => OnReplicaAsync(ann, club, _ => wish.IsDone), "the group has forgotten");
            return wish;
        });
        await VisitAsync("bob", relay, club => FinalAsync(PostAsync(club, "third")));
        relay = await CopyAsync(relay, from: "backup", to: "relay");

        // Cat has not seen the forgetting. She comes first, so the relay seals her write on the old state.
        await VisitAsync("cat", relay, club => FinalAsync(PostAsync(club, "of Cat")));
        var ofBob = await OpenAsync(Start("bob", relay).Groups);
        await PostAsync(ofBob, "waiting");
        await TroubleAsync(ofBob, GroupTroubleKind.Apart);
        await ofBob.ReloadAsync(lose: true, Cancel);
        var review = await ofBob.ReviewAsync(cancel: Cancel);
        Assert.Equal(["second", "third"], review.SelectMany(entry => entry.ItemsOf(all => all.Posts)).Select(post => post.Value.Text).Order());

        var (ofAnn, ofCat) = (await OpenAsync(Start("ann", relay).Groups), await OpenAsync(Start("cat", relay).Groups));
        await TroubleAsync(ofAnn, GroupTroubleKind.Apart);
        await ofAnn.ReloadAsync(lose: true, Cancel);
        string[] texts = ["first", "waiting", "of Cat"];
        foreach (var club in new[] { ofAnn, ofBob, ofCat }) await ShowsFinalAsync(club, texts);
        await WhenAsync(ofBob, status => status.Troubles.Count == 0);
        await ShowsFinalAsync(await AdmitAsync(ofAnn, Start("dan").Groups), texts);
    }

    // Stops the relay, replaces one folder by a copy of another, and starts the relay again.
    private async Task<HhsNode> CopyAsync(HhsNode relay, string from, string to)
    {
        await relay.DisposeAsync();
        CopyFolder(from, to);
        var started = await StoringRelayAsync();
        await started.Peers.ResumeSealingAsync(Cancel);
        return started;
    }
}
