using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Groups;
using Hhs.Model.Hashing;

namespace Hhs.Peer.Tests.Groups;

/// <summary>An app asks for the verdicts on its writes long after they have become final.</summary>
public sealed class GroupVerdictTests : Clubs
{
    private const int ManyWrites = 300;

    [Theory(Timeout = Hang.Test), InlineData(true), InlineData(false)]
    public async Task Outcomes_keep_their_verdicts_after_the_group_has_forgotten(bool isNode)
    {
        var relay = await RelayAsync();
        var club = await OpenAsync(isNode ? (await NodeAsync("ann", relay)).Groups : Start("ann", relay).Groups);
        var outcomes = await PostManyAsync(club);

        await club.ForgetAsync(Cancel);

        foreach (var outcome in outcomes) Assert.True(await outcome.WhenFinalAsync(Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_member_who_was_away_finds_her_verdicts_by_their_ids_after_a_restart_but_not_their_contents()
    {
        var relay = await RelayAsync();
        var (ofAnn, bob) = (await OpenAsync(Start("ann", relay).Groups), Start("bob", relay));
        var ofBob = await AdmitAsync(ofAnn, bob.Groups);
        bob.Opened.SetOnline(false);
        var lost = await ofBob.TransactAsync((all, tx) => tx.Put(all.Loans, "drill", new(ofBob.Me)), OnConflict.Void, Cancel);
        await FinalAsync(BorrowAsync(ofAnn, "drill"));
        bob.Opened.SetOnline(true);
        var first = (await PostManyAsync(ofBob))[0];
        await bob.DisposeAsync();
        await FinalAsync(PostAsync(ofAnn, "missed"));
        await ofAnn.ForgetAsync(Cancel);
        await using (var back = Start("bob", relay))
        {
            await FinalAsync(PostAsync(await OpenAsync(back.Groups), "back"));
            Assert.True(await back.SyncAsync(Hang.Wait, Cancel));
        }

        var group = new SpaceHandle(await Start("bob", relay).FollowAsync(ofAnn.Id, Cancel), null);

        Assert.True(await (await group.OutcomeOfAsync(first.Entry)).WhenFinalAsync(Cancel));
        Assert.False(await (await group.OutcomeOfAsync(lost.Entry)).WhenFinalAsync(Cancel));
        Assert.True(await group.ExplainAsync(first.Entry, Cancel) is { IsFinal: true, Verdict.IsLive: true, Operations: [] });
        await Assert.ThrowsAsync<HhsException>(() => group.OutcomeOfAsync(ContentHash.Of([])));
    }

    private static async Task<TransactionOutcome[]> PostManyAsync(IGroup<Club> club)
    {
        var outcomes = await Task.WhenAll(Enumerable.Range(0, ManyWrites).Select(n => PostAsync(club, $"post {n}")));
        await WhenAsync(club, status => status.Unsealed == 0);
        return outcomes;
    }
}
