using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;

namespace Hhs.Peer.Tests.Groups;

/// <summary>A sealer starts from an old copy of its folder, and waits for the members' devices.</summary>
public sealed class GroupWaitTests : TroubledClubs
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_copied_relay_keeps_a_final_loan_and_a_removal_although_the_others_come_first()
    {
        var relay = await StoringRelayAsync();
        var guests = await FoundAsync(relay, "bob", "cy", "eve");
        await relay.DisposeAsync();
        CopyFolder("relay", "backup");
        relay = await StoringRelayAsync();
        await VisitAsync("bob", relay, club => FinalAsync(BorrowAsync(club, "saw")));
        await VisitAsync("ann", relay, club => club.RemoveAsync(guests[2], cancel: Cancel));
        await relay.DisposeAsync();
        CopyFolder("backup", "relay");
        relay = await StoringRelayAsync();

        var (cy, eve) = (Start("cy", relay), Start("eve", relay));
        var (ofCy, ofEve) = (await OpenAsync(cy.Groups), await OpenAsync(eve.Groups));
        var loan = await BorrowAsync(ofCy, "saw");
        await PostAsync(ofCy, "about Eve");
        await TroubleAsync(ofCy, GroupTroubleKind.Waiting);
        await SyncAsync(cy);
        await SyncAsync(eve);
        Assert.Equal(2, (await ofCy.StatusAsync(Cancel)).Unsealed);
        await VisitAsync("ann", relay, club => TroubleAsync(club, GroupTroubleKind.Waiting));
        var ofBob = await OpenAsync(Start("bob", relay).Groups);

        Assert.False(await loan.WhenFinalAsync(Cancel));
        await ShowsFinalAsync(ofBob, "first", "about Eve");
        await WhenAsync(ofCy, status => status.Troubles.Count == 0);
        await WhenAsync(ofEve, status => status.Access == MemberAccess.Ended);
        Assert.Equal(["first"], await TextsAsync(ofEve));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_copied_app_that_seals_names_the_missing_member_and_gets_its_own_post_back_from_her()
    {
        var ann = await NodeAsync("ann");
        string bob;
        await using (var guest = Start("bob", ann)) bob = (await AdmitAsync(await OpenAsync(ann.Groups), guest.Groups)).Me;
        await ann.DisposeAsync();
        CopyFolder("ann", "backup");
        ann = await NodeAsync("ann");
        await FinalAsync(PostAsync(await OpenAsync(ann.Groups), "lost"));
        await using (var guest = Start("bob", ann)) await ShowsFinalAsync(await OpenAsync(guest.Groups), "lost");
        await ann.DisposeAsync();

        ann = await NodeAsync("backup");
        var ofAnn = await OpenAsync(ann.Groups);
        await PostAsync(ofAnn, "later");
        Assert.Equal([bob], (await TroubleAsync(ofAnn, GroupTroubleKind.Waiting)).People);
        var ofBob = await OpenAsync(Start("bob", ann).Groups);

        foreach (var club in new[] { ofAnn, ofBob }) await ShowsFinalAsync(club, "later", "lost");
    }
}
