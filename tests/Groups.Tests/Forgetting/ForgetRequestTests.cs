using Hhs.Model;
using Hhs.Model.Settling;

namespace Hhs.Groups.Tests;

/// <summary>An owner's call to forget, beside a takeover or an upgrade.</summary>
public sealed class ForgetRequestTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void A_call_whose_base_a_takeover_undoes_is_not_done_by_the_base_of_an_earlier_call()
    {
        var ola = _network.Join("ola1", Right.Own);
        Ann.Take("a");
        Forget();
        _network.Disconnect(ola);
        Ann.Free("a");
        Forget();
        Assert.False(Ann.Replica.Parts.Forget.IsUndone);

        _network.Disconnect(Ann);
        TestNetwork.RequireDone(ola.TakeOver(_network.Relay));
        _network.Sync(_network.Relay, ola, Ann);
        _network.Sync(_network.Relay);
        Assert.Equal(ola.Roster.Head.Id, Ann.Roster.Head.Id);
        Assert.True(Ann.Replica.Parts.Forget.IsUndone);

        Forget();
        Assert.False(Ann.Replica.Parts.Forget.IsUndone);
    }

    [Fact]
    public void A_call_on_the_sealing_device_writes_one_base()
    {
        var owner = TestNetwork.Started(sealer: "ann1").Ann;
        owner.Take("a");

        TestNetwork.RequireDone(owner.Do(actions => actions.Forget()));

        Assert.Single(owner.Roster.Present.Bases);
    }

    [Theory]
    [InlineData(false, false), InlineData(false, true), InlineData(true, false), InlineData(true, true)]
    public void A_reason_from_an_upgraded_space_loses_its_quotes_with_that_space(bool hasWrites, bool isAdoptedFirst)
    {
        if (hasWrites) Ann.Take("a");
        if (!isAdoptedFirst) Forget();
        var transaction = SpacePayloads.Transact([], [("Seats", GroupPayloads.Delete("b"))], isReviewed: true);
        var plain = PlainWrite.Create(Ann.Secret, Ann.Replica.Id, 1, JsonText.Write(transaction));
        var (id, reason) = (plain.IdIn(Ann.Replica.Id), (SettledReason.RuleFails)EntryJudge.Refusal("A rule fails."));
        Ann.Replica.Parts.Review.Adopt(new(id, plain, transaction), reason with { Error = "'secret' is no number" }, isShown: true);
        if (isAdoptedFirst) Forget();

        Ann.Replica.Parts.Dropper.OnOldSpaceDeleted();
        Ann.Advance();
        Ann.Restart();
        Assert.Null(Assert.IsType<SettledReason.RuleFails>(Ann.Review[id]).Error);
    }

    private TestNode Ann => _network.Ann;

    private void Forget()
    {
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        _network.Sync(_network.Relay);
    }
}
