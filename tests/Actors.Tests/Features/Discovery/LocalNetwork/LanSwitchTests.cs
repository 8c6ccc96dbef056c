using System.Net.Sockets;
using Akka.Actor;
using Hhs.Actors.Node;

namespace Hhs.Actors.Tests.LocalDiscovery;

/// <summary>Neighbours that find each other are in tests/Network.Tests, which has networks of its own.</summary>
public sealed class LanSwitchTests
{
    [Fact]
    public async Task HHS_LAN_off_prevents_LAN_discovery_even_if_the_settings_enable_it()
    {
        Assert.Equal("off", Environment.GetEnvironmentVariable("HHS_LAN"));
        Assert.Throws<InvalidOperationException>(() => new LanSocket(AddressFamily.InterNetwork));
        await using var node = await HhsNode.StartAsync(new() { Lan = true }, LogProbe.Config);
        var list = await node.Objects.CreateAsync<SetHandle>();
        node.Peers.SearchLan(list.Id, [node.KeyId], startDiscovery: true);
        await node.Peers.ListAsync();   // the node has read what was said to it before
        await Assert.ThrowsAsync<ActorNotFoundException>(() => node.System.ActorSelection("/user/hhs/neighbours").ResolveOne(Hang.Wait));
    }
}
