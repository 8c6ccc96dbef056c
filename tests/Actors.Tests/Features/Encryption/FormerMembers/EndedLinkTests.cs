using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private.FormerMembers;

/// <summary>Ann removes Eve without a sync. That costs the other guests nothing, and Eve gets no key under any name.</summary>
public sealed class EndedLinkTests
{
    private const long RemovalTime = 1_800_000_000_000;

    private readonly SignedLog _log = new();
    private readonly User _carl = new("Carl"), _eve = new("Eve"), _max = new("Max"), _alias = new("Eve's other name");

    private User Ann => _log.Ann;

    private MemberRoster Roster => new(_log.Outer, _log.Log.FrontierVersion);

    [Theory]
    [InlineData("used"), InlineData("seen")]
    public void A_guest_who_joined_before_the_removal_keeps_the_items_and_reads_after_the_sync(string link)
    {
        var before = AdmitEve();
        Join(_carl, link, before, RemovalTime - 1);
        _log.Post(_carl);
        int item = _log.Log.Count - 1;
        RemoveEve(Ann, before);
        var secret = _log.Post(Ann);

        _log.Tend(Ann);

        Assert.True(_log.Outer.JudgeFrom(_log.Log.FrontierVersion).Counts(item));
        Assert.True(_log.Opens(secret, _carl.Device));
        Assert.Empty(Roster.ShutOutMembers);
        Assert.Empty(Roster.UnclosedLinks);
        AssertSecret(secret);
    }

    [Theory]
    [InlineData("used"), InlineData("seen")]
    public void A_guest_who_joined_after_the_removal_gets_no_key_until_a_manager_adds_her(string link)
    {
        var before = AdmitEve();
        RemoveEve(Ann, before);
        Join(_alias, link, before, RemovalTime + 1);

        _log.Tend(Ann);

        AssertSecret(_log.Post(Ann));
        Assert.Equal([_alias.Person.Id], Roster.ShutOutMembers);
        _log.Run(Ann, new MemberMessages.LetInKnown(_alias.Person.Id, Right.None));
        Assert.True(_log.Opens(_log.Post(Ann), _alias.Device));
    }

    [Theory]
    [InlineData("used"), InlineData("seen")]
    public void A_join_that_follows_the_removal_is_refused_and_gives_no_key_if_it_is_forged(string link)
    {
        var removed = RemoveEve(Ann, AdmitEve());
        Assert.Null(new LinkMessages.ComeIn(User.SeedOf(link), _alias.Card).Entries(_log.ViewOf(_alias), () => _log.VersionOf(removed), out _));

        _log.JoinOn(removed, _alias, link);
        _log.Tend(Ann);

        AssertSecret(_log.Post(Ann));
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void A_back_dated_join_gives_no_key_before_the_closing_or_if_it_arrives_after_it(bool isClosed)
    {
        var before = AdmitEve();
        RemoveEve(Ann, before);
        if (isClosed) _log.Tend(Ann);

        Join(_alias, "seen", before, RemovalTime - 1);
        if (isClosed) _log.Tend(Ann);

        AssertSecret(_log.Post(Ann));
    }

    [Fact]
    public void A_void_removal_admits_no_guest_by_the_time_that_she_claims()
    {
        _log.Add(_max, Right.Manage);
        var before = AdmitEve();
        RemoveEve(_max, before);
        _log.Decide(Ann.Device, before, _max.Removal);
        Join(_alias, "seen", before, RemovalTime - 1);

        _log.Tend(Ann);

        AssertSecret(_log.Post(Ann));
    }

    [Fact]
    public void A_removed_manager_cannot_end_a_later_invitation()
    {
        var old = _log.Add(_max, Right.Manage);
        _log.Remove(_max);
        _log.Invite("later");
        _log.Join(_carl, "later");

        _log.Decide(_max.Device, old, new AccessChange.Takes(User.SecretOf("later").Id, Right.Read));

        Assert.Empty(Roster.SpentLinks);
        Assert.True(_log.Opens(_log.Post(Ann), _carl.Device));
    }

    [Fact]
    public void Late_texts_are_not_restored_if_that_would_give_keys_to_a_later_guest()
    {
        var before = AdmitEve();
        int removal = _log.Log.Count;
        RemoveEve(Ann, before);
        Join(_alias, "seen", before, RemovalTime + 1);
        _log.Tend(Ann);

        Assert.Null(new LateTextRecovery(_log.Outer, _log.Log.FrontierVersion).Plan([_log.Log.HashOf(removal)], out string? why));
        Assert.Contains(_alias.Person.Id, why, StringComparison.Ordinal);
    }

    [Fact]
    public void After_a_devices_revocation_an_unseen_guest_keeps_the_items_but_needs_a_managers_decision()
    {
        User tablet = new(Ann.Person, User.SecretOf("tablet"));
        _log.Add(tablet, Right.Read);
        var before = _log.Run(tablet, new MemberMessages.Decide(_log.Opening("used")));
        Join(_alias, "used", before, RemovalTime - 1);
        _log.Post(_alias);
        int item = _log.Log.Count - 1;

        _log.Run(Ann, new LinkMessages.EndSpentLinks(), _log.Decide(Ann.Person, before, tablet.Strike));
        _log.Tend(Ann);

        Assert.True(_log.Outer.JudgeFrom(_log.Log.FrontierVersion).Counts(item));
        Assert.Equal([_alias.Person.Id], Roster.ShutOutMembers);
        AssertSecret(_log.Post(Ann));
    }

    private Position AdmitEve()
    {
        _log.Invite("used");
        _log.Invite("seen");
        return _log.Join(_eve, "used");
    }

    // These two write no keys, because a view chooses those by the whole log, which their devices would not have.
    private Position RemoveEve(User by, Position on) =>
        _log.Run(by, new FirstEntry(new LinkMessages.SendAway(_eve.Person.Id) { RevokesSharedLinks = true, IsUnsynced = true, Time = RemovalTime }), on);

    private void Join(User guest, string link, Position on, long time) => _log.Run(guest, new LinkMessages.WriteJoin(User.SeedOf(link), guest.Card, time), on);

    private void AssertSecret(ContentHash epoch) =>
        Assert.False(_log.Opens(epoch, _eve.Device, _alias.Device, User.SecretOf("used"), User.SecretOf("seen")));

    private sealed record FirstEntry(IMemberCommand Command) : IMemberCommand
    {
        public IEnumerable<Model.Json.Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Model.Reject why) =>
            Command.Entries(members, on, out why)?.Take(1);
    }
}
