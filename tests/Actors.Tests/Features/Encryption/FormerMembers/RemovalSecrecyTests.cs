using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private.FormerMembers;

/// <summary>No secret of a removed member or of a stolen device opens a later write.</summary>
public sealed class RemovalSecrecyTests
{
    private readonly SignedLog _log = new();
    private readonly User _bob = new("Bob"), _eve = new("Eve"), _max = new("Max"), _alias = new("Eve's other name");
    private readonly MemberSecret _link = User.SecretOf("link");

    private User Ann => _log.Ann;

    private MemberRoster Roster => new(_log.Outer, _log.Log.FrontierVersion);

    [Fact]
    public void An_invitation_that_a_void_removal_has_reopened_gets_no_key_and_is_closed_again()
    {
        RemoveEveBesideDemotion();
        AssertNextPostIsSecret();
        _log.Tend(Ann);
        Assert.False(Roster.LinkOf(_link.Id)!.IsOpen);
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void A_guest_whose_removal_is_void_gets_no_key_by_joining_again(bool hasNewName)
    {
        _log.JoinOn(RemoveEveBesideDemotion(), hasNewName ? _alias : _eve, "link");
        AssertNextPostIsSecret();
        _log.Remove(_eve);
        AssertNextPostIsSecret();
        Assert.True(_log.Opens(_log.Post(Ann), _bob.Device));
    }

    [Fact]
    public void A_guest_who_joined_beside_a_void_removal_is_listed_and_reads_once_a_manager_adds_her()
    {
        User cy = new("Cy");
        _log.JoinOn(RemoveEveBesideDemotion(), cy, "link");
        Assert.Contains(cy.Person.Id, Roster.ShutOutMembers);
        _log.Run(Ann, new MemberMessages.LetInKnown(cy.Person.Id, Right.None));
        Assert.True(_log.Opens(_log.Post(Ann), cy.Device));
    }

    [Fact]
    public void After_a_void_closing_an_invitation_gets_no_key_but_its_guests_do()
    {
        _log.Add(_max, Right.Manage);
        var opened = _log.Invite("link");
        _log.Join(_bob, "link");
        _log.Remove(_max);
        _log.Decide(_max.Device, opened, new AccessChange.Closes(_link.Id));
        AssertNextPostIsSecret();
        Assert.True(_log.Opens(_log.Post(Ann), _bob.Device));
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void An_invitation_that_a_removed_reader_has_used_to_write_gets_no_key(bool removalLeftItOpen)
    {
        _log.Add(_eve, Right.Read);
        _log.Invite("link");
        _log.Run(_eve, new LinkMessages.AskToWrite(User.SeedOf("link")));
        _log.Tend(Ann);
        if (removalLeftItOpen) _log.Decide(Ann.Device, _log.Heads, _eve.Removal);
        else _log.Remove(_eve);
        Assert.Equal(removalLeftItOpen, Roster.LinkOf(_link.Id)!.IsOpen);
        AssertNextPostIsSecret();
    }

    [Fact]
    public void An_invitation_for_two_promotes_two_readers()
    {
        User[] readers = [_bob, _eve, _max];
        foreach (var reader in readers) _log.Add(reader, Right.Read);
        _log.Invite("link", uses: 2);
        foreach (var reader in readers) _log.Run(reader, new LinkMessages.AskToWrite(User.SeedOf("link")));
        _log.Tend(Ann);
        Assert.Equal(2, readers.Count(reader => _log.ViewOf(reader).MayWrite));
        Assert.False(Roster.LinkOf(_link.Id)!.IsOpen);
    }

    [Fact]
    public void A_removed_manager_cannot_return_by_an_invitation_that_she_has_opened_twice()
    {
        var start = _log.Add(_eve, Right.Manage);
        var opened = _log.Decide(_eve.Device, start, _log.Opening("link"));
        _log.Decide(_eve.Device, start, _log.Opening("link"));
        _log.Remove(_eve);
        _log.JoinOn(opened, _alias, "link");
        AssertNextPostIsSecret();
    }

    [Fact]
    public void A_manager_whose_removal_is_void_cannot_admit_herself_or_others_to_new_keys()
    {
        _log.Add(_eve, Right.Manage);
        DecideOnLostTablet(_eve.Removal);
        _log.Decide(_eve.Device, _log.Heads,
            [new AccessChange.GrantRight(_eve.Person.Id, Right.Write), _log.Opening("link"), .. Admission(_alias, Right.Read)]);
        AssertNextPostIsSecret();
    }

    [Fact]
    public void A_member_whose_admission_was_undone_on_a_lost_device_gets_no_key()
    {
        var admitted = _log.Decide(Ann.Device, _log.Heads, Admission(_eve, Right.Read));
        DecideOnLostTablet(new AccessChange.UndoEntry(admitted[0]));
        AssertNextPostIsSecret();
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void A_thief_cannot_admit_anybody_beside_a_revocation_that_another_device_has_copied(bool copiesItToo)
    {
        var tablet = AddTablet();
        var before = _log.Heads;
        _log.Decide(Ann.Device, before, tablet.Strike);
        var admitted = _log.Decide(tablet.Device, before, [_log.Opening("link"), .. Admission(_eve, Right.Manage)]);
        admitted = _log.Decide(_eve.Device, admitted, Admission(_alias, Right.Read));
        if (copiesItToo) _log.Decide(tablet.Device, admitted, tablet.Strike);
        AssertNextPostIsSecret();
    }

    [Fact]
    public void A_removed_reader_shuts_nobody_out_by_copying_a_revocation_to_an_old_version()
    {
        var tablet = AddTablet();
        var old = _log.Add(_eve, Right.Read);
        _log.Decide(tablet.Device, old, Admission(_bob, Right.Read));
        _log.Decide(Ann.Device, _log.Heads, tablet.Strike);
        _log.Remove(_eve);
        _log.Decide(_eve.Device, old, tablet.Strike);
        Assert.True(_log.Opens(_log.Post(Ann), _bob.Device));
    }

    [Fact]
    public void A_removed_readers_request_is_not_answered_on_heads_that_lack_her_removal()
    {
        var old = _log.Add(_eve, Right.Read);
        _log.Remove(_eve);
        var epoch = _log.Post(Ann);
        _log.Run(Ann, new LinkMessages.Tend(), on: _log.Request(_eve, old, epoch));
        Assert.False(_log.Opens(epoch, _eve.Device));
    }

    [Fact]
    public void A_removed_readers_revocations_do_not_displace_her_removal_from_the_heads_of_a_write()
    {
        var old = _log.Add(_eve, Right.Read);
        for (int i = 0; i < 10; i++) _log.Decide(_eve.Device, old, new User(_eve.Person, User.SecretOf($"{i}")).Strike);
        var removal = _log.Decide(Ann.Device, old, _eve.Removal);
        Assert.True(_log.Log.Includes(_log.Outer.LimitHeads(_log.Log.FrontierVersion, 4, ownEntry: -1), _log.VersionOf(removal)));
    }

    [Fact]
    public void A_removed_guest_gets_no_key_under_a_new_name_when_an_earlier_closing_becomes_void()
    {
        _log.Add(_max, Right.Manage);
        var opened = _log.Invite("link", uses: 1);
        _log.Join(_eve, "link");
        _log.Tend(_max);
        _log.Remove(_eve);
        _log.JoinOn(opened, _alias, "link");
        _log.Decide(Ann.Device, opened, _max.Removal);
        AssertNextPostIsSecret();
    }

    [Fact]
    public void A_member_whose_admission_and_removal_are_both_void_gets_no_key_by_a_join()
    {
        _log.Add(_max, Right.Manage);
        var opened = _log.Invite("link");
        _log.Decide(_max.Device, opened, Admission(_eve, Right.Read));
        _log.Decide(_max.Device, _log.Run(_eve, new LinkMessages.AskToWrite(User.SeedOf("link"))), _eve.Removal);
        _log.Decide(Ann.Device, opened, _max.Removal);
        _log.JoinOn(opened, _eve, "link");
        AssertNextPostIsSecret();
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void A_removed_manager_shuts_no_guest_out_by_repeating_the_removal_of_another(bool isBeforeTheInvitation)
    {
        var appointed = _log.Add(_max, Right.Manage);
        _log.Invite("link");
        var joined = _log.Join(_eve, "link");
        _log.Remove(_max);
        _log.Join(_bob, "link");
        _log.Remove(_eve);
        _log.Decide(_max.Device, isBeforeTheInvitation ? appointed : joined, _eve.Removal);
        Assert.True(_log.Opens(_log.Post(Ann), _bob.Device));
    }

    [Fact]
    public void A_thiefs_undo_of_a_promotion_does_not_shut_out_the_people_whom_that_manager_adds()
    {
        _log.Add(_max, Right.Write);
        DecideOnLostTablet(new AccessChange.UndoEntry(_log.Add(_max, Right.Manage)[0]));
        _log.Run(_max, new MemberMessages.LetIn(_bob.Card, Right.Read));
        Assert.True(_log.Opens(_log.Post(Ann), _bob.Device));
    }

    [Fact]
    public void Presence_neither_uses_nor_keeps_replacing_a_key_that_an_older_release_passes_to_a_shut_out_guest()
    {
        _log.JoinOn(RemoveEveBesideDemotion(), _alias, "link");
        var name = _log.Post(Ann);
        ForgedEpoch epoch = new(_bob, _log.NewHash(), _log.KeysOf(_bob.Device).SeedOf(name)!, name);
        _log.Send(_bob, _log.Heads, new(name, null, null, [], _log.BoxFor(_alias, epoch)));
        var keys = _log.ViewOf(Ann).KeysOfPresence();
        Assert.Equal((0, false), (keys.Epochs.Count, keys.AreOwed));
    }

    [Fact]
    public void The_thief_of_a_guests_device_gets_no_key_by_using_its_invitation_after_the_revocation()
    {
        _log.Invite("link");
        var joined = _log.Join(_eve, "link");
        _log.Join(_bob, "link");
        _log.Decide(_eve.Person, joined, _eve.Strike);
        _log.Join(_alias, "link");
        AssertNextPostIsSecret();
        Assert.True(_log.Opens(_log.Post(Ann), _bob.Device));
    }

    [Fact]
    public void A_thiefs_late_grant_gives_no_key_after_the_device_that_revoked_her_is_revoked_too()
    {
        User tablet = AddTablet(), laptop = new(Ann.Person, User.SecretOf("laptop"));
        var before = _log.Add(laptop, Right.Read);
        _log.Decide(laptop.Device, before, tablet.Strike);
        _log.Decide(_eve.Device, _log.Decide(tablet.Device, before, Admission(_eve, Right.Read)), tablet.Strike);
        _log.Decide(Ann.Person, _log.Heads, laptop.Strike);
        AssertNextPostIsSecret();
    }

    [Fact]
    public void A_thief_gets_no_key_by_undoing_the_closing_of_an_old_invitation()
    {
        var tablet = AddTablet();
        var opened = _log.Invite("link");
        var closed = _log.Decide(Ann.Device, opened, new AccessChange.Closes(_link.Id));
        _log.Decide(Ann.Device, closed, tablet.Strike);
        _log.Decide(tablet.Device, closed, new AccessChange.UndoEntry(closed[0]));
        _log.JoinOn(opened, _eve, "link");
        AssertNextPostIsSecret();
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void A_removed_manager_ends_neither_a_later_invitation_nor_the_access_of_its_guest(bool aimsAtGuest)
    {
        var old = _log.Add(_max, Right.Manage);
        _log.Remove(_max);
        _log.Invite("link");
        _log.Join(_bob, "link");
        old = _log.Decide(_max.Device, old, [_log.Opening("link"), .. Admission(_bob, Right.Read)]);
        _log.Decide(_max.Device, old, aimsAtGuest ? _bob.Removal : new AccessChange.Closes(_link.Id));
        Assert.Empty(Roster.SpentLinks);
        Assert.True(_log.Opens(_log.Post(Ann), _bob.Device));
    }

    [Fact]
    public void A_device_that_is_behind_shuts_nobody_out_by_copying_a_revocation()
    {
        var tablet = AddTablet();
        var old = _log.Heads;
        _log.Decide(Ann.Person, _log.Decide(tablet.Device, old, Admission(_bob, Right.Read)), tablet.Strike);
        _log.Decide(Ann.Device, old, tablet.Strike);
        Assert.True(_log.Opens(_log.Post(Ann), _bob.Device));
    }

    [Fact]
    public void Late_texts_are_not_restored_if_that_would_give_keys_to_a_removed_guests_new_name()
    {
        var opened = RemoveEveBesideDemotion();
        var demotion = _log.Log.HashOf(_log.Log.Count - 1);
        _log.JoinOn(opened, _alias, "link");
        _log.Remove(_eve);
        Assert.Null(new LateTextRecovery(_log.Outer, _log.Log.FrontierVersion).Plan([demotion], out string? why));
        Assert.Contains(_alias.Person.Id, why, StringComparison.Ordinal);
    }

    [Fact]
    public void Late_texts_are_not_restored_if_that_would_void_a_former_managers_grant()
    {
        var old = _log.Add(_max, Right.Manage);
        var removal = _log.Decide(Ann.Device, _log.Decide(_max.Device, old, Admission(_bob, Right.Write)), _max.Removal);
        _log.Decide(_max.Person, old, _max.Strike);
        Assert.Null(new LateTextRecovery(_log.Outer, _log.Log.FrontierVersion).Plan([removal[0]], out _));
    }

    // Returns a version at which the invitation is open, and has no guest.
    private Position RemoveEveBesideDemotion()
    {
        _log.Add(_max, Right.Manage);
        var opened = _log.Invite("link");
        _log.Join(_bob, "link");
        var joined = _log.Join(_eve, "link");
        _log.Run(_max, new LinkMessages.SendAway(_eve.Person.Id));
        _log.Decide(Ann.Device, joined, new AccessChange.Takes(_max.Person.Id, Right.Manage));
        return opened;
    }

    private void DecideOnLostTablet(AccessChange change)
    {
        var tablet = AddTablet();
        var before = _log.Heads;
        _log.Decide(tablet.Device, before, change);
        _log.Decide(Ann.Person, before, tablet.Strike);
    }

    private User AddTablet()
    {
        User tablet = new(Ann.Person, User.SecretOf("tablet"));
        _log.Add(tablet, Right.Read);
        return tablet;
    }

    private static AccessChange[] Admission(User user, Right right) =>
        [new AccessChange.GrantRight(user.Person.Id, right), new AccessChange.AddDevice(user.Card)];

    private void AssertNextPostIsSecret() => Assert.False(_log.Opens(_log.Post(Ann), _eve.Device, _alias.Device, _link));
}
