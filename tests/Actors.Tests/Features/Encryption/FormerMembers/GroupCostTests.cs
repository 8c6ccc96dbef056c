using Hhs.Model;
using Hhs.Model.Dag;

namespace Hhs.Actors.Tests.Private.FormerMembers;

/// <summary>The work and the bytes of honest members do not grow with the crowd, or with the entries of removed members.</summary>
public sealed class GroupCostTests
{
    private readonly SignedLog _log = new();
    private readonly User _bob = new("Bob"), _eve = new("Eve");

    private User Ann => _log.Ann;

    [Fact]
    public void While_the_founder_is_away_each_guest_adds_the_same_bytes()
    {
        _log.Invite("link");
        var guests = Enumerable.Range(0, 12).Select(i => new User($"guest {i}")).ToArray();
        long[] sizes = [.. guests.Select(guest => BytesOf(() => JoinAndPost(guest)))];
        Assert.All(sizes, size => Assert.Equal(sizes[0], size));
        var epoch = _log.Post(guests[0]);
        Assert.Null(_log.Outer.EntryAt(_log.Log.Count - 1).Keys);
        Assert.All(guests, guest => Assert.True(_log.Opens(epoch, guest.Device)));

        void JoinAndPost(User guest)
        {
            _log.Join(guest, "link");
            _log.Post(guest);
            _log.Tend(guests[0]);
        }
    }

    [Fact]
    public void The_upkeep_gives_the_key_once_to_a_guest_who_joined_beside_a_key_change_and_has_not_asked()
    {
        _log.Add(_eve, Right.Read);
        var opened = _log.Invite("link");
        _log.Remove(_eve);
        var epoch = _log.Post(Ann);
        _log.JoinOn(opened, _bob, "link");
        _log.Tend(Ann);
        Assert.True(_log.Opens(epoch, _bob.Device));
        Assert.Equal(0, BytesOf(() => _log.Tend(Ann)) + BytesOf(() => _log.Tend(_bob)));
    }

    [Fact]
    public void The_upkeep_that_closes_an_invitation_also_changes_the_key()
    {
        _log.Invite("link", uses: 1);
        _log.Join(_bob, "link");
        _log.Tend(Ann);
        _log.Post(_bob);
        Assert.Null(_log.Outer.EntryAt(_log.Log.Count - 1).Keys);
    }

    [Fact]
    public void Keys_that_a_removed_member_gave_to_one_reader_reach_the_others_in_fewer_bytes_than_twice_hers()
    {
        var readers = Enumerable.Range(0, 10).Select(i => new User($"reader {i}")).ToArray();
        foreach (var reader in readers) _log.Add(reader, Right.Read);
        var old = _log.Add(_eve, Right.Write);
        _log.Remove(_eve);
        var epochs = Enumerable.Range(0, 16).Select(_ => _log.NewEpoch(_eve)).ToList();
        long hers = BytesOf(() => epochs.ForEach(epoch => _log.Create(epoch, old, _log.BoxFor(Ann, epoch))));
        _log.Request(readers[0], _log.Heads, [.. epochs.Select(epoch => epoch.Name)]);
        Assert.InRange(BytesOf(() => _log.Tend(Ann)), 1, 2 * hers);
        Assert.All(readers, reader => Assert.True(_log.Opens(epochs[^1].Name, reader.Device)));
    }

    [Theory]
    [InlineData("boxes"), InlineData("requests"), InlineData("joins"), InlineData("revocations"), InlineData("epochs")]
    public void A_write_and_its_upkeep_take_the_same_work_after_a_removed_member_has_added(string kind)
    {
        var opened = _log.Invite("link");
        var old = _log.Join(_eve, "link");
        _log.Remove(_eve);
        long before = WorkOfPost();
        var unknown = _log.NewEpoch(_eve);
        byte[] box = _log.BoxFor(Ann, unknown);
        byte[] shortBox = [.. new byte[KeyBox.SharedBytes], .. box[..KeyBox.ShortBytes]];
        Func<Position> add = kind switch
        {
            "boxes" => () => _log.Send(_eve, old, new(unknown.Name, null, _log.NewHash(), shortBox, box)),
            "requests" => () => _log.Request(_eve, old, unknown.Name),
            "joins" => () => _log.JoinOn(opened, _eve, "link"),
            "revocations" => () => _log.Decide(_eve.Device, old, InventedStrike(_eve)),
            _ => () => _log.Create(_log.NewEpoch(_eve), old, []),
        };
        for (int i = 0; i < 200; i++) add();
        Assert.InRange(WorkOfPost(), 0, 2 * before);
    }

    [Fact]
    public void Judging_twice_as_many_nested_changes_takes_at_most_five_times_the_work() =>
        Assert.InRange(WorkOfNestedChanges(8), 0, 5 * WorkOfNestedChanges(4));

    [Fact]
    public void A_further_revocation_does_not_judge_the_earlier_grants_again()
    {
        var start = _log.Add(_eve, Right.Read);
        for (int i = 0; i < 60; i++) _log.Decide(Ann.Device, start, new AccessChange.GrantRight(_eve.Person.Id, Right.Manage));
        var appointments = _log.Heads;
        start = _log.Add(_bob, Right.Read);
        for (int i = 0; i < 60; i++) _log.Decide(_eve.Device, start, new AccessChange.GrantRight(_bob.Person.Id, Right.Write));
        // The search ends at a valid grant, so only void grants are all judged.
        _log.Decide(Ann.Device, _log.Heads, [.. appointments.Select(appointment => new AccessChange.UndoEntry(appointment))]);
        long[] work = [.. Enumerable.Range(0, 4).Select(_ => WorkOf(() => _log.Decide(_bob.Device, _log.Heads, InventedStrike(_bob))))];
        Assert.InRange(work[^1], 0, work[0] / 3);
    }

    private AccessChange.Strikes InventedStrike(User by) => new(DeviceRevocation.Create(by.Person, $"{_log.NewHash()}"));

    // Whether an entry of one kind counts depends on all entries of the next kind.
    private long WorkOfNestedChanges(int count)
    {
        var log = new SignedLog();
        User tablet = new(log.Ann.Person, User.SecretOf("tablet"));
        log.Add(_bob, Right.Manage);
        log.Add(tablet, Right.Read);
        var start = log.Invite("link");
        var demotions = Repeat(() => log.Decide(log.Ann.Device, start, new AccessChange.Takes(_bob.Person.Id, Right.Manage)));
        Repeat(() => log.JoinOn(start, _eve, "link"));
        Repeat(() => log.Decide(_bob.Device, start, new AccessChange.Closes(User.SecretOf("link").Id)));
        Repeat(() => log.Decide(_bob.Person, start, _bob.Strike));
        Repeat(() => log.Decide(tablet.Device, demotions, [.. demotions.Select(demotion => new AccessChange.UndoEntry(demotion))]));
        Repeat(() => log.Decide(log.Ann.Person, start, tablet.Strike));
        return WorkOf(() => log.Sign(_eve.Device, log.Heads, log.NewHash()));

        Position Repeat(Func<Position> write) => Position.Of([.. Enumerable.Range(0, count).Select(_ => write()[0])]);
    }

    // The first posts read the new entries, which happens once.
    private long WorkOfPost() => Enumerable.Range(0, 4).Min(_ => WorkOf(() =>
    {
        _log.Post(Ann);
        _log.Tend(Ann);
    }));

    private static long WorkOf(Action action)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        action();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private long BytesOf(Action action)
    {
        long before = _log.Bytes;
        action();
        return _log.Bytes - before;
    }
}
