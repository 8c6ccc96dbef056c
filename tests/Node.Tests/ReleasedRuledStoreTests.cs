using System.IO.Compression;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Groups;

namespace Hhs.Node.Tests;

/// <summary>A space with rules, as each release stored it after a member's removal and an amendment.</summary>
/// <remarks>Each archive has the folder of Ann's node, which seals. One loan was rolled back. The keys protect nothing.</remarks>
[Trait("Category", "Long")]
public sealed class ReleasedRuledStoreTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData("3a9af6486", "AVHAGf9OO1X0LYCCcrSFzihbsupXH+jOz63MXomFUCw=")]
    [InlineData("07391fb28", "J0164A9Ypj6N95x1mHwhQTJDwnbg2OM9xJak+Ga5qj4=")]
    public async Task A_stored_space_keeps_its_verdicts_rules_and_file_and_admits_a_newcomer(string release, string borrower)
    {
        using var data = new DataFolder();
        await ZipFile.ExtractToDirectoryAsync(Path.Join(AppContext.BaseDirectory, "ReleasedStores", $"{release}-town.zip"), data.Path);
        await using var ann = await HhsNode.StartAsync(new() { DataDirectory = data.Path, Introduce = false, Listen = [new("ws://127.0.0.1:0")] });
        var anns = await ann.Groups.OpenAsync<Town>("town");
        Assert.Equal(["hello", "plan"], await FinalPostsAsync(anns));
        await AssertVerdictsAsync(anns, borrower);
        var plan = await anns.Map(town => town.Posts).GetAsync("plan");
        using var file = new StreamReader(await ann.Attachments.OpenAsync(plan!.File!));
        Assert.Equal(new string('x', 90_000), await file.ReadToEndAsync());

        await using var dan = await HhsNode.StartAsync(new() { Introduce = false, Objects = new() { FetchTimeout = Hang.Wait } });
        var dans = await dan.Groups.JoinAsync<Town>("town", await anns.InviteAsync(MemberRight.Write));
        await dans.WhenSyncedAsync();

        Assert.Equal(["hello", "plan"], await FinalPostsAsync(dans));
        await AssertVerdictsAsync(dans, borrower);
    }

    private static async Task<string[]> FinalPostsAsync(IGroup<Town> space) =>
        [.. (await space.ReadFinalAsync(town => town.Posts)).Keys.Order(StringComparer.Ordinal)];

    private static async Task AssertVerdictsAsync(IGroup<Town> space, string borrower)
    {
        Assert.Equal(borrower, (await space.ReadFinalAsync(town => town.Loans))["drill"].By);
        Assert.Single(await space.ReviewAsync());
        Assert.Contains("Write in your own name.", await space.RulesAsync(), StringComparison.Ordinal);
    }

    private sealed record Post(string By, string Text, Attachment? File = null);

    private sealed record Loan(string By);

    private sealed record Town(MapMember<Post> Posts, MapMember<Loan> Loans);
}
