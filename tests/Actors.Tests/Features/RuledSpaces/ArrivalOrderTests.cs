using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Tests.Sealers;

/// <summary>Of two competing transactions, the first to reach the sealer wins.</summary>
public sealed class ArrivalOrderTests
{
    [Theory]
    [InlineData(2), InlineData(64)]
    public void Earlier_claims_beat_later_ones_on_an_old_version_also_after_a_restart(int tipsMax)
    {
        var ann = SealingDevice.Founder(tipsMax);
        var bob = ann.Add();
        var (early, late) = Compete(bob, bob.Log.Frontier);
        ann.Receive(bob);
        ann.Restart();
        ann.ReportSynced();

        Assert.Equal(Rounds + 1, ann.Idle());
        bob.Receive(ann);
        AssertFinal(bob, early, late);
        Assert.Empty(bob.Equivocations);
        Assert.Empty(ann.Warnings);
    }

    [Fact]
    public void Many_unrelated_branches_get_a_limited_number_of_seals_and_do_not_change_the_winners()
    {
        var ann = SealingDevice.Founder();
        var bob = ann.Add();
        var start = bob.Log.Frontier;
        for (int i = 0; i < SealPlan.PartsMax + 20; i++) bob.Note(start);
        var (early, late) = Compete(bob, start);
        ann.Receive(bob);
        ann.ReportSynced();

        Assert.Equal(SealPlan.PartsMax, ann.Idle());
        AssertFinal(ann, early, late);
        Assert.Equal(0, ann.Sealer.Unsealed);
    }

    [Fact]
    public void An_appointment_leaves_competing_claims_to_the_new_sealer()
    {
        var ann = SealingDevice.Founder();
        var bob = ann.Add();
        var (early, late) = Compete(bob, bob.Log.Frontier);
        bob.Write(new SealMessages.Appoint("") { By = ann.Phrase });
        bob.ReportSynced();
        bob.Idle();
        ann.Receive(bob);
        AssertFinal(ann, early, late);
    }

    [Fact]
    public void The_first_of_several_seals_knows_a_removal_that_arrived_last()
    {
        var ann = SealingDevice.Founder();
        var (eve, bob, manager) = (ann.Add(), ann.Add(), ann.Add(Right.Manage));
        var ignored = eve.Note();
        var (early, late) = Compete(bob, bob.Log.Frontier);
        manager.Write(new LinkMessages.SendAway(eve.Person));
        foreach (var sender in (SealingDevice[])[eve, bob, manager]) ann.Receive(sender);
        ann.ReportSynced();
        ann.Idle();
        AssertFinal(ann, early, [ignored, .. late]);
    }

    // By their hashes, almost each late claim would win.
    private static (ContentHash[] Early, ContentHash[] Late) Compete(SealingDevice device, Position old)
    {
        ContentHash[] early = [.. Enumerable.Range(0, Rounds).Select(round => device.WriteUnchecked(Claim(round)))];
        ContentHash[] late = [.. Enumerable.Range(0, Rounds).Select(round => device.WriteUnchecked(Claim(round), old))];
        return (early, late);
    }

    private static Literal.Map Claim(int round)
    {
        var put = RuledPayloads.Put($"tool {round}", Literal.Map.Of(("by", Guid.NewGuid().ToString())));
        return SpacePayloads.Transact([], [("Loans", put)], isReviewed: true);
    }

    private static void AssertFinal(SealingDevice device, ContentHash[] winners, ContentHash[] losers)
    {
        Assert.All(winners, claim => Assert.True(device.IsFinal(claim) && device.IsLive(claim)));
        Assert.All(losers, claim => Assert.True(device.IsFinal(claim) && !device.IsLive(claim)));
    }

    private const int Rounds = 20;
}
