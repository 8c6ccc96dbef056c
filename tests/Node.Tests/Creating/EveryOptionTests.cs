using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Set;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Node.Tests.Creating;

/// <summary>Goes through the options of all creating calls. The calls come from reflection and tables, and an option without a sample fails the test.</summary>
public sealed class EveryOptionTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("HhsNode", 130)]
    [InlineData("HhsPeer", 15)]
    [InlineData("page", 300)]
    [InlineData("tool", 90)]
    public async Task Every_option_of_every_creating_call_is_applied_ignored_or_refused_as_documented(string api, int attemptsMin)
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

    [Fact]
    public void A_TypeScript_set_without_a_content_type_ignores_AcceptUpdateForDeleted() =>
        Assert.Equal(SetPayloads.Create(new() { Seed = "s" }), SetPayloads.Create(new() { Seed = "s", AcceptUpdateForDeleted = true }));

    [Fact(Timeout = Hang.Test)]
    public async Task Our_own_set_without_a_content_type_refuses_AcceptUpdateForDeleted()
    {
        await using var node = await HhsNode.StartAsync(new());
        var create = SetPayloads.Create(new() { Seed = "s", AcceptUpdateForDeleted = true }, forOriginals: false);

        var refusal = await Assert.ThrowsAsync<HhsException>(() => node.Objects.CreateAsync(create));

        Assert.Contains("needs contentType", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_description_of_a_permissions_object_ignores_an_authority()
    {
        var request = new NewObject("s", Creator: SecretKey.Generate(SystemRandom.Instance).PublicKey);
        var create = CapabilityType.Ours.Description.Create;

        Assert.Equal(create(request), create(request with { Authority = new("team", new Dictionary<string, string>(), [], RefAdvanceCreators: true) }));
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
