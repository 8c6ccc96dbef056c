using System.Text;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>Attacks on private objects: each is refused, or does nothing that an owner cannot end.</summary>
public sealed class PrivateAttackTests
{
    private readonly MemberSecret _ann = Member.SecretOf("ann's words"), _bob = Member.SecretOf("bob's words"), _eve = Member.SecretOf("eve's words");
    private readonly Literal.Map _create;
    private readonly Member _laptop, _phone, _mallory;

    public PrivateAttackTests()
    {
        (_create, _laptop) = Member.Begin("laptop", _ann);
        (_phone, _mallory) = (new("bob's phone", _bob, _create), new("eve's phone", _eve, _create));
        _laptop.Decide(new AccessChange.GrantRight(_bob.Id, Right.Write), new AccessChange.AddDevice(_phone.Card));
        _laptop.Decide(new AccessChange.GrantRight(_eve.Id, Right.Manage), new AccessChange.AddDevice(_mallory.Card));
        _laptop.Say("a");
        Meet();
    }

    [Fact]
    public void An_entry_of_an_encrypted_object_is_refused_if_replayed_in_another_object_at_another_version_or_under_another_author()
    {
        var (other, laptop) = Member.Begin("laptop", _ann, _bob);
        Assert.Null(laptop.Say("from elsewhere"));
        var said = laptop.Replica.PayloadOf(laptop.Replica.Log.Frontier[0]);
        Assert.NotNull(_laptop.Admit(said, _laptop.Replica.Log.Frontier));
        Assert.NotNull(_laptop.Admit(other, _laptop.Replica.Log.Frontier));

        Assert.Null(_phone.Say("b"));
        said = _phone.Replica.PayloadOf(_phone.Replica.Log.Frontier[0]);
        Assert.NotNull(_laptop.Admit(said, Position.Of(_laptop.Outer.Id)));
        Assert.NotNull(_laptop.Admit(said.With("author", _mallory.Id), _laptop.Replica.Log.Frontier));
    }

    [Fact]
    public void Backdated_writes_and_grants_of_a_removed_member_have_no_effect()
    {
        var before = _laptop.Replica.Log.Frontier;
        Assert.Null(_laptop.Decide(new AccessChange.Takes(_eve.Id, Right.Read)));
        Assert.Null(_mallory.Say("x"));   // on what was known before
        var guest = new Member("somebody's phone", Member.SecretOf("somebody"), _create);
        Assert.Null(_mallory.Decide(new AccessChange.GrantRight(guest.Person.Id, Right.Write), new AccessChange.AddDevice(guest.Card)));
        Assert.Null(_mallory.Decide(new AccessChange.Takes(_bob.Id, Right.Read)));
        guest.Hear(_mallory);
        Assert.Null(guest.Say("y"));
        Meet(guest);
        Assert.Equal("a", _laptop.Text);
        Assert.Null(_phone.Say("b"));   // he is still there
        Meet(guest);
        Assert.Equal("ab", _laptop.Text);
        Assert.NotNull(guest.Say("z"));
        Assert.NotNull(_mallory.Forge(_laptop.Replica.Log.Frontier, _mallory.Content("{}"u8)));
        Assert.Null(_mallory.Forge(before, _mallory.Content("{}"u8)));   // void
    }

    [Fact]
    public void A_revoked_device_cannot_rejoin_an_encrypted_object_with_its_old_identity_card_or_with_an_invitation()
    {
        var link = Member.SecretOf("link");
        _laptop.Decide(_laptop.Opening(link, Right.Write));
        Assert.Null(_laptop.Decide(new AccessChange.Strikes(DeviceRevocation.Create(_bob, _phone.Id))));
        _phone.Hear(_laptop);
        Assert.NotNull(_laptop.Decide(new AccessChange.AddDevice(_phone.Card)));
        Assert.NotNull(_phone.Decide(new AccessChange.AddDevice(_phone.Card)));
        Assert.NotNull(_phone.Decide(_phone.Joining(link, Right.Write)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_revoked_device_cannot_read_new_writes_of_a_device_restored_from_a_backup_that_predates_it(bool isOwner)
    {
        var (device, person) = isOwner ? (_laptop, _ann) : (_phone, _bob);
        int before = device.Replica.Log.Count;
        var tablet = new Member("tablet", person, _create);
        Assert.Null(device.Decide(new AccessChange.AddDevice(tablet.Card)));
        tablet.Hear(device);
        Assert.Equal("a", tablet.Text);

        var older = new Member(isOwner ? "laptop" : "bob's phone", person, _create);
        older.HearFirst(before, device);
        Assert.Null(older.Decide(new AccessChange.Strikes(DeviceRevocation.Create(person, tablet.Id))));
        Assert.Null(older.Say("b"));
        tablet.Hear(older);
        Assert.Equal("a", tablet.Text);
        _mallory.Hear(older);
        Assert.Equal("ab", _mallory.Text);
    }

    [Fact]
    public void A_revoked_device_cannot_read_new_writes_of_members_who_never_saw_it_added()
    {
        var tablet = new Member("tablet", _bob, _create);
        Assert.Null(_phone.Decide(new AccessChange.AddDevice(tablet.Card)));
        tablet.Hear(_phone);
        _laptop.Forge(_laptop.Replica.Log.Frontier, ("change", new Literal.Array(new AccessChange.Strikes(DeviceRevocation.Create(_bob, tablet.Id)).ToLiteral())));
        Assert.Null(_laptop.Say("b"));
        tablet.Hear(_laptop);
        Assert.Equal("a", tablet.Text);
    }

    [Fact]
    public void Endless_revocations_of_invented_devices_cause_only_a_bounded_number_of_key_rotations()
    {
        var epochs = new HashSet<ContentHash>();
        for (int i = 0; i < 40; i++)
        {
            Assert.Null(_phone.Forge(_phone.Replica.Log.Frontier,
                ("change", new Literal.Array(new AccessChange.Strikes(DeviceRevocation.Create(_bob, Member.SecretOf($"device {i}").Id)).ToLiteral()))));
            _laptop.Hear(_phone);
            Assert.Null(_laptop.Say("b"));
            epochs.Add(_laptop.Outer.EntryAt(_laptop.Replica.Log.Count - 1).Content!.Epoch);
            _phone.Hear(_laptop);
        }
        Assert.Equal(16, epochs.Count);
    }

    [Fact]
    public void A_closed_invitation_admits_nobody_and_a_backdated_join_gets_no_encryption_key()
    {
        var (link, guest) = (Member.SecretOf("link"), new Member("somebody's phone", Member.SecretOf("somebody"), _create));
        _laptop.Decide(_laptop.Opening(link, Right.Write));
        guest.Hear(_laptop);
        var late = new Member("another phone", Member.SecretOf("somebody else"), _create);
        Assert.Null(_laptop.Decide(new AccessChange.Closes(link.Id)));
        late.Hear(_laptop);
        Assert.Contains("not open", late.Decide(late.Joining(link, Right.Write)), StringComparison.Ordinal);
        Assert.Null(guest.Decide(guest.Joining(link, Right.Write)));
        Meet(guest);
        Assert.Null(_laptop.Say("b"));
        Meet(guest);
        Assert.Equal("(shut)", guest.Text);
        Assert.Equal("ab", _phone.Text);
    }

    [Fact]
    public void A_removed_manager_cannot_lock_out_a_member_again_with_another_backdated_removal()
    {
        Assert.Null(_laptop.Decide(new AccessChange.Takes(_eve.Id, Right.Read)));
        Assert.Null(_mallory.Decide(new AccessChange.Takes(_bob.Id, Right.Read)));   // as if she had not heard of it
        _laptop.Hear(_mallory);
        Assert.Null(_laptop.Decide(new AccessChange.GrantRight(_bob.Id, Right.Write)));
        Assert.Null(_mallory.Decide(new AccessChange.Takes(_bob.Id, Right.Read)));
        _laptop.Hear(_mallory);
        Assert.Null(_laptop.Say("b"));
        _phone.Hear(_laptop);
        Assert.Equal("ab", _phone.Text);
    }

    [Fact]
    public void An_owner_can_undo_a_removal_that_a_removed_manager_backdated()
    {
        Assert.Null(_laptop.Decide(new AccessChange.Takes(_eve.Id, Right.Read)));
        Assert.Null(_mallory.Decide(new AccessChange.Takes(_bob.Id, Right.Read)));
        _laptop.Hear(_mallory);
        int taking = Enumerable.Range(0, _laptop.Replica.Log.Count).Last(entry => _laptop.Outer.EntryAt(entry).Changes is [AccessChange.Takes]);
        Assert.True(KeyRecipient.IsRemovalVoid(_laptop.Outer, _bob.Id, _laptop.Replica.Log.FrontierVersion));
        Assert.Null(_laptop.Decide(new AccessChange.UndoEntry(_laptop.Replica.Log.HashOf(taking))));
        Assert.Null(_laptop.Say("b"));
        _phone.Hear(_laptop);
        Assert.Equal("ab", _phone.Text);
    }

    [Fact]
    public void A_removed_member_gets_no_new_key_when_the_owner_revokes_the_lost_device_that_wrote_the_removal()
    {
        var phrase = new Member("ann's words", _ann, _create, secret: _ann);
        phrase.Hear(_laptop);
        Assert.Null(_laptop.Decide(new AccessChange.Takes(_bob.Id, Right.Read)));
        Assert.Null(phrase.Decide(new AccessChange.Strikes(DeviceRevocation.Create(_ann, _laptop.Id))));   // on a device that lacks the removal
        _mallory.Hear(_laptop, phrase);
        Assert.Equal(Right.Write, RightOfBobOn(_mallory));

        Assert.Null(_mallory.Say("b"));

        _phone.Hear(_mallory);
        Assert.Equal("a", _phone.Text);
    }

    [Fact]
    public void A_member_whose_void_removal_counts_again_has_read_nothing_that_was_written_in_between()
    {
        int demotion = _laptop.Replica.Log.Count;
        Assert.Null(_laptop.Decide(new AccessChange.Takes(_eve.Id, Right.Manage)));
        Assert.Null(_mallory.Decide(new AccessChange.Takes(_bob.Id, Right.Read)));
        _laptop.Hear(_mallory);
        Assert.Equal(Right.Write, RightOfBobOn(_laptop));
        Assert.Null(_laptop.Say("b"));

        Assert.Null(_laptop.Decide(new AccessChange.UndoEntry(_laptop.Replica.Log.HashOf(demotion))));

        _phone.Hear(_laptop);
        Assert.Equal((Right.None, "a"), (RightOfBobOn(_laptop), _phone.Text));
    }

    [Fact]
    public void False_encryption_keys_from_a_manager_do_not_lock_out_a_member_after_that_manager_is_removed()
    {
        var eve = Member.SecretOf("eve's phone");
        var on = _mallory.Replica.Log.Frontier;
        var salt = ContentHash.Of(BitConverter.GetBytes(_mallory.Replica.Log.Count));   // as it is forged below
        byte[] seed = eve.Derive("seed", salt.ToBytes());
        var name = Keyring.NameOf(seed, eve.Id, salt);
        byte[] boxes = [.. KeyRecipient.At(_mallory.Outer, _mallory.Replica.Log.FrontierVersion).SelectMany(reader => reader.Id.ToString() != _phone.Id
            ? KeyBox.CreateLong(eve, salt, reader, seed, name, _mallory.Outer.Id) : [.. reader.Id.ToBytes()[..4], .. new byte[KeyBox.LongBytes - 4]])];
        Assert.Null(_mallory.Forge(on, ("keys", new EpochKeys(name, new Dictionary<ContentHash, ContentHash>(), null, [], boxes).ToLiteral())));
        Meet();
        Assert.Null(_laptop.Decide(new AccessChange.Takes(_eve.Id, Right.Read)));
        Assert.Null(_laptop.Say("b"));
        Meet();
        Assert.Equal("ab", _phone.Text);
    }

    [Fact]
    public void A_removed_manager_cannot_raise_the_right_that_an_invitation_gives()
    {
        var links = Enumerable.Range(0, 6).Select(i => Member.SecretOf($"link {i}")).ToArray();
        Assert.Null(_laptop.Decide(new AccessChange.Takes(_eve.Id, Right.Read)));
        foreach (var link in links)
        {
            Assert.Null(_laptop.Decide(_laptop.Opening(link, Right.Read)));
            Assert.Null(_mallory.Decide(_mallory.Opening(link, Right.Write)));
        }
        Meet();
        foreach (var link in links)
        {
            var guest = new Member("somebody's phone", Member.SecretOf("somebody"), _create);
            guest.Hear(_laptop);
            Assert.NotNull(guest.Decide(guest.Joining(link, Right.Write)));
            Assert.Null(guest.Decide(guest.Joining(link, Right.Read)));
        }
    }

    [Fact]
    public void An_owner_can_undo_a_join_by_invitation()
    {
        var (link, guest) = (Member.SecretOf("link"), new Member("somebody's phone", Member.SecretOf("somebody"), _create));
        _laptop.Decide(_laptop.Opening(link, Right.Write));
        guest.Hear(_laptop);
        Assert.Null(guest.Decide(guest.Joining(link, Right.Write)));
        _laptop.Hear(guest);
        Assert.Null(_laptop.Decide(new AccessChange.UndoEntry(guest.Replica.Log.Frontier[0])));
        guest.Hear(_laptop);
        Assert.NotNull(guest.Forge(guest.Replica.Log.Frontier));
    }

    [Fact]
    public void Malformed_encrypted_content_is_ignored_and_blocks_no_other_write()
    {
        foreach (var text in (string[])["", "no JSON", "{}", "{\"do\":{}}", "{\"do\":{\"action\":\"insert\"}}", "{\"do\":{},\"more\":1}", "{\"do\":{},\"on\":{}}"])
            Assert.Null(_mallory.Forge(_mallory.Replica.Log.Frontier, _mallory.Content(Encoding.UTF8.GetBytes(text))));
        var (name, good) = _mallory.Content("{}"u8);
        foreach (string text in (string[])["", "not Base64", "AAAA", new string('A', 1_000)])
            Assert.Null(_mallory.Forge(_mallory.Replica.Log.Frontier, (name, ((Literal.Map)good).With("text", text))));
        Meet();
        Assert.Null(_phone.Say("b"));
        Meet();
        Assert.Equal(("ab", "ab"), (_laptop.Text, _mallory.Text));
        Assert.Equal((0, 0), (_laptop.Contents.Waiting, _mallory.Contents.Waiting));
    }

    [Fact]
    public void A_withheld_or_wrong_encryption_key_does_not_stop_other_members_from_writing_and_reading()
    {
        var none = ContentHash.Of("nobody has this key"u8).ToString();
        var boxes = Literal.Map.Of(("epoch", none), ("carries", Literal.Map.Empty), ("long", Convert.ToBase64String(new byte[3 * KeyBox.LongBytes])));
        var text = Literal.Map.Of(("epoch", none), ("text", Convert.ToBase64String(new byte[100])));
        Assert.Null(_mallory.Forge(_mallory.Replica.Log.Frontier, ("keys", boxes), ("content", text)));
        Meet();
        Assert.Equal("a", _laptop.Text);
        Assert.Equal(1, _laptop.Contents.Waiting);
        foreach (int turn in (int[])[1, 2])
        {
            Assert.Null(_laptop.Say($"{turn}"));
            Meet();
            Assert.Null(_phone.Say("."));
            Meet();
        }
        Assert.Equal(("a1.2.", "a1.2."), (_laptop.Text, _phone.Text));
    }

    [Fact]
    public void A_device_with_an_unusable_encryption_key_does_not_block_other_members()
    {
        MemberSecret person = Member.SecretOf("somebody"), device = Member.SecretOf("somebody's phone");
        var said = Literal.Map.Of(("boxes", Convert.ToBase64String(new byte[device.Boxes.Bytes.Length])), ("device", device.Signing.PublicKey.ToBase64()), ("person", person.Signing.PublicKey.ToBase64()));
        var card = Card.Read(said.With("byDevice", SignedStatement.Sign(said, "hhs-actors/card/v1", device.Signing)).With("byPerson", SignedStatement.Sign(said, "hhs-actors/card/v1", person.Signing)))!;
        Assert.Null(_laptop.Decide(new AccessChange.GrantRight(person.Id, Right.Read), new AccessChange.AddDevice(card)));
        Assert.Null(_laptop.Say("b"));
        Assert.Null(_laptop.Decide(new AccessChange.Takes(_mallory.Person.Id, Right.Read)));   // who had a key gets the next by a short box
        Assert.Null(_laptop.Say("c"));
        Meet();
        Assert.Equal("abc", _phone.Text);
    }

    [Fact]
    public void A_new_encryption_key_that_falsely_claims_to_carry_older_keys_does_not_hide_earlier_content_from_new_members()
    {
        var made = ContentHash.Of("made"u8);
        var wrong = Literal.Map.FromPairs([.. _laptop.Replica.Log.Frontier.Select(_ => KeyValuePair.Create(made.ToString(), (Literal)made.ToString()))]);
        Assert.Null(_mallory.Forge(_mallory.Replica.Log.Frontier, ("keys", Literal.Map.Of(("epoch", made.ToString()), ("carries", wrong)))));
        Meet();
        var late = new Member("somebody's phone", Member.SecretOf("somebody"), _create);
        Assert.Null(_laptop.Decide(new AccessChange.GrantRight(late.Person.Id, Right.Write), new AccessChange.AddDevice(late.Card)));
        Meet(late);
        Assert.Equal("a", late.Text);
    }

    // All hear of all.
    private void Meet(params Member[] others)
    {
        Member[] all = [_laptop, _phone, _mallory, .. others];
        foreach (var one in all.Concat(all)) one.Hear(all);
    }

    private Right RightOfBobOn(Member device)
    {
        var at = device.Replica.Log.FrontierVersion;
        return device.Outer.JudgeFrom(at).OfPerson(_bob.Id, at);
    }
}
