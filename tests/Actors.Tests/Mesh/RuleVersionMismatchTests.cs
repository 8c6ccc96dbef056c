using Hhs.Actors.Node;
using Hhs.Model.Identity;
using Hhs.Model.Types.Capabilities;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Mesh;

/// <summary>Two nodes with one object that each follows by another version of the original.</summary>
public sealed class RuleVersionMismatchTests
{
    [Fact]
    public async Task Peers_report_an_object_with_mismatched_TypeScript_rule_versions_and_still_sync_other_objects()
    {
        var key = SecretKey.Generate(SystemRandom.Instance);   // the object's id names its creator
        await using var old = await HhsNode.StartAsync(new() { Identity = key, Listen = [new Uri("ws://127.0.0.1:0")] }, LogProbe.Config);
        await using var today = await HhsNode.StartAsync(new() { Identity = key }, LogProbe.Config);
        var create = CapabilityPayloads.Create(CapabilityType.Original, "team", [key.PublicKey], new Dictionary<string, string[]> { ["write"] = ["creator"] });
        var ids = new List<string>();
        foreach (var (node, version) in new[] { (old, "d3c0937"), (today, "v0.1.0") })
        {
            var team = new CapabilitiesHandle(await node.Objects.CreateAsync(create, original: version, cancel: TestContext.Current.CancellationToken));
            await team.AddIdentityAsync(SecretKey.Generate(SystemRandom.Instance).PublicKey);
            ids.Add(team.Id.ToString());
        }
        Assert.Equal(ids[0], ids[1]);
        today.Peers.Add(old.Address());   // who finds it out shows the other what he has written by then
        foreach (var node in (HhsNode[])[old, today])
        {
            await Eventually.Holds(
                async () => (await node.Peers.ListAsync()) is [{ Note: { } note }]
                    && note.Contains("is not synced with it: it was signed by the rules of TypeScript", StringComparison.Ordinal),
                "the peer's note says why");
        }

        var set = await old.Objects.CreateTypeScriptSetAsync(new() { Seed = "s" });
        await set.AddAsync("bread");
        var copy = await today.OpenAsync<SetHandle>(set.Id);
        await Eventually.Holds(async () => await copy.ContainsAsync("bread"), "another object syncs");
        Assert.Single(await old.Peers.ListAsync());
    }
}
