namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>Private objects, as people use them.</summary>
public sealed class PrivateTests
{
    private readonly MemberSecret _ann = Member.SecretOf("ann's words"), _bob = Member.SecretOf("bob's words");

    [Fact]
    public void One_user_writes_to_an_encrypted_object_on_two_devices_and_a_relay_can_read_nothing()
    {
        var (create, laptop) = Member.Begin("laptop", _ann);
        Assert.Null(laptop.Say("Dear diary"));
        var phone = new Member("phone", _ann, create);
        var relay = new Member("relay", _bob, create);
        Assert.Null(laptop.Decide(new AccessChange.AddDevice(phone.Card)));
        Assert.Null(laptop.Say(", today"));
        phone.Hear(laptop);
        relay.Hear(laptop);
        Assert.Equal("Dear diary, today", phone.Text);
        Assert.Equal("(shut)", relay.Text);
        Assert.Null(phone.Say(" it rained."));
        laptop.Hear(phone);
        Assert.Equal("Dear diary, today it rained.", laptop.Text);
    }

    [Fact]
    public void Content_waiting_for_a_key_is_decrypted_even_if_the_keyring_has_already_processed_that_key()
    {
        var (create, laptop) = Member.Begin("laptop", _ann);
        var phone = new Member("phone", _ann, create);
        var keys = new Keyring(phone.Outer, Member.SecretOf("phone"));
        var contents = new DecryptedContents(phone.Outer, keys);
        Assert.Equal(1, contents.Waiting);
        laptop.Decide(new AccessChange.AddDevice(phone.Card));
        phone.Hear(laptop);
        keys.CatchUp();   // as who hands out keys does
        contents.CatchUp();
        Assert.Equal(0, contents.Waiting);
    }

    [Fact]
    public void The_recovery_phrase_alone_decrypts_the_content_of_an_encrypted_object()
    {
        var (create, laptop) = Member.Begin("laptop", _ann);
        laptop.Say("kept");
        var words = new Member("", _ann, create, _ann.Signing is var key ? new MemberSecret(key) : null);
        words.Hear(laptop);
        Assert.Equal("kept", words.Text);
    }

    [Fact]
    public void A_removed_member_can_read_earlier_content_but_cannot_read_or_write_new_content()
    {
        var (create, ann) = Member.Begin("laptop", _ann);
        var bob = new Member("bob's phone", _bob, create);
        Assert.Null(ann.Decide(new AccessChange.GrantRight(_bob.Id, Right.Write), new AccessChange.AddDevice(bob.Card)));
        Assert.Null(ann.Say("for both"));
        bob.Hear(ann);
        Assert.Equal("for both", bob.Text);
        Assert.Null(ann.Decide(new AccessChange.Takes(_bob.Id, Right.Read)));
        Assert.Null(ann.Say(", for me"));
        bob.Hear(ann);
        Assert.Equal("for both", bob.Text);
        Assert.NotNull(bob.Say("!"));
    }

    [Fact]
    public void A_member_given_a_key_concurrently_with_their_removal_cannot_read_later_content()
    {
        var (create, ann) = Member.Begin("laptop", _ann);
        Member carol = new("carol's phone", Member.SecretOf("carol's words"), create), bob = new("bob's phone", _bob, create);
        ann.Decide(new AccessChange.GrantRight(carol.Person.Id, Right.Manage), new AccessChange.AddDevice(carol.Card));
        Assert.Null(ann.Say("for all"));
        carol.Hear(ann);
        carol.Decide(new AccessChange.GrantRight(_bob.Id, Right.Write), new AccessChange.AddDevice(bob.Card));
        ann.HearFirst(carol.Replica.Log.Count - 1, carol);   // all but the key
        ann.Decide(new AccessChange.Takes(_bob.Id, Right.Read));
        Assert.Null(ann.Say(", for us"));
        bob.Hear(carol);
        bob.Hear(ann);
        carol.Hear(ann);
        Assert.Equal(("for all", "for all, for us"), (bob.Text, carol.Text));
    }

    [Fact]
    public void A_write_concurrent_with_the_removal_of_its_author_is_ignored()
    {
        var (create, ann) = Member.Begin("laptop", _ann);
        var bob = new Member("bob's phone", _bob, create);
        ann.Decide(new AccessChange.GrantRight(_bob.Id, Right.Write), new AccessChange.AddDevice(bob.Card));
        Assert.Null(ann.Say("a"));
        bob.Hear(ann);
        Assert.Null(bob.Say("b"));
        ann.Decide(new AccessChange.Takes(_bob.Id, Right.Read));
        ann.Hear(bob);
        Assert.Equal("a", ann.Text);
        ann.Say("c");
        Assert.Equal("ac", ann.Text);
    }

    [Fact]
    public void A_device_revocation_made_with_the_recovery_phrase_on_an_outdated_copy_can_be_undone_to_restore_the_lost_writes()
    {
        var (create, laptop) = Member.Begin("laptop", _ann);
        var phone = new Member("phone", _ann, create);
        laptop.Decide(new AccessChange.AddDevice(phone.Card));
        var words = new Member("", _ann, create, _ann);
        words.Hear(laptop);
        phone.Hear(laptop);
        Assert.Null(phone.Say("months"));
        int strike = words.Replica.Log.Count;
        Assert.Null(words.Decide(new AccessChange.Strikes(DeviceRevocation.Create(_ann, phone.Id))));
        var undo = new AccessChange.UndoEntry(words.Replica.Log.HashOf(strike));
        laptop.Hear(phone, words);
        Assert.Equal("", laptop.Text);
        Assert.Null(laptop.Decide(undo));
        Assert.Equal("", laptop.Text);   // a thief who has a device of hers could bring back another one
        words.Hear(laptop);
        Assert.Null(words.Decide(undo));
        laptop.Hear(words);
        Assert.Equal("months", laptop.Text);
        Assert.Null(phone.Say("?"));   // who has it goes on, as if nothing had come
        laptop.Hear(phone);
        Assert.Equal("months", laptop.Text);
        phone.Hear(words);
        Assert.NotNull(phone.Say("!"));
    }

    [Fact]
    public void A_stolen_device_that_joins_by_invitation_does_not_get_the_rights_of_its_owner()
    {
        var (create, ann) = Member.Begin("laptop", _ann);
        Member bob = new("bob's phone", _bob, create), thief = new("bob's old tablet", _bob, create);
        var link = Member.SecretOf("link");
        Assert.Null(ann.Decide(ann.Opening(link, Right.Read)));
        thief.Hear(ann);
        Assert.Null(thief.Decide(thief.Joining(link, Right.Read)));
        ann.Decide(new AccessChange.GrantRight(_bob.Id, Right.Manage), new AccessChange.AddDevice(bob.Card));
        ann.Hear(thief);
        Assert.Null(ann.Say("a"));
        thief.Hear(ann);
        Assert.Equal("a", thief.Text);
        Assert.Contains("only its person", thief.Decide(new AccessChange.AddDevice(thief.Card)), StringComparison.Ordinal);
        Assert.NotNull(thief.Say("!"));
        bob.Hear(thief);
        Assert.Null(bob.Decide(new AccessChange.AddDevice(thief.Card)));   // Bob adds his lost device again.
        thief.Hear(bob);
        Assert.Null(thief.Say("!"));
    }

    [Fact]
    public void A_member_promoted_to_manager_concurrently_with_a_removal_by_another_manager_can_still_write()
    {
        var (create, ann) = Member.Begin("laptop", _ann);
        MemberSecret eve = Member.SecretOf("eve's words");
        Member bob = new("bob's phone", _bob, create), manager = new("eve's phone", eve, create);
        ann.Decide(new AccessChange.GrantRight(_bob.Id, Right.Write), new AccessChange.AddDevice(bob.Card));
        ann.Decide(new AccessChange.GrantRight(eve.Id, Right.Manage), new AccessChange.AddDevice(manager.Card));
        manager.Hear(ann);
        Assert.Null(manager.Decide(new AccessChange.Takes(_bob.Id, Right.Read)));
        Assert.Null(ann.Decide(new AccessChange.GrantRight(_bob.Id, Right.Manage)));
        bob.Hear(ann, manager);
        Assert.Null(bob.Say("here"));
        ann.Hear(bob);
        Assert.Equal("here", ann.Text);
    }

    [Fact]
    public void A_removed_manager_cannot_invalidate_an_invitation_by_reopening_it_in_a_backdated_entry()
    {
        var (create, ann) = Member.Begin("laptop", _ann);
        Member manager = new("bob's phone", _bob, create), guest = new("phone", Member.SecretOf("somebody"), create);
        ann.Decide(new AccessChange.GrantRight(_bob.Id, Right.Manage), new AccessChange.AddDevice(manager.Card));
        manager.Hear(ann);
        var link = Member.SecretOf("link");
        ann.Decide(ann.Opening(link, Right.Write));
        ann.Decide(new AccessChange.Takes(_bob.Id, Right.Read));
        guest.Hear(ann);
        Assert.Null(guest.Decide(guest.Joining(link, Right.Write)));
        ann.Hear(guest);
        Assert.Null(ann.Say("hello"));
        guest.Hear(ann);
        Assert.Null(guest.Say(", Ann"));
        Assert.Null(manager.Decide(manager.Opening(link, Right.Write)));
        ann.Hear(guest, manager);
        Assert.Equal("hello, Ann", ann.Text);
    }
}
