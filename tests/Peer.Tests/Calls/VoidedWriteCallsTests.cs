using Hhs.Model.Json;

namespace Hhs.Peer.Tests.Calls;

/// <summary>The changes that a page receives when the removal of a member voids the member's writes.</summary>
public sealed class VoidedWriteCallsTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("log", "log.append", "{'all':true}", "{'added':[],'removed':2,'removedAt':[2,1]}")]
    [InlineData("record", "map.put", "{'all':true,'as':'map'}", "[{'key':'b','removed':true},{'key':'c','removed':true}]")]
    [InlineData("record", "map.put", "{'all':true,'as':'query','query':{'take':9}}", "{'found':[{'item':'a','key':'a'}]}")]
    public async Task A_page_is_told_which_items_are_gone(string type, string write, string listen, string expected)
    {
        await using var ann = await PageMap.MakeAsync(isPrivate: true, type: type);
        await WriteAsync(ann, "a");
        await using var bob = await ann.GuestAsync();
        string person = await PersonOfWriterAsync(ann);
        await using var carol = await ann.GuestAsync();
        await WriteAsync(bob, "b");
        await WriteAsync(bob, "c");
        await bob.MeetAsync(carol);
        await using var changes = carol.Listen(listen);
        Assert.True(await changes.MoveNextAsync());

        await ann.DoAsync("members.remove", $"{{'key':'{person}'}}");
        await ann.MeetAsync(carol);
        Assert.True(await changes.MoveNextAsync());
        Assert.Equal(expected, PageMap.Text(changes.Current));

        Task WriteAsync(PageMap page, string text) => page.DoAsync(write, type == "log" ? $"{{'value':'{text}'}}" : $"{{'key':'{text}','item':'{text}'}}");
    }

    private static async Task<string> PersonOfWriterAsync(PageMap page)
    {
        var members = ((Literal.Array)await page.AskAsync("members.all")).Items.ToArray().Cast<Literal.Map>();
        return members.Single(member => member.Text("right") == "write").Text("person")!;
    }
}
