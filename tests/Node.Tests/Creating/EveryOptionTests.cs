using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Peer;

namespace Hhs.Node.Tests.Creating;

/// <summary>Goes through the options of all creating calls. The calls come from reflection and tables, and an option without a sample fails the test.</summary>
public sealed class EveryOptionTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("HhsNode", 150)]
    [InlineData("HhsPeer", 15)]
    [InlineData("page", 300)]
    [InlineData("tool", 90)]
    public async Task Every_option_of_every_creating_call_is_applied_or_refused(string api, int attemptsMin)
    {
        using var data = new DataFolder();
        var outcomes = api switch
        {
            "HhsNode" => await OfNodeAsync(),
            "HhsPeer" => await OfPeerAsync(data.Path),
            "page" => await OfPageAsync(),
            _ => await RunAsync(await ToolAttempts.ListAsync(data)),
        };

        string[] faults = [.. outcomes.OfType<string>()];
        Assert.True(faults.Length == 0, string.Join('\n', faults));
        Assert.InRange(outcomes.Count, attemptsMin, int.MaxValue);
    }

    private static async Task<List<string?>> OfNodeAsync()
    {
        await using var node = await HhsNode.StartAsync(new());
        var team = await node.CapabilitiesAsync("team", CSharpSamples.Capabilities);
        var calls = new CSharpAttempts(new(team.RequireAll("write"), node.PublicKey));
        var space = await node.SpaceAsync("members", options => options with { Capabilities = CSharpSamples.SpaceCapabilities });
        return await RunAsync([.. calls.Of(node), .. calls.Of(node.Objects), .. calls.Of(space)]);
    }

    private static async Task<List<string?>> OfPeerAsync(string folder)
    {
        await using var peer = new HhsPeer { Folder = folder };
        var team = await peer.CapabilitiesAsync("team", CSharpSamples.Capabilities);
        return await RunAsync(new CSharpAttempts(new(team.RequireAll("write"), peer.PublicKey)).Of(peer));
    }

    private static async Task<List<string?>> OfPageAsync()
    {
        await using var page = new LoopPeer(new MemoryJournal(), _ => throw new IOException("nobody is there"));
        return await RunAsync(await PageAttempts.ListAsync(page));
    }

    private static async Task<List<string?>> RunAsync(IEnumerable<Attempt> attempts)
    {
        var faults = new List<string?>();
        foreach (var attempt in attempts) faults.Add(await attempt.FindFaultAsync());
        return faults;
    }
}
