using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private.FormerMembers;

/// <summary>The manager Max removes the writer Eve, who then revokes her own device on an old version, to void her items.</summary>
public sealed class RepeatedRemovalTests
{
    private readonly SignedLog _log = new();
    private readonly User _max = new("Max"), _eve = new("Eve");
    private readonly Position _beforeItem, _item;

    public RepeatedRemovalTests()
    {
        _log.Add(_max, Right.Manage);
        _beforeItem = _log.Add(_eve, Right.Write);
        _log.Post(_eve);
        _item = _log.Heads;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_items_stay_once_an_owner_has_synced_after_the_removal(bool isOnlyDemoted)
    {
        var ann = new UpkeepDevice(_log);
        MaxTakes(isOnlyDemoted ? Right.Write : Right.Read);
        ann.Sync();

        _log.Decide(_eve.Person, _beforeItem, _eve.Strike);
        ann.Receive();

        Assert.True(ann.Counts(_item));
    }

    [Fact]
    public void The_items_return_if_the_revocation_reaches_the_owner_together_with_the_removal()
    {
        var ann = new UpkeepDevice(_log);
        MaxTakes(Right.Read);
        _log.Decide(_eve.Person, _beforeItem, _eve.Strike);
        _log.Post(_max);
        ann.Receive();
        Assert.False(ann.Counts(_item));

        ann.Sync();

        Assert.Equal((true, Right.None), (ann.Counts(_item), ann.RightOf(_eve)));
    }

    [Fact]
    public void A_revocation_from_before_the_removal_still_voids_the_writes_of_a_thief()
    {
        var ann = new UpkeepDevice(_log);
        _log.Decide(_eve.Person, _beforeItem, _eve.Strike);
        MaxTakes(Right.Read);

        ann.Sync();

        Assert.False(ann.Counts(_item));
    }

    [Fact]
    public void A_manager_can_add_the_writer_again_beside_the_repeated_removal()
    {
        var ann = new UpkeepDevice(_log);
        MaxTakes(Right.Read);
        Assert.NotEqual(0, ann.Sync());

        _log.Run(_max, new MemberMessages.LetInKnown(_eve.Person.Id, Right.Write));
        ann.Sync();

        Assert.Equal(Right.Write, ann.RightOf(_eve));
    }

    [Fact]
    public void A_removal_is_repeated_once_and_only_by_an_owner_and_never_if_an_owner_wrote_it()
    {
        var bob = new User("Bob");
        _log.Add(bob, Right.Write);
        var removed = _log.Remove(bob);
        Assert.Equal(removed, _log.Tend(_log.Ann));

        MaxTakes(Right.Read);
        var byMax = _log.Heads;
        Assert.Equal(byMax, _log.Tend(_max));
        var repeated = _log.Tend(_log.Ann);
        Assert.NotEqual(byMax, repeated);
        Assert.Equal(repeated, _log.Tend(_log.Ann));
    }

    private void MaxTakes(Right right) => _log.Run(_max, new MemberMessages.Decide(new AccessChange.Takes(_eve.Person.Id, right)));
}
