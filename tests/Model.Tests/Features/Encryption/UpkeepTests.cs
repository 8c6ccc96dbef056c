using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>What members' nodes write by themselves: keys for who lacks one, and the end of links.</summary>
public sealed class UpkeepTests
{
    private readonly MemberSecret _ann = Member.SecretOf("ann's words"), _bob = Member.SecretOf("bob's words"), _eve = Member.SecretOf("eve's words");
    private readonly Literal.Map _create;
    private readonly Member _laptop, _manager;
    private readonly ContentHash _epoch;   // under which there is a text

    public UpkeepTests()
    {
        (_create, _laptop) = Member.Begin("laptop", _ann);
        _manager = new("bob's phone", _bob, _create);
        _laptop.Decide(new AccessChange.GrantRight(_bob.Id, Right.Manage), new AccessChange.AddDevice(_manager.Card));
        _laptop.Decide(new AccessChange.GrantRight(_eve.Id, Right.Write), new AccessChange.AddDevice(new Member("eve's phone", _eve, _create).Card));
        _laptop.Say("a");
        Meet();
        _epoch = _laptop.Outer.EntryAt(_laptop.Replica.Log.Count - 1).Content!.Epoch;
    }

    [Fact]
    public void Members_added_during_a_key_rotation_share_one_key_request_and_one_answer()
    {
        Member[] late = [.. Enumerable.Range(1, 3).Select(i => new Member($"phone {i}", Member.SecretOf($"person {i}"), _create))];
        _manager.Decide([.. late.SelectMany(one => new AccessChange[] { new AccessChange.GrantRight(one.Person.Id, Right.Write), new AccessChange.AddDevice(one.Card) })]);
        _laptop.Decide(new AccessChange.Takes(_eve.Id, Right.Read));
        _laptop.Say("b");
        Meet(late);
        Assert.All(late, one => Assert.Equal(("a", 1), (one.Text, one.Contents.Waiting)));

        Assert.Equal((0, 0), (_laptop.Tend(), _manager.Tend()));
        Assert.Equal(1, late[0].Tend());
        late[1].Hear(late[0]);
        Assert.Equal((0, 0), (late[0].Tend(), late[1].Tend()));
        Meet(late);
        Assert.Equal(1, _manager.Tend());
        Meet(late);
        Assert.Equal(0, _laptop.Tend() + _manager.Tend() + late.Sum(one => one.Tend()));
        Assert.All(late, one => Assert.Equal("ab", one.Text));
    }

    [Fact]
    public void A_device_requests_an_encryption_key_even_if_a_locked_out_member_has_already_requested_that_key()
    {
        var eve = new Member("eve's phone", _eve, _create);
        var tablet = new Member("ann's tablet", _ann, _create);
        Assert.Null(_manager.Decide(new AccessChange.Takes(_eve.Id, Right.Read)));
        Assert.Null(_laptop.Decide(new AccessChange.Takes(_bob.Id, Right.Read)));   // makes that void, and Eve is shut out
        _laptop.Hear(_manager);
        _laptop.Say("b");
        eve.Hear(_laptop);
        Assert.Equal(1, eve.Tend());
        _laptop.Hear(eve);
        Assert.Equal((0, 0), (_laptop.Tend(), eve.Tend()));

        Assert.Null(_laptop.Forge(_laptop.Replica.Log.Frontier, ("change", new Literal.Array(new AccessChange.AddDevice(tablet.Card).ToLiteral()))));
        tablet.Hear(_laptop);
        Assert.Equal(1, tablet.Tend());
        _laptop.Hear(tablet);
        _laptop.Tend();
        tablet.Hear(_laptop);
        eve.Hear(_laptop);
        Assert.Equal(("ab", "a"), (tablet.Text, eve.Text));
    }

    [Fact]
    public void An_encryption_key_that_no_member_has_is_requested_only_once()
    {
        var none = ContentHash.Of("nobody has this key"u8).ToString();
        var text = Literal.Map.Of(("epoch", none), ("text", Convert.ToBase64String(new byte[100])));
        Assert.Null(_manager.Forge(_manager.Replica.Log.Frontier, ("content", text)));
        Meet();
        // No entry hands out this key, so a device misses it only once it has opened the contents.
        Assert.Equal(1, _laptop.Tend(isOpened: true));
        Meet();
        Assert.Equal(0, _laptop.Tend(isOpened: true) + _manager.Tend(isOpened: true));
    }

    [Fact]
    public void An_encryption_key_is_requested_even_if_another_unavailable_key_claims_to_contain_it()
    {
        var epoch = _laptop.Outer.EntryAt(_laptop.Replica.Log.Count - 1).Content!.Epoch;
        var late = new Member("somebody's phone", Member.SecretOf("somebody"), _create);
        Assert.Null(_manager.Forge(_manager.Replica.Log.Frontier, ("change", new Literal.Array(
            new AccessChange.GrantRight(late.Person.Id, Right.Write).ToLiteral(), new AccessChange.AddDevice(late.Card).ToLiteral()))));
        var none = ContentHash.Of("nobody has this key"u8).ToString();
        Assert.Null(_manager.Forge(_manager.Replica.Log.Frontier,
            ("keys", Literal.Map.Of(("epoch", none), ("carries", Literal.Map.Of((epoch.ToString(), none))))),
            ("content", Literal.Map.Of(("epoch", none), ("text", Convert.ToBase64String(new byte[100]))))));
        Meet(late);
        Assert.Equal((1, 1, 0), (late.Tend(), late.Tend(), late.Tend()));
        Meet(late);
        Assert.Equal(1, _laptop.Tend());
        Meet(late);
        Assert.Equal("a", late.Text);
    }

    [Fact]
    public void A_request_for_an_encryption_key_is_answered_again_after_the_author_of_a_false_answer_is_removed()
    {
        var epoch = _laptop.Outer.EntryAt(_laptop.Replica.Log.Count - 1).Content!.Epoch.ToString();
        var late = new Member("somebody's phone", Member.SecretOf("somebody"), _create);
        Assert.Null(_manager.Forge(_manager.Replica.Log.Frontier, ("change", new Literal.Array(
            new AccessChange.GrantRight(late.Person.Id, Right.Write).ToLiteral(), new AccessChange.AddDevice(late.Card).ToLiteral()))));
        Meet(late);
        Assert.Equal(1, late.Tend());
        _manager.Hear(late);
        Assert.Null(_manager.Forge(_manager.Replica.Log.Frontier, 
            ("keys", Literal.Map.Of(("epoch", epoch), ("long", Convert.ToBase64String(new byte[KeyBox.LongBytes]))))));
        Meet(late);
        Assert.Equal(0, _laptop.Tend());
        Assert.Null(_laptop.Forge(_laptop.Replica.Log.Frontier, ("change", new Literal.Array(new AccessChange.Takes(_bob.Id, Right.Read).ToLiteral()))));
        Assert.Equal(1, _laptop.Tend());
        late.Hear(_laptop);
        Assert.Equal("a", late.Text);
    }

    [Fact]
    public void After_a_false_answer_a_device_repeats_its_request_for_an_encryption_key_and_every_key_holder_answers()
    {
        var epoch = _laptop.Outer.EntryAt(_laptop.Replica.Log.Count - 1).Content!.Epoch.ToString();
        Member late = new("somebody's phone", Member.SecretOf("somebody"), _create), eve = new("eve's phone", _eve, _create);
        Assert.Null(_laptop.Forge(_laptop.Replica.Log.Frontier, ("change", new Literal.Array(
            new AccessChange.GrantRight(late.Person.Id, Right.Write).ToLiteral(), new AccessChange.AddDevice(late.Card).ToLiteral()))));
        Meet(late, eve);
        for (int times = 1; times <= 2; times++)
        {
            Assert.Equal((1, 0), (late.Tend(), late.Tend()));
            Meet(late, eve);
            Assert.Null(eve.Forge(eve.Replica.Log.Frontier,
                ("keys", Literal.Map.Of(("epoch", epoch), ("long", Convert.ToBase64String(new byte[KeyBox.LongBytes]))))));
            Meet(late, eve);
            Assert.Equal((times - 1, times - 1, "(shut)"), (_laptop.Tend(), _manager.Tend(), late.Text));
        }
        Meet(late, eve);
        Assert.Equal("a", late.Text);
        Assert.Equal(0, _laptop.Tend() + _manager.Tend() + late.Tend());
    }

    [Fact]
    public void A_device_that_always_gets_false_answers_requests_an_encryption_key_at_most_four_times()
    {
        var (late, eve) = (LetInWithoutKeys("somebody"), new Member("eve's phone", _eve, _create));
        for (int times = 0; times < 5; times++)
        {
            Meet(late, eve);
            Assert.Equal(times < 4 ? 1 : 0, late.Tend());
            Meet(late, eve);
            AnswerFalsely(eve);
        }
    }

    [Fact]
    public void A_new_member_requests_an_encryption_key_even_after_the_repeated_request_of_another_member_was_answered()
    {
        var (late, eve) = (LetInWithoutKeys("somebody"), new Member("eve's phone", _eve, _create));
        Meet(late, eve);
        Assert.Equal(1, late.Tend());
        Meet(late, eve);
        AnswerFalsely(eve);
        Meet(late, eve);
        Assert.Equal(1, late.Tend());
        Meet(late, eve);
        Assert.Equal(1, _laptop.Tend());
        var other = LetInWithoutKeys("another one");
        Meet(late, other);
        Assert.Equal(1, other.Tend());
    }

    private Member LetInWithoutKeys(string name)
    {
        var late = new Member($"{name}'s phone", Member.SecretOf(name), _create);
        Assert.Null(_laptop.Forge(_laptop.Replica.Log.Frontier, ("change", new Literal.Array(
            new AccessChange.GrantRight(late.Person.Id, Right.Write).ToLiteral(), new AccessChange.AddDevice(late.Card).ToLiteral()))));
        return late;
    }

    private void AnswerFalsely(Member liar)
    {
        Assert.Null(liar.Forge(liar.Replica.Log.Frontier,
            ("keys", Literal.Map.Of(("epoch", _epoch.ToString()), ("long", Convert.ToBase64String(new byte[KeyBox.LongBytes]))))));
    }

    [Fact, Trait("Category", "Long")]
    public void A_member_given_a_wrong_encryption_key_requests_the_key_and_is_answered_only_while_still_a_member()
    {
        var epoch = _laptop.Outer.EntryAt(_laptop.Replica.Log.Count - 1).Content!.Epoch.ToString();
        var late = new Member("somebody's phone", Member.SecretOf("somebody"), _create);
        var hint = ContentHash.Parse(late.Id).ToBytes()[..4];
        Assert.Null(_manager.Forge(_manager.Replica.Log.Frontier, ("change", new Literal.Array(
            new AccessChange.GrantRight(late.Person.Id, Right.Write).ToLiteral(), new AccessChange.AddDevice(late.Card).ToLiteral()))));
        Assert.Null(_manager.Forge(_manager.Replica.Log.Frontier, ("keys", Literal.Map.Of(
            ("epoch", epoch), ("long", Convert.ToBase64String([.. hint, .. new byte[KeyBox.LongBytes - 4]]))))));
        Meet(late);
        Assert.Equal("(shut)", late.Text);
        Assert.Equal(1, late.Tend());
        Meet(late);
        var away = new Member("away", _ann, _create, Member.SecretOf("laptop"));
        away.Hear(_laptop);
        Assert.Null(away.Decide(new AccessChange.Takes(late.Person.Id, Right.Read)));
        Assert.Equal(0, away.Tend());
        Assert.Equal(1, _laptop.Tend());
        Meet(late);
        Assert.Equal("a", late.Text);
    }

    [Fact]
    public void A_used_up_invitation_is_closed_so_that_a_backdated_join_gets_no_encryption_key()
    {
        var link = Member.SecretOf("link");
        Assert.Null(_laptop.Decide(_laptop.Opening(link, Right.Write)));
        Member[] guests = [.. Enumerable.Range(1, 3).Select(i => new Member($"phone {i}", Member.SecretOf($"person {i}"), _create))];
        foreach (var guest in guests) guest.Hear(_laptop);
        Assert.Null(guests[0].Decide(guests[0].Joining(link, Right.Write)));
        _manager.Hear(_laptop, guests[0]);
        Assert.Equal(0, _manager.Tend());   // it is for two
        guests[1].Hear(guests[0]);
        Assert.Null(guests[1].Decide(guests[1].Joining(link, Right.Write)));
        Assert.Equal(1, guests[1].Tend());   // here who comes does not read by the link's key, and asks for one
        Meet(guests[..2]);
        Assert.Equal(2, _manager.Tend());
        Meet(guests[..2]);
        Assert.Equal(0, _laptop.Tend() + _manager.Tend() + guests[0].Tend());
        Assert.Null(guests[2].Decide(guests[2].Joining(link, Right.Write)));   // on what he had seen before
        Meet(guests);
        Assert.Equal(0, _laptop.Tend() + _manager.Tend() + guests[2].Tend());
        _laptop.Say("b");
        Meet(guests);
        Assert.Equal(("ab", "(shut)"), (guests[1].Text, guests[2].Text));
    }

    private void Meet(params Member[] others)
    {
        Member[] all = [_laptop, _manager, .. others];
        foreach (var one in all.Concat(all)) one.Hear(all);
    }
}
