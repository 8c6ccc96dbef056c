using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The README's example.</summary>
public sealed class ReadmeSample
{
    record Post(string By, string Text);
    record Forum(MapMember<Post> Posts);

    [Fact(Timeout = Hang.Test)]
    public async Task A_post_in_the_name_of_another_member_is_refused_and_an_honest_post_arrives()
    {
        using var Console = new StringWriter();
        string rules = """
            { "amend": { "Only an owner changes the rules.": "right == 'own'" },
              "maps": { "Posts": {
                "add": { "Post in your own name.": "after.by == author", "End the key with your id.": "key.endsWith(author)" },
                "remove": { "Ask a manager.": "before.by == author || right != 'write'" } } } }
            """;
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var annsForum = await ann.Groups.OpenAsync<Forum>("forum", rules);
        string invitation = await annsForum.InviteAsync(MemberRight.Write);

        await using var bob = await HhsNode.StartAsync(new());
        var forum = await bob.Groups.JoinAsync<Forum>("forum", invitation);
        var posts = forum.Map(maps => maps.Posts);
        await posts.AddAsync(new Post(By: forum.Me, "Hello!"));
        try
        {
            await posts.AddAsync(new Post(By: annsForum.Me, "I resign."));
        }
        catch (TransactionRefusedException refusal)
        {
            Console.WriteLine(refusal.Message);   // prints: Post in your own name.
        }

        Assert.Equal("Post in your own name.", Console.ToString().Trim());
        Assert.Equal(1, await posts.CountAsync());
        var arrived = await annsForum.Map(maps => maps.Posts).ChangesAsync(withAll: true).FirstAsync();
        Assert.Equal("Hello!", arrived.Item?.Text);
    }
}
