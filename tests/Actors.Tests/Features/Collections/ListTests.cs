using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Actors.Tests.Collections;

public sealed class ListTests : TwoNodes
{
    [Fact(Timeout = Hang.Test)]
    public async Task List_items_can_be_added_inserted_moved_updated_and_removed()
    {
        var steps = await (await StartAsync()).ListAsync<Step>("steps");
        string knead = await steps.AddAsync(new("knead"));
        string bake = await steps.AddAsync(new("bake"));
        string mix = await steps.InsertAsync(0, new("mix"));
        Assert.Equal(["mix", "knead", "bake"], await Texts(steps));
        await steps.MoveAsync(mix, 2);
        Assert.Equal(["knead", "bake", "mix"], await Texts(steps));
        await steps.MoveAsync(mix, 1);
        Assert.Equal(["knead", "mix", "bake"], await Texts(steps));
        await steps.MoveAsync(bake, 0);
        await steps.MoveAsync(bake, 99);
        await steps.UpdateAsync(knead, step => step with { Minutes = 10 });
        Assert.True(await steps.RemoveAsync(mix));
        Assert.False(await steps.RemoveAsync(mix));
        Assert.Equal([new(knead, new("knead", 10)), new(bake, new("bake"))], await steps.ToListAsync());
        await steps.InsertAsync(1, new("wait"));
        Assert.Equal(["knead", "wait", "bake"], await Texts(steps));
        await Assert.ThrowsAsync<HhsException>(() => steps.MoveAsync(mix, 0));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => steps.InsertAsync(-1, new("")));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Concurrent_edits_of_a_list_on_two_devices_are_all_kept()
    {
        var ann = await (await StartAsync()).ListAsync<Step>("steps");
        var bob = await (await StartAsync()).ListAsync<Step>("steps");
        string mix = await ann.AddAsync(new("mix"));
        string bake = await ann.AddAsync(new("bake"));
        await bob.JoinAsync(await ann.InviteAsync());
        await Eventually.Holds(() => IsThere(async () => (await bob.ToListAsync()).Count == 2), "bob has them");
        await PartAsync();
        await ann.UpdateAsync(mix, step => step with { Text = "mix well" });
        await ann.InsertAsync(1, new("knead"));
        await ann.MoveAsync(mix, 1);
        await ann.RemoveAsync(bake);
        await bob.UpdateAsync(mix, step => step with { Minutes = 5 });
        await bob.MoveAsync(mix, 1);
        await bob.UpdateAsync(bake, step => step with { Minutes = 40 });
        Meet();
        foreach (var list in (IReplicatedList<Step>[])[ann, bob])
            await Eventually.Holds(async () => (await list.ToListAsync()) is [_, _, _] three && three[^1].Item == new Step("bake", 40) && three.Any(each => each.Item == new Step("mix well", 5)), "all that both did");
        Assert.Equal(await Texts(ann), await Texts(bob));
        Assert.Equal([(bake, "")], (await ann.Items.ConflictsAsync()).Select(conflict => (conflict.Key, conflict.Property)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Concurrent_additions_to_a_joined_empty_list_merge_without_interleaving()
    {
        var ann = await (await StartAsync()).ListAsync<string>("songs");
        var bob = await (await StartAsync()).ListAsync<string>("songs");
        await bob.JoinAsync(await ann.InviteAsync());
        await (await bob.Items.RecordAsync()).WhenHereAsync();
        await PartAsync();
        await ann.AddRangeAsync(["a1", "a2", "a3"]);
        await bob.AddRangeAsync(["b1", "b2", "b3"]);
        Meet();
        foreach (var list in (IReplicatedList<string>[])[ann, bob]) await Eventually.Holds(async () => (await list.ToListAsync()).Count == 6, "all");
        string all = string.Concat((await ann.ToListAsync()).Select(each => each.Item));
        Assert.True(all is "a1a2a3b1b2b3" or "b1b2b3a1a2a3", all);
        Assert.Equal(await ann.ToListAsync(), await bob.ToListAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task List_changes_report_the_index_of_each_item()
    {
        var steps = await (await StartAsync()).ListAsync<Step>("steps");
        string bake = await steps.AddAsync(new("bake"));
        await using var changes = steps.ChangesAsync(true, TestContext.Current.CancellationToken).GetAsyncEnumerator();
        Assert.Equal(new(bake, 0, new Step("bake")), await Next());
        string mix = await steps.InsertAsync(0, new("mix"));
        Assert.Equal(new(mix, 0, new Step("mix")), await Next());
        await steps.MoveAsync(mix, 1);
        Assert.Equal(new(mix, 1, new Step("mix")), await Next());
        await steps.UpdateAsync(bake, step => step with { Minutes = 40 });
        Assert.Equal(new(bake, 0, new Step("bake", 40)), await Next());
        await steps.RemoveAsync(bake);
        Assert.Equal(new(bake, Index: -1, Item: null), await Next());

        async Task<ListChange<Step>> Next()
        {
            Assert.True(await changes.MoveNextAsync());
            return changes.Current;
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_map_opened_as_a_list_can_be_reordered()
    {
        var node = await StartAsync();
        var map = await node.MapAsync<Step>("steps");
        foreach (string key in (string[])["c", "a", "b"]) await map.PutAsync(key, new(key));
        var list = await node.ListAsync<Step>("steps");
        Assert.Equal(["a", "b", "c"], await Texts(list));
        await list.MoveAsync("c", 0);
        Assert.Equal(["c", "a", "b"], await Texts(list));
        Assert.Equal(3, await map.CountAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task AddRange_keeps_the_order_of_items_and_parallel_additions_are_all_kept()
    {
        var numbers = await (await StartAsync()).ListAsync<int>("numbers");
        await numbers.AddRangeAsync(Enumerable.Range(0, 3_000));
        await Task.WhenAll(Enumerable.Range(3_000, 100).Select(i => numbers.AddAsync(i)));
        var all = (await numbers.ToListAsync()).Select(each => each.Item).ToList();
        Assert.Equal(Enumerable.Range(0, 3_000), all.Take(3_000));
        Assert.Equal(Enumerable.Range(3_000, 100), all.Skip(3_000).Order());
    }

    private static async Task<IEnumerable<string>> Texts(IReplicatedList<Step> list) => (await list.ToListAsync()).Select(each => each.Item.Text);

    private sealed record Step(string Text, int Minutes = 0);
}
