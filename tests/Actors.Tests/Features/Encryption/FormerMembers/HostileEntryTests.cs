using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Tests.Private.FormerMembers;

/// <summary>Valid entries of a modified app cannot crash, split or stop a private object.</summary>
public sealed class HostileEntryTests
{
    private readonly SignedLog _log = new();
    private readonly User _bob = new("Bob"), _eve = new("Eve");

    private User Ann => _log.Ann;

    [Fact]
    public void Managers_who_demote_each_other_and_revoke_their_own_devices_are_judged_without_endless_recursion()
    {
        var start = _log.Heads;
        foreach (var (one, other) in new[] { (_bob, _eve), (_eve, _bob) })
        {
            var admitted = _log.Decide(Ann.Device, start, new AccessChange.GrantRight(one.Person.Id, Right.Manage), new AccessChange.AddDevice(one.Card));
            _log.Decide(one.Device, admitted, new AccessChange.Takes(other.Person.Id, Right.Write));
            _log.Decide(one.Person, admitted, one.Strike);
        }
        Assert.Equal((Right.Manage, Right.Manage), (RightOf(_bob), RightOf(_eve)));
    }

    [Fact]
    public void A_long_chain_of_keys_opens_without_recursion()
    {
        var on = _log.Add(_eve, Right.Read);
        var epochs = Enumerable.Range(0, 2000).Select(_ => _log.NewEpoch(_eve)).ToArray();
        on = _log.Create(epochs[0], on, []);
        foreach (var (older, newer) in epochs.Zip(epochs.Skip(1))) on = _log.Create(newer, on, [], older);
        _log.Send(_eve, on, new(epochs[^1].Name, null, null, [], _log.BoxFor(Ann, epochs[^1])));
        bool opens = false;
        var thread = new Thread(() => opens = _log.Opens(epochs[0].Name, Ann.Device), maxStackSize: 256 << 10);
        thread.Start();
        thread.Join();
        Assert.True(opens);
    }

    [Theory]
    [InlineData(0), InlineData(1)]
    public void The_card_of_a_device_that_joined_as_two_people_is_valid_whichever_join_arrived_first(int bringer)
    {
        var opened = _log.Invite("link");
        User[] names = [_eve, new(_bob.Person, _eve.Device)];
        foreach (var name in names) _log.JoinOn(opened, name, "link");
        _log.Decide(names[bringer].Person, _log.Heads, new AccessChange.AddDevice(names[bringer].Card));
        Assert.True(_log.ViewOf(_eve).MayWrite);
    }

    [Fact]
    public void A_guest_whose_personal_key_is_that_of_her_invitation_can_leave_and_blocks_nobody()
    {
        User guest = new(User.SecretOf("link"), _eve.Device);
        _log.Add(_bob, Right.Write);
        _log.JoinOn(_log.Invite("link"), guest, "link");
        foreach (var user in new[] { _bob, guest }) _log.Request(user, _log.Heads, ContentHash.Of("hhs-actors/leave/v1"u8));
        _log.Tend(Ann);
        Assert.Equal((Right.None, Right.None), (RightOf(_bob), RightOf(guest)));
    }

    [Fact]
    public void A_removed_readers_device_with_the_hint_of_a_member_changes_no_key()
    {
        // The ids of these two devices begin with the same four bytes.
        User member = new(_bob.Person, User.SecretOf("9515")), twin = new(_eve.Person, User.SecretOf("74115"));
        _log.Add(member, Right.Read);
        var old = _log.Add(_eve, Right.Read);
        _log.Remove(_eve);
        _log.Decide(_eve.Device, old, new AccessChange.AddDevice(twin.Card));
        _log.Post(Ann);
        Assert.False(_log.Opens(_log.Post(Ann), twin.Device));
        Assert.Equal(2, _log.Epochs);
    }

    [Fact]
    public void A_removed_readers_revocation_of_her_own_device_changes_no_key()
    {
        var old = _log.Add(_eve, Right.Read);
        _log.Remove(_eve);
        var epoch = _log.Post(Ann);
        _log.Decide(_eve.Person, old, _eve.Strike);
        Assert.Equal(epoch, _log.Post(Ann));
    }

    [Theory]
    [InlineData(1), InlineData(2)]
    public void Keys_that_carry_each_other_do_not_hide_the_history_from_a_newcomer(int count)
    {
        var name = _log.Post(Ann);
        ForgedEpoch first = new(Ann, default, _log.KeysOf(Ann.Device).SeedOf(name)!, name);
        _log.Add(_eve, Right.Read);
        var cycle = Enumerable.Range(0, count).Select(_ => _log.NewEpoch(_eve)).ToArray();
        foreach (var epoch in cycle) _log.Create(epoch, _log.Heads, _log.BoxFor(Ann, epoch), [first, .. cycle]);
        _log.Remove(_eve);
        _log.Add(_bob, Right.Read);
        Assert.True(_log.Opens(name, _bob.Device));
    }

    [Fact]
    public void A_box_that_arrives_before_its_epoch_opens_without_a_restart()
    {
        var old = _log.Add(_eve, Right.Read);
        var epoch = _log.NewEpoch(_eve);
        _log.Send(_eve, old, new(epoch.Name, null, null, [], _log.BoxFor(Ann, epoch)));
        var keys = _log.KeysOf(Ann.Device);
        _log.Create(epoch, old, []);
        keys.CatchUp();
        Assert.Equal(epoch.Seed, keys.SeedOf(epoch.Name));
    }

    [Fact]
    public void An_epoch_that_is_created_twice_carries_the_keys_of_both_entries()
    {
        var old = _log.Add(_eve, Right.Read);
        var twice = _log.NewEpoch(_eve);
        ForgedEpoch[] carried = [_log.NewEpoch(_eve), _log.NewEpoch(_eve)];
        foreach (var epoch in carried) _log.Create(twice, _log.Create(epoch, old, []), _log.BoxFor(Ann, twice), epoch);
        Assert.All(carried, epoch => Assert.True(_log.Opens(epoch.Name, Ann.Device)));
    }

    [Theory]
    [InlineData(7, true), InlineData(8, false)]
    public void A_device_tries_eight_boxes_with_its_hint_in_one_entry(int falseBoxes, bool opens)
    {
        var epoch = _log.NewEpoch(_eve);
        var wrong = Enumerable.Repeat(_log.BoxFor(Ann, epoch with { Seed = new byte[32] }), falseBoxes);
        _log.Create(epoch, _log.Add(_eve, Right.Read), [.. wrong.SelectMany(box => box), .. _log.BoxFor(Ann, epoch)]);
        Assert.Equal(opens, _log.Opens(epoch.Name, Ann.Device));
    }

    [Fact]
    public void The_box_of_a_sender_of_many_false_keys_counts_only_after_the_entry_that_creates_its_epoch()
    {
        var old = _log.Add(_eve, Right.Read);
        var epoch = _log.NewEpoch(_eve);
        var created = _log.Create(epoch, old, []);
        byte[] wrong = _log.BoxFor(Ann, epoch with { Seed = new byte[32] });
        for (int i = 0; i < 70; i++) _log.Send(_eve, old, new(epoch.Name, new Dictionary<ContentHash, ContentHash>(), null, [], wrong));
        EpochKeys right = new(epoch.Name, null, null, [], _log.BoxFor(Ann, epoch));
        _log.Send(_eve, old, right);
        Assert.False(_log.Opens(epoch.Name, Ann.Device));
        _log.Send(_eve, created, right);
        Assert.True(_log.Opens(epoch.Name, Ann.Device));
    }

    private Right RightOf(User user) => _log.Outer.JudgeFrom(_log.Log.FrontierVersion).OfPerson(user.Person.Id, _log.Log.FrontierVersion);
}
