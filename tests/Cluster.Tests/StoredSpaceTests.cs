using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;

namespace Hhs.Cluster.Tests;

/// <summary>A cluster is a member of a stored space with rules, which only a device can upgrade.</summary>
[Trait("Category", "Long")]
public sealed class StoredSpaceTests : IDisposable
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("hhs-town");

    [Fact(Timeout = Hang.Test)]
    public async Task Both_nodes_read_the_space_and_join_its_group_after_a_device_has_upgraded_it()
    {
        await StoreArchive.ExtractAsync(StoreArchive.TownOnNodes, "ann", _data.FullName);
        await using var ann = await HhsNode.StartAsync(new() { DataDirectory = _data.FullName, Listen = [new("ws://127.0.0.1:0")] });
        await using var cluster = await TestCluster.OfAsync(2);
        await cluster[0].Groups.JoinAsync<Town>("town", await (await ann.Groups.OpenAsync<Town>("town")).InviteAsync(MemberRight.Write));
        foreach (var node in cluster.Nodes)
        {
            var space = await node.Groups.OpenAsync<Town>("town");
            await Eventually.Holds(async () => (await space.ReadFinalAsync(town => town.Posts)).Count == 2, "the posts have arrived");
            Assert.Equal(GroupTroubleKind.NeedsUpgrade, Assert.Single((await space.StatusAsync()).Troubles).Kind);
            await RefusedAsync("read-only", space.Map(town => town.Posts).AddAsync(new(space.Me, "late")));
            await RefusedAsync("do that on a device", node.Groups.UpgradeAsync("town"));
        }

        await ann.Groups.UpgradeAsync("town");
        await cluster[0].Groups.JoinAsync<Town>("group", await (await ann.Groups.OpenAsync<Town>("town")).InviteAsync(MemberRight.Write));

        var group = await cluster[1].Groups.OpenAsync<Town>("group");
        Assert.True(await (await group.TransactAsync((town, tx) => tx.Put(town.Posts, "new", new(group.Me, "new")))).WhenFinalAsync());
        Assert.Equal(["first", "new", "taken"], (await group.ReadFinalAsync(town => town.Posts)).Keys.Order());
    }

    public void Dispose() => _data.Delete(recursive: true);

    private static async Task RefusedAsync(string words, Task call) =>
        Assert.Contains(words, (await Assert.ThrowsAnyAsync<HhsException>(() => call)).Message, StringComparison.Ordinal);

    private sealed record Post(string By, string Text);

    private sealed record Town(MapMember<Post> Posts);
}
