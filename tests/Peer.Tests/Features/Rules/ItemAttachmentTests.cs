using Hhs.Actors.Tests;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Peer.Tests.Calls;

namespace Hhs.Peer.Tests.Rules;

/// <summary>The files that the items of a group refer to.</summary>
public sealed class ItemAttachmentTests
{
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

    private static async Task<Literal.Map> PostPhotoAsync(PageMap page, string key)
    {
        var added = await AttachmentCalls.AddAsync(new(page.Tab, Literal.Map.Of(("name", "fern.jpg"))), new MemoryStream([1, 2, 3]), _ => { }, default);
        var photo = (Literal.Map)((Literal.Map)added)["attachment"]!;
        var post = Literal.Map.Of(("by", await page.AskAsync("rules.author")), ("text", ""), ("photo", photo));
        await page.AskAsync("space.transact", "do", new Literal.Array([new Literal.Array(["Posts", "put", key, post])]));
        return photo;
    }
}
