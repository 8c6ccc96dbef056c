using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model.Json;

namespace Hhs.Peer.Tests.Calls;

/// <summary>Numbers of items to which pages add.</summary>
public sealed class CounterCallsTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public async Task Across_partitions_and_restarts_a_counter_shows_the_last_assigned_value_plus_later_and_concurrent_increments(int seed, bool isPrivate)
    {
        await using var ann = await PageMap.MakeAsync(isPrivate);
        await ann.DoAsync("map.put", "{'key':'pen','item':{'stock':10}}");
        await using var bob = await ann.GuestAsync();
        await using var cleo = await ann.GuestAsync();
        await ann.MeetAsync(bob);
        PageMap[] pages = [ann, bob, cleo];
        // Ann alone counts, so that the counts have an order. A write's number is its place in this list.
        List<(int Number, int[]? CountHadSeen)> writes = [(10, [])];
        HashSet<int>[] known = [[0], [0], [0]];
        var random = new Random(seed);
        for (int step = 0; step < 60; step++)
        {
            int who = random.Next(3), other = (who + 1 + random.Next(2)) % 3, what = random.Next(12);
            if (what == 0) await pages[who].RestartAsync();
            else if (what < 3)
            {
                await pages[who].MeetAsync(pages[other]);
                known[who].UnionWith(known[other]);
                known[other].UnionWith(known[who]);
            }
            else
            {
                bool isCount = who == 0 && what < 5;
                int number = isCount ? 1000 * step : random.Next(1, 9) * (what % 2 == 0 ? 1 : -1);
                var (call, argument) = isCount ? ("map.update", "item") : ("map.increment", "amounts");
                await pages[who].DoAsync(call, $"{{'key':'pen','{argument}':{{'stock':{number}}}}}");
                writes.Add((number, isCount ? [.. known[who]] : null));
                known[who].Add(writes.Count - 1);
            }
            var (count, seen) = writes[known[who].Where(write => writes[write].CountHadSeen is not null).Max()];
            int expected = count + known[who].Except(seen!).Where(write => writes[write].CountHadSeen is null).Sum(write => writes[write].Number);
            Assert.Equal((step, $"{{'stock':{expected}}}"), (step, await pages[who].DoAsync("map.get", "{'key':'pen'}")));
        }
        foreach (var page in pages) Assert.Equal("[]", await page.DoAsync("object.conflicts"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_pages_that_update_a_number_to_the_same_value_have_a_conflict_with_a_hint()
    {
        await using var ann = await PageMap.MakeAsync();
        await ann.DoAsync("map.put", "{'key':'pen','item':{'stock':10,'sold':false}}");
        await using var bob = await ann.GuestAsync();
        foreach (var page in (PageMap[])[ann, bob]) await page.DoAsync("map.update", "{'key':'pen','item':{'stock':9,'sold':true}}");
        await ann.MeetAsync(bob);
        var conflict = (Literal.Map)Assert.Single(((Literal.Array)await ann.AskAsync("object.conflicts")).Items.ToArray());
        Assert.Contains("counter", conflict.Text("hint"), StringComparison.Ordinal);
        var entries = CallResults.List(((Literal.Array)conflict["candidates"]!).Items.ToArray().Select(each => ((Literal.Map)each)["entry"]!));
        await ann.DoAsync("object.resolve", $"{{'subject':'pen/stock','entries':{PageMap.Text(entries)},'choice':0}}");
        Assert.Equal("[]", await ann.DoAsync("object.conflicts"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_increment_returns_the_item_with_exact_decimal_sums_and_an_empty_increment_writes_nothing()
    {
        await using var page = await PageMap.MakeAsync();
        Assert.Equal("null", await page.DoAsync("map.increment", "{'key':'pen','amounts':{'stock':1}}"));
        await page.DoAsync("map.put", "{'key':'pen','item':{'price':0.1,'half':0.25,'none':null}}");
        const string Amounts = "{'key':'pen','amounts':{'price':0.2,'half':0.25,'none':1,'sold':'2.50'}}";
        const string Sums = "{'half':0.5,'none':null,'price':0.3,'sold':2.5}";
        Assert.Equal(Sums, await page.DoAsync("map.increment", Amounts));
        string status = await page.DoAsync("object.status");
        foreach (string nothing in (string[])["{}", "{'price':0}", "{'none':1}"])
            Assert.Equal(Sums, await page.DoAsync("map.increment", $"{{'key':'pen','amounts':{nothing}}}"));
        Assert.Equal(status, await page.DoAsync("object.status"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_invalid_increment_is_refused_and_changes_no_property()
    {
        await using var page = await PageMap.MakeAsync(versionIn: "_rev");
        await page.DoAsync("map.put", "{'key':'pen','item':{'name':'Pen','stock':10}}");
        await page.DoAsync("map.put", "{'key':'plain','item':5}");
        await page.DoAsync("map.put", "{'key':'none','item':null}");
        string before = await page.DoAsync("map.all");
        (string Amounts, string Why)[] wrong =
        [
            ("-1", "'amounts' is to be an object"), ("{'stock':'many'}", "'amounts.stock' is to be a number"), ("{'stock':null}", "is to be a number"),
            ("{'stock':0.30000000000000004}", "9 behind"), ("{'stock':1e300}", "15 digits"), ("{'stock':999999999999999}", "15 digits"),
            ("{'stock':1,'name':1}", "name"), ("{'stock/+':1}", "has no '/'"), ("{'_rev':1}", "names the version"),
        ];
        foreach (var (amounts, why) in wrong)
            Assert.Contains(why, await page.RefusalAsync("map.increment", $"{{'key':'pen','amounts':{amounts}}}"), StringComparison.Ordinal);
        foreach (string key in (string[])["plain", "none"])
            Assert.Contains("is a plain value", await page.RefusalAsync("map.increment", $"{{'key':'{key}','amounts':{{'n':1}}}}"), StringComparison.Ordinal);
        Assert.Equal(before, await page.DoAsync("map.all"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_update_from_or_to_null_replaces_the_item()
    {
        await using var page = await PageMap.MakeAsync();
        await page.DoAsync("map.put", "{'key':'pen','item':null}");
        foreach (string item in (string[])["{'stock':1}", "null"])
        {
            await page.DoAsync("map.update", $"{{'key':'pen','item':{item}}}");
            Assert.Equal(item, await page.DoAsync("map.get", "{'key':'pen'}"));
        }
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Undoing_an_increment_adds_the_opposite_amount_and_keeps_the_increments_of_others(bool isPrivate)
    {
        await using var ann = await PageMap.MakeAsync(isPrivate);
        await ann.DoAsync("map.put", "{'key':'pen','item':{'stock':10}}");
        await using var bob = await ann.GuestAsync();
        var step = (Literal.Map)await ann.AskAsync("map.increment", "{'key':'pen','amounts':{'stock':-1},'step':true}");
        await bob.DoAsync("map.increment", "{'key':'pen','amounts':{'stock':-2}}");
        await ann.MeetAsync(bob);
        await bob.DoAsync("map.increment", "{'key':'pen','amounts':{'stock':-4}}");
        var undone = (Literal.Map)await ann.AskAsync("object.undo", $"{{'entries':{PageMap.Text(step["wrote"]!)}}}");
        Assert.Equal("{'stock':8}", await ann.DoAsync("map.get", "{'key':'pen'}"));
        await ann.MeetAsync(bob);
        Assert.Equal("{'stock':4}", await bob.DoAsync("map.get", "{'key':'pen'}"));
        await ann.DoAsync("object.undo", $"{{'entries':{PageMap.Text(undone["written"]!)}}}");
        Assert.Equal("{'stock':3}", await ann.DoAsync("map.get", "{'key':'pen'}"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Offline_decrements_by_a_page_and_a_CSharp_app_both_count()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var products = await node.MapAsync<Product>("products");
        await products.PutAsync("pen", new(10));
        await using var page = await PageMap.JoinAsync(await products.InviteAsync());
        await page.DoAsync("peer.online", "{'online':false}");
        await products.UpdateAsync("pen", pen => new(pen.Stock - 1));
        Assert.Equal("{'Stock':8}", await page.DoAsync("map.increment", "{'key':'pen','amounts':{'stock':-2}}"));
        await page.DoAsync("peer.online", "{'online':true}");
        await Eventually.Holds(async () => await page.DoAsync("map.get", "{'key':'pen'}") == "{'Stock':7}", "the page has both sales");
        await Eventually.Holds(async () => (await products.GetAsync("pen"))!.Stock == 7, "the app has both sales");
    }

    private sealed record Product([Counter] int Stock);
}
