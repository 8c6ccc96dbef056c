using Hhs.Actors.LocalDiscovery;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Actors.Tests.LocalDiscovery;

public sealed class MetPeersTests
{
    [Fact]
    public async Task Who_was_met_is_known_until_the_object_is_deleted_and_the_last_ones_stay()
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
