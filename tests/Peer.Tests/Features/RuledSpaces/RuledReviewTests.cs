using Hhs.Actors.Tests;
using Hhs.Model.Json;
using Hhs.Peer.Tests.Calls;

namespace Hhs.Peer.Tests.Features.RuledSpaces;

/// <summary>The list of rolled-back transactions that a page gets from a space with rules.</summary>
public sealed class RuledReviewTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Each_member_finds_her_own_transaction_on_the_first_page()
    {
        await using var ann = await PageMap.FoundAsync(TownRules.Text);
        await ann.DoAsync("map.put", $"{{'ruledMap':'Posts','key':'p','item':{{'by':{await ann.DoAsync("ruled.author")},'text':'a'}}}}");
        await using var bob = await ann.GuestAsync();
        await using var cat = await ann.GuestAsync();
        await ReplyAsync(bob, "b");
        await ReplyAsync(cat, "c");
        await ann.DoAsync("map.remove", "{'ruledMap':'Posts','key':'p'}");
        await ann.DoAsync("space.seal");
        foreach (var guest in (PageMap[])[bob, cat, bob]) await ann.MeetAsync(guest);

        foreach (var guest in (PageMap[])[bob, cat])
        {
            Assert.Equal(2, ((Literal.Array)await guest.AskAsync("space.review")).Items.Length);
            var first = (Literal.Map)Assert.Single(((Literal.Array)await guest.AskAsync("space.review", "{'most':1}")).Items.ToArray());
            Assert.Equal(await guest.AskAsync("ruled.author"), first["author"]);
        }
    }

    private static async Task ReplyAsync(PageMap page, string key) =>
        await page.DoAsync("space.transact", $"{{'do':[['Posts','put','{key}',{{'by':{await page.DoAsync("ruled.author")},'text':'','replyTo':'p'}}]]}}");
}
