using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Cluster.Tests;

public sealed class PresenceTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_cluster_node_refuses_presence_as_unsupported()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var cluster = await TestCluster.OfAsync(1);
        var presence = (await cluster[0].Objects.CreateAsync<TextHandle>()).Object.Presence;
        Assert.Equal(RejectCode.Unsupported, (await Assert.ThrowsAsync<HhsException>(() => presence.SetAsync(Literal.Map.Empty, cancel))).Why.Code);
        var refused = await Assert.ThrowsAsync<HhsException>(async () => await presence.ChangesAsync(cancel).FirstAsync(cancel));
        Assert.Equal(RejectCode.Unsupported, refused.Why.Code);
    }
}
