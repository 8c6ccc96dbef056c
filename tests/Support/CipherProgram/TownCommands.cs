using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Peer;

namespace Hhs.CipherProgram;

/// <summary>The commands that use the group "town".</summary>
internal sealed class TownCommands(HhsPeer peer)
{
    /// <summary>Posts in a group that this device seals, and waits for the verdict.</summary>
    public async Task<string> PostAsync(string key)
    {
        var space = await peer.Groups.OpenAsync<Town>("town", Rules);
        string author = space.Me;
        var outcome = await space.TransactAsync((town, tx) => tx.Put(town.Posts, key, new(author, "text")));
        return await outcome.WhenFinalAsync() ? "final" : "rolled back";
    }

    /// <summary>Describes the space in the store of an earlier release.</summary>
    public async Task<string> DescribeAsync()
    {
        var space = await peer.Groups.OpenAsync<Town>("town");
        var posts = await space.Map(town => town.Posts).ToDictionaryAsync();
        var final = await space.ReadFinalAsync(town => town.Posts);
        using var file = new StreamReader(await peer.Attachments.OpenAsync(posts["plan"].File!));
        return string.Join(
            "; ",
            space.Me,
            $"posts: {string.Join(' ', posts.Keys.Order())}",
            $"final: {string.Join(' ', final.Keys.Order())}",
            $"drill: {(await space.ReadFinalAsync(town => town.Loans))["drill"].By}",
            $"rolled back: {(await space.ReviewAsync()).Count}",
            $"file: {(await file.ReadToEndAsync()).Length}",
            $"amended: {(await space.RulesAsync()).Contains("Write in your own name.", StringComparison.Ordinal)}");
    }

    private sealed record Post(string By, string Text, Attachment? File = null);

    private sealed record Loan(string By);

    private sealed record Town(MapMember<Post> Posts, MapMember<Loan> Loans);

    private const string Rules =
        """
        { "maps": {
            "Posts": { "fields": { "by": "string", "text": "string", "file": "map?" }, "add": { "Post in your own name.": "after.by == author" } },
            "Loans": { "fields": { "by": "string" }, "add": { "Borrow in your own name.": "after.by == author" } } } }
        """;
}
