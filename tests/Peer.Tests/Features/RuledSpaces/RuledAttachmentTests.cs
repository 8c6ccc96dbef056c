using Hhs.Actors.Objects;
using Hhs.Actors.Tests;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Peer.Calls;
using Hhs.Peer.Tests.Calls;

namespace Hhs.Peer.Tests.RuledSpaces;

/// <summary>The files that the items of a space with rules refer to.</summary>
public sealed class RuledAttachmentTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_file_of_a_removed_item_is_freed_only_when_the_removal_is_final()
    {
        await using var ann = await PageMap.FoundAsync(TownRules.Text);
        await PostPhotoAsync(ann, "kept");
        await PostPhotoAsync(ann, "removed");
        await ann.DoAsync("space.seal");
        Assert.Equal(0, await FreeAsync(ann));
        await ann.DoAsync("map.remove", "{'ruledMap':'Posts','key':'removed'}");
        Assert.Equal(0, await FreeAsync(ann));
        await ann.DoAsync("space.seal");
        Assert.Equal(1, await FreeAsync(ann));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task The_file_of_a_rolled_back_transaction_stays_until_its_dismissal_is_final()
    {
        await using var ann = await PageMap.FoundAsync(TownRules.Text);
        await ann.DoAsync("map.put", $"{{'ruledMap':'Posts','key':'p','item':{{'by':{await ann.DoAsync("ruled.author")},'text':'a'}}}}");
        await using var bob = await ann.GuestAsync();
        await PostPhotoAsync(bob, "r", replyTo: "p");
        await ann.DoAsync("map.remove", "{'ruledMap':'Posts','key':'p'}");
        await ann.DoAsync("space.seal");
        await ann.MeetAsync(bob);
        Assert.Equal(0, await FreeAsync(bob));
        await SealAndMeetAsync(ann, bob);
        Assert.Equal(0, await FreeAsync(bob));

        var lost = (Literal.Map)Assert.Single(((Literal.Array)await bob.AskAsync("space.review")).Items.ToArray());
        Assert.Equal(true, lost["isFinal"]);
        await bob.AskAsync("space.dismiss", "entry", lost["entry"]!);
        Assert.Equal(0, await FreeAsync(bob));
        await ann.MeetAsync(bob);
        await SealAndMeetAsync(ann, bob);
        var named = await (await bob.ObjectAsync()).AskAsync<NamingMessages.Naming>(new NamingMessages.GetNamed(null, [], InFull: false));
        Assert.Equal((true, 0), (named.IsWhole, named.Ids.Length));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_member_downloads_the_file_of_an_item_without_asking_for_it()
    {
        await using var ann = await PageMap.FoundAsync(TownRules.Text);
        await using var bob = await ann.GuestAsync();
        var (here, there) = MemoryFrames.Pair();
        ann.Tab.Accept(here, bob.Tab.Identity.KeyId);
        bob.Tab.Accept(there, expectedKey: null);
        foreach (string key in (string[])["first", "second"])
        {
            var photo = ContentHash.Parse((await PostPhotoAsync(ann, key)).Text("attachment")!);
            await Eventually.Holds(() => bob.Tab.Loop.GetAsync(() => bob.Tab.Journal.Contains(photo, photo)), $"Bob has the {key} photo");
        }
    }

    private static async Task<Literal.Map> PostPhotoAsync(PageMap page, string key, string? replyTo = null)
    {
        var added = await AttachmentCalls.AddAsync(new(page.Tab, Literal.Map.Of(("name", "fern.jpg"))), new MemoryStream([1, 2, 3]), _ => { }, default);
        var photo = (Literal.Map)((Literal.Map)added)["attachment"]!;
        var post = Literal.Map.Of(("by", await page.AskAsync("ruled.author")), ("text", ""), ("photo", photo), ("replyTo", CallResults.OrNull(replyTo)));
        await page.AskAsync("space.transact", "do", new Literal.Array([new Literal.Array(["Posts", "put", key, post])]));
        return photo;
    }

    private static async Task SealAndMeetAsync(PageMap sealer, PageMap other)
    {
        await sealer.DoAsync("space.seal");
        await sealer.MeetAsync(other);
    }

    private static async Task<int> FreeAsync(PageMap page) =>
        new CallArguments(page.Tab, (Literal.Map)await CallTable.InvokeAsync(page.Tab, "attachment.free", Literal.Map.Empty)).Number("count");
}
