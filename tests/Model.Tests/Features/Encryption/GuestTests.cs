using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>Links that a manager's device closes by itself, the guests that need a decision, and the late texts of those who are out.</summary>
public sealed class GuestTests
{
    private readonly MemberSecret _ann = Member.SecretOf("ann's words"), _bob = Member.SecretOf("bob's words"), _link = Member.SecretOf("link");
    private readonly Literal.Map _create;
    private readonly Member _laptop, _manager;

    public GuestTests()
    {
        (_create, _laptop) = Member.Begin("laptop", _ann);
        _manager = new("bob's phone", _bob, _create);
        _laptop.Decide(new AccessChange.GrantRight(_bob.Id, Right.Manage), new AccessChange.AddDevice(_manager.Card));
        _laptop.Say("a");
        _manager.Hear(_laptop);
    }

    private MemberRoster Roster => new(_laptop.Outer, _laptop.Replica.Log.FrontierVersion);

    private bool IsOpen => Roster.LinkOf(_link.Id)!.IsOpen;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_invitation_is_closed_when_the_device_that_made_it_loses_the_manage_right(bool isStruck)
    {
        Assert.Null(_manager.Decide(_manager.Opening(_link, Right.Write)));
        _laptop.Hear(_manager);
        Assert.Equal(0, _laptop.Tend());
        Assert.Null(_laptop.Decide(isStruck ? new AccessChange.Strikes(DeviceRevocation.Create(_bob, _manager.Id)) : new AccessChange.Takes(_bob.Id, Right.Manage)));
        Assert.True(IsOpen);
        Assert.Equal((1, false, 0), (_laptop.Tend(), IsOpen, _laptop.Tend()));
    }

    [Fact]
    public void An_invitation_is_closed_when_a_device_that_joined_with_it_is_revoked()
    {
        var guest = Come(1)[0];
        _laptop.Hear(guest);
        _laptop.Tend();
        Assert.True(IsOpen);   // it is for two
        Assert.Null(_laptop.Decide(new AccessChange.Strikes(DeviceRevocation.Create(guest.Person, guest.Id))));
        Assert.Equal((1, false), (_laptop.Tend(), IsOpen));
    }

    [Fact]
    public void A_running_node_closes_a_used_up_invitation_again_after_the_closing_is_undone()
    {
        var guests = Come(2);
        _laptop.Hear(guests);
        var secret = Member.SecretOf("laptop");
        var keys = new Keyring(_laptop.Outer, secret);
        var (contents, keeper) = (new DecryptedContents(_laptop.Outer, keys), new KeyRotation(_laptop.Outer, keys, secret));
        var lazy = new LazyContents(_laptop.Outer, keys, () => contents);
        var upkeep = new EncryptionMaintenance(_laptop.Outer, lazy, keys, keeper, new(_laptop.Outer, lazy, keeper, secret), secret);
        for (int times = 0; times < 2; times++)
        {
            Assert.True(IsOpen);
            Tend();
            Tend();
            Assert.False(IsOpen);
            Assert.Null(_laptop.Decide(new AccessChange.UndoEntry(Last(PrivateTags.Closed, _link.Id))));
        }

        void Tend()
        {
            foreach (var payload in upkeep.Entries(() => _laptop.Replica.Log.FrontierVersion, () => new byte[32]))
                Assert.Null(_laptop.Admit(payload, _laptop.Replica.Log.Frontier));
        }
    }

    [Fact]
    public void If_three_guests_join_by_an_invitation_for_two_each_is_listed_as_excess_until_confirmed_or_removed()
    {
        var guests = Come(3);
        _laptop.Hear(guests[..2]);
        Assert.Empty(Roster.ExcessGuests);
        _laptop.Hear(guests);
        _laptop.Tend();
        Assert.Equal(guests.Select(guest => guest.Person.Id).ToHashSet(), Roster.ExcessGuests);
        Assert.Null(_laptop.Decide(new AccessChange.GrantRight(guests[0].Person.Id, Right.Write), new AccessChange.Takes(guests[1].Person.Id, Right.Read)));
        Assert.Equal([guests[2].Person.Id], Roster.ExcessGuests);
        Assert.Empty(Roster.LateJoins);
    }

    [Fact]
    public void One_entry_restores_writes_that_were_concurrent_with_the_removal_of_their_author_without_revealing_newer_content()
    {
        _manager.Say("b");
        var removal = Remove(new AccessChange.Takes(_bob.Id, Right.Read));
        _laptop.Say("secret");
        for (int times = 1; times <= 2; times++)
        {
            _laptop.Hear(_manager);
            Assert.Equal(times - 1, _laptop.Text.Count(letter => letter == 'b'));
            Assert.Null(_laptop.Decide(Assert.Single(Plan(removal))));
            Assert.Equal(times, _laptop.Text.Count(letter => letter == 'b'));
            removal = Last(PrivateTags.Undone, removal.ToString());
            _manager.Say("b");   // Bob has still not heard of it
        }
        _laptop.Say("secret");
        _manager.Hear(_laptop);
        _laptop.Hear(_manager);
        Assert.Equal(0, _laptop.Tend());
        Assert.DoesNotContain("secret", _manager.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Writes_concurrent_with_the_removal_of_their_author_can_be_restored_for_at_most_16_removals_at_once()
    {
        ContentHash[] removals = [.. Enumerable.Range(0, 17).Select(i => Remove(new AccessChange.Takes(Member.SecretOf($"friend {i}").Id, Right.Read)))];
        var late = new LateTextRecovery(_laptop.Outer, _laptop.Replica.Log.FrontierVersion);
        Assert.Null(late.Plan(removals, out string? why));
        Assert.Equal("name 1 to 16 removals", why);
        Assert.Null(_laptop.Decide(Assert.Single(late.Plan(removals[..16], out _)!)));
    }

    [Fact]
    public void Restoring_the_concurrent_writes_of_a_removed_member_does_not_undo_one_that_came_with_a_new_encryption_key()
    {
        Remove(new AccessChange.Takes(Member.SecretOf("nobody").Id, Right.Read));
        _manager.HearFirst(_laptop.Replica.Log.Count - 1, _laptop);   // without the new key, so Bob makes one
        _manager.Say("b");
        var removal = Remove(new AccessChange.Takes(_bob.Id, Right.Read));
        _laptop.Hear(_manager);
        Assert.Equal([new AccessChange.UndoEntry(removal), new AccessChange.Takes(_bob.Id, Right.Read)], Assert.Single(Plan(removal)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Concurrent_writes_of_a_removed_member_are_not_restored_if_a_backdated_device_revocation_would_then_drop_earlier_writes(bool isDatedBack)
    {
        var phrase = new Member("bob's words", _ann, _create, _bob);
        phrase.Hear(_laptop);
        _manager.Say("b");
        _laptop.Hear(_manager);
        var removal = Remove(new AccessChange.Takes(_bob.Id, Right.Read));
        _manager.Say("c");
        if (!isDatedBack) phrase.Hear(_manager);
        Assert.Null(phrase.Decide(new AccessChange.Strikes(DeviceRevocation.Create(_bob, _manager.Id))));
        _laptop.Hear(_manager, phrase);
        var plan = new LateTextRecovery(_laptop.Outer, _laptop.Replica.Log.FrontierVersion).Plan([removal], out _);
        foreach (var changes in plan ?? []) Assert.Null(_laptop.Decide(changes));
        Assert.Equal(isDatedBack ? "ab" : "abc", _laptop.Text);
    }

    [Fact]
    public void Restoring_the_concurrent_writes_of_a_removed_manager_does_not_restore_their_grants_or_invitations()
    {
        var puppet = new Member("puppet", Member.SecretOf("puppet's words"), _create);
        _manager.Say("b");
        Assert.Null(_manager.Decide(new AccessChange.GrantRight(puppet.Person.Id, Right.Write), new AccessChange.AddDevice(puppet.Card)));
        Assert.Null(_manager.Decide(_manager.Opening(_link, Right.Write)));
        var removal = Remove(new AccessChange.Takes(_bob.Id, Right.Read));
        _laptop.Hear(_manager);
        Assert.Null(_laptop.Decide(Assert.Single(Plan(removal))));
        _laptop.Say("secret");
        puppet.Hear(_laptop);
        Assert.Equal(("absecret", false), (_laptop.Text, IsOpen));
        Assert.DoesNotContain("secret", puppet.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Guests_who_joined_while_an_invitation_was_being_closed_stay_out_when_their_concurrent_writes_are_restored()
    {
        var guests = Come(PrivateEntry.ChangesMax);
        var closing = Remove(new AccessChange.Closes(_link.Id));
        _laptop.Hear(guests);
        Assert.Equal(guests.Length, Roster.LateJoins.Count());
        var plan = Plan(closing);
        Assert.Equal([false, true], plan.Select(changes => changes.Any(change => change is AccessChange.UndoEntry)));
        foreach (var changes in plan)
        {
            Assert.Null(_laptop.Decide(changes));
            Assert.Equal(3, KeyRecipient.At(_laptop.Outer, _laptop.Replica.Log.FrontierVersion).Count);   // Ann's own key, her laptop, Bob's phone
        }
        Assert.False(IsOpen);
    }

    [Fact]
    public void Restoring_the_writes_of_a_removed_member_is_refused_for_an_entry_that_is_not_a_removal()
    {
        var texts = new LateTextRecovery(_laptop.Outer, _laptop.Replica.Log.FrontierVersion);
        foreach (var entry in (ContentHash[])[_laptop.Outer.Id, _laptop.Replica.Log.HashOf(1), ContentHash.Of("none"u8)])
        {
            Assert.Null(texts.Plan([entry], out string? why));
            Assert.Contains(entry.ToString(), why, StringComparison.Ordinal);
        }
    }

    // Each comes by the link without having heard of the others.
    private Member[] Come(int count)
    {
        Assert.Null(_laptop.Decide(_laptop.Opening(_link, Right.Write)));
        Member[] guests = [.. Enumerable.Range(1, count).Select(i => new Member($"phone {i}", Member.SecretOf($"person {i}"), _create))];
        foreach (var guest in guests)
        {
            guest.Hear(_laptop);
            Assert.Null(guest.Forge(guest.Replica.Log.Frontier, ("change", new Literal.Array(guest.Joining(_link, Right.Write).ToLiteral()))));
        }
        return guests;
    }

    private ContentHash Remove(AccessChange change)
    {
        int entry = _laptop.Replica.Log.Count;
        Assert.Null(_laptop.Decide(change));
        return _laptop.Replica.Log.HashOf(entry);
    }

    private IReadOnlyList<AccessChange[]> Plan(ContentHash removal) =>
        new LateTextRecovery(_laptop.Outer, _laptop.Replica.Log.FrontierVersion).Plan([removal], out string? why) ?? throw new InvalidOperationException(why);

    private ContentHash Last(string tag, string value) =>
        _laptop.Replica.Log.HashOf(_laptop.Outer.EntriesTagged(_laptop.Replica.Log.FrontierVersion, tag, value)[^1]);
}
