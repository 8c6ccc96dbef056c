using Hhs.Actors.Node;
using Hhs.Groups;

namespace Hhs.Peer.Tests.Groups;

/// <summary>An owner takes over on a device that has missed another owner's call to forget.</summary>
public sealed class GroupAheadTests : TroubledClubs
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(true), InlineData(false)]
    public async Task The_owner_who_has_the_dropped_writes_keeps_them_by_a_takeover_or_gives_them_up_by_a_reload(bool keeps)
    {
        var (lost, next) = (await RelayAsync(), await RelayAsync());
        var guests = await FoundAsync(lost, "bob");
        await VisitAsync("ann", lost, club => club.SetRightAsync(guests[0], MemberRight.Own, cancel: Cancel));
        await VisitAsync("bob", lost, async club => await WhenAsync(club, status => status.Access == MemberAccess.Own));
        await VisitAsync("ann", lost, async club =>
        {
            await FinalAsync(PostAsync(club, "dropped"));
            await club.ForgetAsync(Cancel);
        });
        await lost.DisposeAsync();

        var bob = Start("bob");
        var ofBob = await OpenAsync(bob.Groups);
        await TakeOverAsync(bob, ofBob, next);
        await FinalAsync(PostAsync(ofBob, "later"));
        var ann = Start("ann", next);
        var ofAnn = await OpenAsync(ann.Groups);
        await TroubleAsync(ofAnn, GroupTroubleKind.Ahead);

        // A reload that was meant for contested items must not give the writes up.
        var refusal = await Assert.ThrowsAsync<HhsException>(() => ofAnn.ReloadAsync(cancel: Cancel));
        Assert.Contains("has final writes that a takeover lacks", refusal.Message, StringComparison.Ordinal);

        await (keeps ? TakeOverAsync(ann, ofAnn, next) : ofAnn.ReloadAsync(lose: true, Cancel));
        Assert.DoesNotContain((await ofAnn.StatusAsync(Cancel)).Troubles, trouble => trouble.Kind == GroupTroubleKind.Ahead);
        foreach (var club in new[] { ofAnn, ofBob }) await ShowsFinalAsync(club, keeps ? ["first", "dropped", "later"] : ["first", "later"]);
    }
}
