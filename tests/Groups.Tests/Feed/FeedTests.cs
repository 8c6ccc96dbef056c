using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Groups.Tests.Feed;

public sealed class FeedTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void Each_position_gives_the_same_later_writes_on_every_device_and_after_a_restart()
    {
        var (bob, cy) = (_network.Join("bob1"), _network.Join("cy1"));
        _network.Disconnect(bob);
        var (_, second, third) = (bob.Take("a"), bob.Take("b"), bob.Take("c"));
        var first = Ann.Take("a");
        _network.Settle();
        _network.Sync(Relay, bob);
        Ann.Remove(cy);
        var last = bob.Free("b");
        _network.Settle();

        var all = Read(Ann, after: null);
        Assert.Equal([first, second, third, last], all.Select(write => write.Id));
        Assert.Equal([$"{Ann.Person!.Id}", $"{bob.Person!.Id}"], all.Select(write => write.Author).Distinct());
        Assert.Equal(["+a", "+b", "+c", "-b"], all.Select(Describe));
        bob.Restart();
        foreach (var (index, write) in all.Index()) Assert.Equal(all.Skip(index + 1).Select(Name), Read(bob, write.Position).Select(Name));
    }

    [Theory, InlineData(1), InlineData(2)]
    public void A_write_has_the_time_of_its_seal_from_format_2_on(int format)
    {
        var network = TestNetwork.Started(format: format);
        network.Disconnect(network.Ann);
        network.Ann.Take("a");
        network.Wait(TimeSpan.FromHours(1));
        var arrival = network.UtcNow;
        network.Connect(network.Ann, network.Relay);
        network.Settle();

        Assert.Equal(format == 1 ? null : (DateTimeOffset?)arrival, Assert.Single(Read(network.Ann, after: null)).Time);
    }

    [Fact]
    public void A_long_chapter_is_read_in_slices_also_to_find_a_position()
    {
        for (int seat = 0; seat < 300; seat++)
        {
            Ann.Take($"{seat}");
            if (seat % 20 == 0) _network.Settle();
        }
        _network.Settle();

        var pages = PagesOf(new(Ann.Replica.Parts), after: null);
        var writes = pages.SelectMany(page => page.Writes).ToArray();
        Assert.Equal(Enumerable.Range(0, 300).Select(seat => $"+{seat}"), writes.Select(Describe));
        Assert.All(pages, page => Assert.InRange(page.Writes.Length, 0, 150));
        Assert.Equal([0, 0, 1], PagesOf(new(Ann.Replica.Parts), writes[^2].Position).Select(page => page.Writes.Length));
    }

    [Fact]
    public void Small_writes_of_a_large_item_are_spread_over_pages()
    {
        string rules = """{ "maps": { "Seats": { "fields": { "by": "string", "note": "string", "n": "int?" }, "add": {}, "edit": {} } } }""";
        Ann.Replica.Add(GroupPayloads.Rules(rules));
        Ann.Take("a", note: new('x', 500_000));
        _network.Settle();
        _network.Disconnect(Ann);
        var ids = Enumerable.Range(0, 12).Select(n => Ann.Write([], GroupPayloads.Update("a", Literal.Map.Of(("n", n))))).ToArray();
        _network.Sync(Relay, Ann);

        var pages = PagesOf(new(Ann.Replica.Parts), after: null);
        Assert.Equal(ids, pages.SelectMany(page => page.Writes).Skip(2).Select(write => write.Id));
        Assert.All(pages, page => Assert.InRange(page.Writes.Length, 0, 6));
    }

    [Fact]
    public void A_dropped_position_gives_a_gap_only_if_writes_were_missed()
    {
        Ann.Take("a");
        Ann.Take("b");
        Ann.Free("a");
        _network.Settle();
        var before = Read(Ann, after: null);
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        Ann.Take("c");
        _network.Settle();

        Assert.Equal(["gap +b", "+c"], Read(Ann, before[1].Position).Select(Describe));
        Assert.Equal(["+c"], Read(Ann, before[2].Position).Select(Describe));
        var newcomers = Read(_network.Join("bob1"), after: null);
        Assert.Equal(["gap +b", "+c"], newcomers.Select(Describe));
        Assert.Equal(["+c"], Read(Ann, newcomers[0].Position).Select(Describe));
    }

    [Fact]
    public void A_device_that_is_behind_waits_for_a_position_and_reports_no_gap()
    {
        var bob = _network.Join("bob1");
        _network.Disconnect(bob);
        Ann.Take("a");
        Ann.Take("b");
        _network.Settle();
        string position = Read(Ann, after: null)[0].Position;

        var page = Assert.Single(PagesOf(new(bob.Replica.Parts), position));
        Assert.Equal((0, position, FeedNext.AfterSync), (page.Writes.Length, page.End, page.Next));
        _network.Sync(Relay, bob);
        Assert.Equal(["+b"], Read(bob, position).Select(Describe));
    }

    [Fact]
    public void A_position_whose_block_is_on_its_way_gives_no_gap_and_one_that_does_not_arrive_gives_one()
    {
        TestNode[] devices = [_network.Join("bob1"), _network.Join("cy1")];
        _network.Settle();
        Ann.Take("a");
        while (devices.All(device => device.FinalSeats.Count == 0)) Assert.True(_network.DeliverOne());
        var (ahead, behind) = (devices.Single(device => device.FinalSeats.Count == 1), devices.Single(device => device.FinalSeats.Count == 0));
        var (reader, position) = (new FeedReader(behind.Replica.Parts), FeedPosition.TryParse(Read(ahead, after: null)[0].Position)!);
        string lost = $"{position with { Place = position.Place with { Count = position.Place.Count + 1 } }}";
        Assert.True(behind.Replica.Sync.IsLevelWithSealer);

        Assert.All([$"{position}", lost], after => Assert.Equal(FeedNext.AfterSync, Assert.Single(PagesOf(reader, after)).Next));
        _network.Wait(TimeSpan.FromMinutes(1));

        Assert.Empty(PagesOf(reader, $"{position}").SelectMany(page => page.Writes));
        Assert.Equal(["gap +a"], PagesOf(reader, lost).SelectMany(page => page.Writes).Select(Describe));
    }

    [Theory]
    [InlineData(false, false), InlineData(false, true), InlineData(true, false)]
    public void The_feed_and_a_history_can_be_read_at_each_step_of_catching_up(bool isForgotten, bool restarts)
    {
        var bob = _network.Join("bob1");
        Ann.Take("a");
        _network.Settle();
        _network.Disconnect(bob);
        Ann.Take("b");
        _network.Settle();
        TestNetwork.RequireDone(Ann.Do(actions => isForgotten ? actions.Forget() : actions.EndChapter()));

        _network.Connect(bob, Relay);
        while (bob.Roster.Head.Id != Ann.Roster.Head.Id) Assert.True(_network.DeliverOne());
        if (restarts) bob.Restart(snapshot: GroupSnapshot.Save(bob.Replica.Parts, indexes: null));

        Assert.Equal(["a"], bob.FinalSeats.Keys);
        if (!isForgotten) Assert.Equal(["+a"], Read(bob, after: null).Select(Describe));
        do Assert.NotEmpty(PagesOf(new(bob.Replica.Parts), after: null, new("Seats", "a")).SelectMany(page => page.Writes));
        while (_network.DeliverOne());
    }

    [Fact]
    public void An_undone_position_gives_a_gap_with_the_present_items()
    {
        var bob = _network.Join("bob1");
        Ann.Take("kept");
        _network.Sync(Relay);
        _network.Disconnect(Ann);
        var backup = Relay.Store.Copy();
        bob.Take("lost");
        _network.Settle();
        var reader = new FeedReader(bob.Replica.Parts);
        string position = PagesOf(reader, after: null)[^1].End!;

        Relay.Restart(backup);
        Ann.Take("other");
        _network.Sync(Relay, Ann);
        _network.Sync(Relay, bob);
        Assert.Empty(Read(bob, position));
        _network.FollowSealer();

        Assert.Equal(["gap +kept +other"], PagesOf(reader, position).SelectMany(page => page.Writes).Select(Describe));
        Assert.Equal(["gap +kept +other"], Read(Ann, position).Select(Describe));
    }

    [Fact]
    public void A_position_whose_writes_were_others_gives_a_gap()
    {
        Ann.Take("a");
        Ann.Take("b");
        _network.Settle();
        var position = FeedPosition.TryParse(Read(Ann, after: null)[0].Position)!;

        Assert.Equal(["gap +a +b"], Read(Ann, $"{position with { Sum = position.Sum + 1 }}").Select(Describe));
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    private static FeedWrite[] Read(TestNode device, string? after) => [.. PagesOf(new(device.Replica.Parts), after).SelectMany(page => page.Writes)];

    private static List<FeedPage> PagesOf(FeedReader reader, string? after, FeedItem? only = null)
    {
        List<FeedPage> pages = [reader.Read(new(after, only))];
        while (pages[^1].Next == FeedNext.Now) pages.Add(reader.Read(new(pages[^1].End, only)));
        return pages;
    }

    private static string Name(FeedWrite write) => $"{write.Position} {write.Id} {write.Time} {Describe(write)}";

    private static string Describe(FeedWrite write) =>
        (write.IsGap ? "gap " : "") + string.Join(' ', write.Effects.Select(change => (change.After is null ? "-" : "+") + change.Key));
}
