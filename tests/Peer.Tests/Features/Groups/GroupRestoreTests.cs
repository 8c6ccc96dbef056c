using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;

namespace Hhs.Peer.Tests.Groups;

/// <summary>The relay that seals a group is restored from an old copy of its folder.</summary>
public sealed class GroupRestoreTests : TroubledClubs
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_fork_pauses_the_group_until_an_owners_device_has_synced_and_an_undone_removal_holds()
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
        var ofMia = await OpenAsync(Start("mia", relay).Groups);
        await TroubleAsync(ofBob, GroupTroubleKind.Paused);
        await TroubleAsync(ofMia, GroupTroubleKind.Paused);
        await PostAsync(ofBob, "in the pause");

        var ofAnn = await OpenAsync(Start("ann", relay).Groups);
        await PutBackAsync(ofMia);
        foreach (var club in new[] { ofAnn, ofBob, ofMia }) await ShowsFinalAsync(club, "first", "without Eve", "on the other branch", "in the pause");
        Assert.DoesNotContain(await ofAnn.MembersAsync(Cancel), member => member.Person == guests[2]);
        var ofEve = await OpenAsync(Start("eve", relay).Groups);
        await WhenAsync(ofEve, status => status.Access == MemberAccess.Ended);
        Assert.Equal(["first"], await TextsAsync(ofEve));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task A_relay_from_before_a_forget_heals_when_an_owners_device_has_synced(bool hasForked)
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

        // Cat has not seen the forgetting. If she comes first, the relay seals her write on the old state.
        if (hasForked) await VisitAsync("cat", relay, club => FinalAsync(PostAsync(club, "of Cat")));
        var ofBob = await OpenAsync(Start("bob", relay).Groups);
        await PostAsync(ofBob, "waiting");
        if (hasForked) await TroubleAsync(ofBob, GroupTroubleKind.Paused);
        var ofCat = await OpenAsync(Start("cat", relay).Groups);
        if (hasForked) await TroubleAsync(ofCat, GroupTroubleKind.Paused);
        else await PostAsync(ofCat, "of Cat");

        var ofAnn = await OpenAsync(Start("ann", relay).Groups);
        if (hasForked) await PutBackAsync(ofCat);
        string[] texts = ["first", "second", "third", "waiting", "of Cat"];
        foreach (var club in new[] { ofAnn, ofBob, ofCat }) await ShowsFinalAsync(club, texts);
        await WhenAsync(ofBob, status => status.Troubles.Count == 0);
        await ShowsFinalAsync(await AdmitAsync(ofAnn, Start("dan").Groups), texts);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_owner_who_was_away_for_thirty_days_is_asked_before_a_repair()
    {
        var relay = await StoringRelayAsync();
        await using (var first = await NodeAsync("ann", relay))
        await using (var bob = Start("bob", relay))
            await FinalAsync(PostAsync(await AdmitAsync(await OpenAsync(first.Groups), bob.Groups), "first"));
        relay = await CopyAsync(relay, from: "relay", to: "backup");
        await VisitAsync("bob", relay, club => FinalAsync(PostAsync(club, "of Bob")));
        relay = await CopyAsync(relay, from: "backup", to: "relay");

        var ann = Ended(await HhsNode.StartAsync(new() { DataDirectory = FolderOf("ann"), Peers = [relay.Address()], Clock = new NextMonth() }));
        var ofAnn = await OpenAsync(ann.Groups);
        await FinalAsync(PostAsync(ofAnn, "of Ann"));
        var ofBob = await OpenAsync(Start("bob", relay).Groups);
        Assert.Contains("away for thirty days", (await TroubleAsync(ofAnn, GroupTroubleKind.Paused)).Text, StringComparison.Ordinal);

        await GroupTakeover.TakeOverAsync(await ann.OpenAsync(ofAnn.Id, Cancel), $"{relay.KeyId}", words: null, Cancel);
        await PutBackAsync(ofBob);
        await ShowsFinalAsync(ofBob, "first", "of Ann", "of Bob");
    }

    private static async Task PutBackAsync(IGroup<Club> group)
    {
        var entries = group.WatchReviewAsync(Cancel).SelectMany(review => review);
        await (await entries.FirstAsync(entry => entry.ItemsOf(club => club.Posts).Count > 0)).RetryAsync(Cancel);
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

    private sealed class NextMonth : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => System.GetUtcNow().AddDays(32);
    }
}
