using Hhs.Model.Json;

namespace Hhs.Peer.Tests.Calls;

/// <summary>The calls of a page on a table within a map.</summary>
public sealed class MapTableCallsTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Reads_of_a_table_find_only_its_items_and_writes_with_other_keys_are_refused()
    {
        await using var page = await PageMap.MakeAsync(versionIn: "_rev");
        await page.DoAsync("map.put", "{'key':'VisitTask:1','item':{'n':1}}");
        string key = await page.DoAsync("map.add", "{'table':'Visit','item':2}");
        Assert.Matches("^'Visit:n[0-9a-f]{32}'$", key);

        string expected = $"[{{'item':2,'key':{key}}}]";
        Assert.Equal(expected, await page.DoAsync("map.all", "{'table':'Visit'}"));
        Assert.Equal(expected, await page.DoAsync("map.find", "{'table':'Visit','query':{}}"));
        Assert.Equal("1", await page.DoAsync("map.count", "{'table':'Visit','query':{}}"));
        Assert.Equal("null", await page.DoAsync("map.get", "{'table':'Visit','key':'VisitTask:1'}"));
        foreach (string call in (string[])["map.put", "map.update", "map.save", "map.increment", "map.remove"])
        {
            string refusal = await page.RefusalAsync(call, "{'table':'Visit','key':'VisitTask:1','item':{'n':2},'amounts':{'n':1}}");
            Assert.Contains("'VisitTask:1' is not a key of the table Visit", refusal);
        }
        Assert.Contains("cannot be the name of a table", await page.RefusalAsync("map.all", "{'table':'a:b'}"));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("{'table':'Visit','as':'map','all':true}", "[]", "[{'item':1,'key':'Visit:1'}]")]
    [InlineData("{'table':'Visit','as':'query','query':{'take':5}}", "{'found':[]}", "{'found':[{'item':1,'key':'Visit:1'}]}")]
    public async Task A_listener_of_a_table_hears_nothing_of_other_tables(string listener, string first, string next)
    {
        await using var page = await PageMap.MakeAsync();
        await page.DoAsync("map.put", "{'key':'Client:1','item':1}");
        await using var messages = page.Listen(listener);
        Assert.Equal(first, await NextAsync(messages));
        await page.DoAsync("map.put", "{'key':'Client:2','item':1}");
        await page.DoAsync("map.put", "{'key':'Visit:1','item':1}");
        Assert.Equal(next, await NextAsync(messages));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task A_transaction_writes_all_its_rows_or_none(bool isPrivate)
    {
        await using var page = await PageMap.MakeAsync(isPrivate);
        await page.DoAsync("map.put", "{'key':'Order:1','item':{'a':1,'b':1}}");
        await page.DoAsync("map.put", "{'key':'Line:1','item':{'n':1}}");
        string before = await page.DoAsync("map.all");
        const string Writes = "{'action':'put','table':'Line','key':'Line:2','item':{'n':2,'_rev':'x'},'versionIn':'_rev'},"
            + "{'action':'update','table':'Order','key':'Order:1','item':{'b':2}},{'action':'remove','table':'Line','key':'Line:1'}";

        Assert.Contains("there is no row 'Line:1'", await RefusalAsync("{'action':'update','table':'Line','key':'Line:1','item':{'n':3}}"));
        Assert.Contains("is not a key of the table Order", await RefusalAsync("{'action':'remove','table':'Order','key':'Line:2'}"));
        Assert.Equal(before, await page.DoAsync("map.all"));

        var step = (Literal.Map)await page.AskAsync("map.transact", $"{{'writes':[{Writes}],'step':true}}");
        Assert.Equal("[{'item':{'a':1,'b':2},'key':'Order:1'},{'item':{'n':2},'key':'Line:2'}]", await page.DoAsync("map.all"));
        await page.DoAsync("object.undo", $"{{'entries':{PageMap.Text(step["wrote"]!)}}}");
        await page.RestartAsync();
        Assert.Equal(before, await page.DoAsync("map.all"));

        Task<string> RefusalAsync(string last) => page.RefusalAsync("map.transact", $"{{'writes':[{Writes},{last}]}}");
    }

    private static async Task<string> NextAsync(IAsyncEnumerator<Literal> messages)
    {
        Assert.True(await messages.MoveNextAsync());
        return PageMap.Text(messages.Current);
    }
}
