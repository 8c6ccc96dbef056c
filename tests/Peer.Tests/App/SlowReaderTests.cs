using Akka.Actor;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.App;

/// <summary>A reader takes the first change, and continues only after more writes than its stream holds.</summary>
[Trait("Category", "Long")]
public sealed class SlowReaderTests : Apps
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false, false), InlineData(true, true)]
    public async Task A_maps_stream_merges_the_changes_beyond_its_bound_and_then_continues(bool isNode, bool isPrivate)
    {
        var node = isNode ? await StartNodeAsync() : null;
        var map = node?.Map<Score>("map", isPrivate: isPrivate) ?? Start("ann").Map<Score>("map", isPrivate: isPrivate);

        await AssertMergesAsync(map, async points =>
        {
            await map.PutAsync("ann", new(points));
            if (node is not null && points >= ChangeBacklog.UnreadMax) await DrainSubscribersAsync(node);
        });
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_stream_in_a_group_merges_the_changes_beyond_its_bound()
    {
        const string rules = """
            { "maps": { "Scores": { "fields": { "points": "int" }, "add": { "Anybody adds.": "true" }, "edit": { "Anybody edits.": "true" } } } }
            """;
        var space = await Start("ann").Groups.OpenAsync<Game>("game", rules);

        await AssertMergesAsync(space.Map(game => game.Scores), points => space.TransactAsync((game, tx) => tx.Put(game.Scores, "ann", new(points))));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_lists_merged_changes_give_the_right_order()
    {
        var list = Start("ann").List<int>("list");
        var keys = await list.AddRangeAsync([0, 1, 2, 3, 4]);
        await using var changes = list.ChangesAsync(withAll: true, Cancel).GetAsyncEnumerator(Cancel);
        Assert.True(await changes.MoveNextAsync());
        for (int i = 0; i < Writes; i++) await list.MoveAsync(keys[i % 5], 4);
        await list.MoveAsync(keys[1], 2);
        await list.AddAsync(5);

        var copy = new List<int> { changes.Current.Item };
        int count = 0;
        for (; copy.Count < 6 && await changes.MoveNextAsync(); count++)
        {
            copy.Remove(changes.Current.Item);
            copy.Insert(changes.Current.Index, changes.Current.Item);
        }

        Assert.Equal((await list.ToListAsync()).Select(each => each.Item), copy);
        Assert.InRange(count, ChangeBacklog.UnreadMax, Writes - 1);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_log_reports_each_item_once_and_its_handle_reports_each_single_change()
    {
        var log = Start("ann").Log<int>("log");
        await log.AppendAsync(0);
        var handle = await log.LogAsync();
        await using var items = log.ChangesAsync(withAll: true, Cancel).GetAsyncEnumerator(Cancel);
        await using var deltas = handle.ChangesAsync(since: [], Cancel).GetAsyncEnumerator(Cancel);
        Assert.True(await items.MoveNextAsync() && await deltas.MoveNextAsync());
        for (int i = 1; i <= Writes; i++) await log.AppendAsync(i);

        for (int i = 1; i <= Writes; i++)
        {
            Assert.True(await items.MoveNextAsync() && await deltas.MoveNextAsync());
            Assert.Equal(i, items.Current.Item);
            Assert.Equal(i, Assert.Single(deltas.Current.Added).Index);
        }
    }

    private static async Task AssertMergesAsync(IReplicatedMap<Score> map, Func<int, Task> write)
    {
        await write(0);
        await using var changes = map.ChangesAsync(withAll: true, Cancel).GetAsyncEnumerator(Cancel);
        Assert.True(await changes.MoveNextAsync());
        for (int i = 1; i <= Writes; i++) await write(i);

        int count = 0;
        while (changes.Current.Item!.Points < Writes && await changes.MoveNextAsync()) count++;
        Assert.InRange(count, ChangeBacklog.UnreadMax, Writes - 1);

        await write(-1);
        Assert.True(await changes.MoveNextAsync());
        Assert.Equal(new(-1), changes.Current.Item);
    }

    // A node's subscriber is an actor, which can lag behind the writes. It answers only after the earlier messages in its mailbox.
    private static Task DrainSubscribersAsync(HhsNode node)
    {
        var guardian = (ActorRefWithCell)((ExtendedActorSystem)node.System).Guardian;
        return Task.WhenAll(guardian.Children.Select(actor => actor.Ask<ActorIdentity>(new Identify(null), Hang.Wait, Cancel)));
    }

    private async Task<HhsNode> StartNodeAsync() => Ended(await HhsNode.StartAsync(new() { Introduce = false }));

    private sealed record Score(int Points);

    private sealed record Game(MapMember<Score> Scores);

    private const int Writes = ChangeBacklog.UnreadMax + 20;
}
