using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Tests.Private.FormerMembers;

/// <summary>Eve's phone has added Max. After her removal, Eve revokes that phone on a version that has Max.</summary>
public sealed class LateRevocationTests
{
    private readonly SignedLog _log = new();
    private readonly User _eve = new("Eve"), _max = new("Max");

    [Theory]
    [InlineData(true), InlineData(false)]
    public void A_removed_manager_cannot_give_new_keys_to_a_member_who_is_shut_out(bool usesPhrase)
    {
        var appointed = _log.Add(_eve, Right.Manage);
        var added = _log.Decide(_eve.Device, appointed, AdditionOfMax);
        _log.Decide(_eve.Device, appointed, _eve.Strike);
        _log.Remove(_eve);
        Assert.False(MaxReadsNewPost());

        _log.Decide(usesPhrase ? _eve.Person : _eve.Device, added, _eve.Strike);

        Assert.False(MaxReadsNewPost());
    }

    [Fact]
    public void A_former_manager_who_loses_her_phone_shuts_nobody_out()
    {
        var added = _log.Decide(_eve.Device, _log.Add(_eve, Right.Manage), AdditionOfMax);
        _log.Remove(_eve);

        _log.Decide(_eve.Person, added, _eve.Strike);

        Assert.True(MaxReadsNewPost());
    }

    private Change[] AdditionOfMax => [new Change.GrantRight(_max.Person.Id, Right.Write), new Change.AddDevice(_max.Card)];

    private bool MaxReadsNewPost() => _log.Opens(_log.Post(_log.Ann), _max.Device);
}
