using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model.Json;

namespace Hhs.Peer.Tests.Calls;

/// <summary>A list of C# in a page. Each item is its own key here.</summary>
public sealed class ItemListCallsTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_and_an_app_see_the_same_list_order_after_inserts_removals_and_moves()
    {
        await using var app = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var steps = await app.ListAsync<string>("steps", cancel: Cancel);
        await steps.AddRangeAsync(["mix", "bake", "burn"], Cancel);
        string invitation = await steps.InviteAsync(Cancel);
        await using var page = await PageMap.JoinAsync(invitation);
        var named = Literal.Map.Of(("name", "steps"), ("type", "list"), ("invitation", invitation));
        Assert.Equal("record", ((Literal.Map)await CallTable.InvokeAsync(page.Tab, "peer.named", named)).Text("type"));
        await Assert.ThrowsAsync<HhsException>(() => CallTable.InvokeAsync(page.Tab, "peer.named", named.With("withItems", true)));
        await SpliceAsync(page, "'index':1,'count':0", "'knead','wait'");
        await SpliceAsync(page, "'index':4,'count':1");
        await SpliceAsync(page, "'index':0,'count':1,'before':2");
        Assert.Equal("knead mix wait bake", await ItemsAsync(page));
        await Eventually.Holds(async () => string.Join(' ', (await steps.ToListAsync(Cancel)).Select(each => each.Item)) == "knead mix wait bake", "the app has it");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Splice_indices_refer_to_the_list_that_the_page_shows()
    {
        await using var page = await PageMap.MakeAsync();
        await Task.WhenAll(SpliceAsync(page, "'index':0,'count':0", "'new','a'"), SpliceAsync(page, "'index':2,'count':0", "'b','c'"));
        const string Shown = "'shown':['a','b','gone','c']";
        await SpliceAsync(page, $"{Shown},'index':2,'count':0", "'x'");
        Assert.Equal("new a b x c", await ItemsAsync(page));
        await SpliceAsync(page, $"{Shown},'index':1,'count':2");
        await SpliceAsync(page, $"{Shown},'index':2,'count':1,'before':0");
        Assert.Equal("new a x c", await ItemsAsync(page));
        await SpliceAsync(page, $"{Shown},'index':3,'count':1,'before':0");
        Assert.Equal("new c a x", await ItemsAsync(page));
        await SpliceAsync(page, $"{Shown},'index':0,'count':1,'before':4");
        Assert.Equal("new c x a", await ItemsAsync(page));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("'index':-1,'count':0", "'x'")]
    [InlineData("'index':2,'count':0", "'x'")]
    [InlineData("'index':0,'count':2", "")]
    [InlineData("'index':0,'count':-1", "")]
    [InlineData("'index':0,'count':1,'before':2", "")]
    [InlineData("'index':0,'count':1", "'x',''")]
    public async Task A_list_splice_from_JavaScript_with_an_invalid_argument_is_refused_and_writes_nothing(string arguments, string items)
    {
        await using var page = await PageMap.MakeAsync();
        await SpliceAsync(page, "'index':0,'count':0", "'a'");
        string log = await page.DoAsync("object.log");
        await Assert.ThrowsAsync<HhsException>(() => SpliceAsync(page, arguments, items));
        Assert.Equal(log, await page.DoAsync("object.log"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_splice_whose_new_item_is_too_large_removes_nothing()
    {
        await using var page = await PageMap.MakeAsync();
        await SpliceAsync(page, "'index':0,'count':0", "'a'");

        string arguments = $"{{'index':0,'count':1,'keys':['b'],'items':[{{'text':'{new string('x', 70_000)}'}}]}}";
        var refusal = await Assert.ThrowsAsync<HhsException>(() => page.AskAsync("map.splice", arguments));

        Assert.Contains("at most 65,536 bytes", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("a", await ItemsAsync(page));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("'index':1,'count':0", "'x'")]
    [InlineData("'index':0,'count':2", "")]
    [InlineData("'index':0,'count':1,'before':3", "")]
    public async Task Undo_restores_the_order_of_the_list(string arguments, string items)
    {
        await using var page = await PageMap.MakeAsync();
        await SpliceAsync(page, "'index':0,'count':0", "'c','b','a'");
        var step = (Literal.Map)await SpliceAsync(page, $"{arguments},'step':true", items);
        Assert.NotEqual("c b a", await ItemsAsync(page));
        await page.DoAsync("object.undo", $"{{'entries':{PageMap.Text(step["wrote"]!)}}}");
        Assert.Equal("c b a", await ItemsAsync(page));
    }

    private static Task<Literal> SpliceAsync(PageMap page, string arguments, string items = "") =>
        page.AskAsync("map.splice", $"{{{arguments},'keys':[{items}],'items':[{items}]}}");

    private static async Task<string> ItemsAsync(PageMap page) =>
        string.Join(' ', ((Literal.Array)((Literal.Map)await page.AskAsync("map.inOrder"))["value"]!).Items.ToArray().Select(each => ((Literal.Map)each).Text("item")));
}
