using Hhs.Actors.Tests;

namespace Hhs.Network.Tests;

/// <summary>Nodes are reached from another machine: at the addresses that they print, by names, and after a link was down.</summary>
[Trait("Category", "Long")]
public sealed class AddressTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-addresses-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact(Timeout = Hang.Test)]
    public async Task A_listener_on_all_interfaces_prints_the_machines_own_address_and_uses_it_in_invitations()
    {
        Assert.SkipUnless(NetworkHost.WhyNot is null, NetworkHost.WhyNot ?? "");
        using var network = new HostsOnOneNetwork();
        NetworkHost ann = network.Plug("10.81.0.1"), bob = network.Plug("10.81.0.2");
        await using var tracker = NetworkCommand.Start(ann, At("tracker"), "tracker", "--listen", "ws://[::]:4433");
        await NetworkCommand.RunAsync(ann, At("ann"), "create", "set", "shopping", "--element", "bread");
        await using var serving = NetworkCommand.Start(ann, At("ann"), "serve", "--listen", "ws://0.0.0.0:4000");
        Assert.EndsWith("@ws://10.81.0.1:4433", await tracker.AfterAsync("tracking"), StringComparison.Ordinal);
        Assert.EndsWith("@ws://10.81.0.1:4000", await serving.AfterAsync("listening"), StringComparison.Ordinal);
        string invitation = (await NetworkCommand.RunAsync(ann, At("ann"), "share", "shopping", "--no-qr")).Trim();
        await NetworkCommand.RunAsync(bob, At("bob"), "join", invitation, "--until-synced", "--timeout", $"{Hang.Wait.TotalSeconds}");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("ws")]
    [InlineData("tcp")]
    public async Task A_host_name_with_an_unreachable_IPv6_address_is_reached_over_IPv4(string scheme)
    {
        Assert.SkipUnless(NetworkHost.WhyNot is null, NetworkHost.WhyNot ?? "");
        using var network = new HostsOnOneNetwork();
        NetworkHost ann = network.Plug("10.81.0.1"), bob = network.Plug("10.81.0.2");
        // Packets go to a card that is not there, so no answer comes, and no error.
        bob.Inside("addr", "add", "2001:db8::2/64", "dev", "card", "nodad");
        bob.Inside("neigh", "add", "2001:db8::1", "lladdr", "02:00:00:00:00:01", "dev", "card");
        await File.WriteAllTextAsync(At("hosts"), "2001:db8::1 ann.example\n10.81.0.1 ann.example\n", TestContext.Current.CancellationToken);
        bob.HostsFile = At("hosts");
        string id = (await NetworkCommand.RunAsync(ann, At("ann"), "create", "set", "shopping")).Split(' ')[0];
        await using var serving = NetworkCommand.Start(ann, At("ann"), "serve", "--listen", $"{scheme}://10.81.0.1:4000");
        string named = (await serving.AfterAsync("listening")).Replace("10.81.0.1", "ann.example", StringComparison.Ordinal);
        await NetworkCommand.RunAsync(bob, At("bob"), "join", id, "--peer", named, "--until-synced", "--timeout", $"{Hang.Wait.TotalSeconds}");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_reconnects_to_its_relay_without_back_off_when_its_network_link_comes_back()
    {
        Assert.SkipUnless(NetworkHost.WhyNot is null, NetworkHost.WhyNot ?? "");
        using var network = new HostsOnOneNetwork();
        NetworkHost street = network.Plug("10.81.0.1"), ann = network.Plug("10.81.0.2"), bob = network.Plug("10.81.0.3");
        await using var relay = NetworkCommand.Start(street, At("relay"), "relay", "--blind", "--listen", "ws://10.81.0.1:4000");
        string id = (await NetworkCommand.RunAsync(ann, At("ann"), "create", "set", "shopping")).Split(' ')[0];
        await File.WriteAllTextAsync(At("patient.conf"), "hhs.mesh { redial-min = 1h, redial-max = 1h }", TestContext.Current.CancellationToken);
        ann.Inside("link", "set", "card", "down");
        await using var serving = NetworkCommand.Start(ann, At("ann"), "serve", "--via", await relay.AfterAsync("listening"), "--config", At("patient.conf"));
        string door = await serving.AfterAsync("listening");
        // A link that comes back during a dial ends no pause: that begins only when the dial has failed.
        await Eventually.Holds(async () => IsPausing(await NetworkCommand.RunAsync(ann, At("ann"), "actors", "--json")), "the first dial has failed");
        ann.Inside("link", "set", "card", "up");
        await NetworkCommand.RunAsync(bob, At("bob"), "join", id, "--peer", door, "--until-synced", "--timeout", $"{Hang.Wait.TotalSeconds}");
    }

    private static bool IsPausing(string actors) =>
        actors.Contains("to stand by there", StringComparison.Ordinal) && !actors.Contains("stands by at a relay", StringComparison.Ordinal);

    private string At(string name) => Path.Combine(_folder, name);
}
