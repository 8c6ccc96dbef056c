using Hhs.Model;
using Hhs.Model.Dag;

namespace Hhs.Actors.Tests.Private.FormerMembers;

/// <summary>Eve's phone has added Max, and is revoked. Further copies of the revocation neither start nor end a dispute about Max.</summary>
public sealed class LateRevocationTests
{
    private readonly SignedLog _log = new();
    private readonly User _eve = new("Eve"), _max = new("Max"), _reader = new("Rita");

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

    [Fact]
    public void A_removed_manager_cannot_end_a_dispute_by_joining_with_her_phrase_as_a_device()
    {
        var added = AddMaxBesideRevocation();
        _log.Remove(_eve);
        Assert.False(MaxReadsNewPost());

        var opened = _log.Decide(_eve.Device, added, _log.Opening("link"));
        _log.Decide(_eve.Person, _log.JoinOn(opened, new(User.SecretOf("nobody"), _eve.Person), "link"), _eve.Strike);

        Assert.False(MaxReadsNewPost());
    }

    [Fact]
    public void A_demoted_manager_cannot_end_a_dispute_with_her_phrase()
    {
        var added = AddMaxBesideRevocation();
        _log.Decide(_log.Ann.Device, _log.Heads, new AccessChange.Takes(_eve.Person.Id, Right.Manage));

        _log.Decide(_eve.Person, added, _eve.Strike);

        Assert.False(MaxReadsNewPost());
    }

    [Fact]
    public void A_member_who_is_shut_out_cannot_end_the_dispute_by_copying_the_revocation()
    {
        var added = AddMaxBesideRevocation();
        Assert.False(MaxReadsNewPost());

        _log.Decide(_max.Device, added, _eve.Strike);

        Assert.False(MaxReadsNewPost());
    }

    [Fact]
    public void A_present_manager_ends_a_dispute_with_her_phrase()
    {
        var added = AddMaxBesideRevocation();
        Assert.False(MaxReadsNewPost());

        _log.Decide(_eve.Person, added, _eve.Strike);

        Assert.True(MaxReadsNewPost());
    }

    [Theory]
    [InlineData(true, true), InlineData(true, false), InlineData(false, true), InlineData(false, false)]
    public void A_reader_shuts_nobody_out_by_copying_a_former_managers_revocation(bool isRemoved, bool usesNewName)
    {
        _log.Add(_eve, Right.Manage);
        _log.Invite("link");
        var joined = _log.Join(_reader, "link");
        var added = _log.Decide(_eve.Device, joined, AdditionOfMax);
        if (isRemoved) _log.Remove(_reader);
        _log.Remove(_eve);
        _log.Decide(_eve.Person, added, _eve.Strike);
        Assert.True(MaxReadsNewPost());

        var author = usesNewName ? new("nobody") : _reader;
        _log.Decide(author.Device, usesNewName ? _log.JoinOn(joined, author, "link") : joined, _eve.Strike);

        Assert.True(MaxReadsNewPost());
    }

    [Fact]
    public void A_thief_admits_nobody_by_having_a_removed_reader_bring_the_revocation_first()
    {
        _log.Add(_eve, Right.Manage);
        var old = _log.Add(_reader, Right.Read);
        _log.Remove(_reader);
        var beforeRevocation = _log.Heads;
        _log.Decide(_reader.Device, old, _eve.Strike);
        _log.Post(_log.Ann);

        _log.Decide(_eve.Device, _log.Decide(_eve.Device, beforeRevocation, AdditionOfMax), _eve.Strike);

        Assert.False(MaxReadsNewPost());
    }

    private Position AddMaxBesideRevocation()
    {
        var appointed = _log.Add(_eve, Right.Manage);
        _log.Decide(_eve.Device, appointed, _eve.Strike);
        return _log.Decide(_eve.Device, appointed, AdditionOfMax);
    }

    private AccessChange[] AdditionOfMax => [new AccessChange.GrantRight(_max.Person.Id, Right.Write), new AccessChange.AddDevice(_max.Card)];

    private bool MaxReadsNewPost() => _log.Opens(_log.Post(_log.Ann), _max.Device);
}
