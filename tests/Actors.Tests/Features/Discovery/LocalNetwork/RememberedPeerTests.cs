using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Actors.Tests.LocalDiscovery;

public sealed class RememberedPeerTests
{
    [Fact]
    public async Task The_last_64_peers_of_an_object_are_remembered_until_the_object_is_deleted()
    {
        await using var node = await HhsNode.StartAsync(new(), LogProbe.Config);
        var list = await node.Objects.CreateAsync<SetHandle>();
        var met = new KnownPeerStore(node.Journal);
        KeyId[] keys = [.. Enumerable.Range(0, 100).Select(i => new KeyId(ContentHash.Of([(byte)i])))];
        foreach (var key in keys) met.Add(list.Id, [key]);
        met.Add(list.Id, [keys[^1]]);
        Assert.Equal(keys.Reverse().Take(64), met.KeysOf(list.Id));
        await node.Objects.DropAsync(list.Id);
        Assert.Empty(met.KeysOf(list.Id));
    }
}
