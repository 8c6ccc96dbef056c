namespace Hhs.Actors.Tests.Tracker;

public sealed class NamedAddressesTests
{
    [Theory]
    [InlineData("ws://127.0.0.1:9200")]
    [InlineData("ws://127.1.2.3/")]
    [InlineData("ws://2130706433:80")]
    [InlineData("ws://0.0.0.0:80")]
    [InlineData("ws://[::1]:80")]
    [InlineData("ws://[::]:80")]
    [InlineData("ws://[::ffff:127.0.0.1]:80")]
    [InlineData("ws://[fe80::1]:80")]
    [InlineData("ws://localhost:80")]
    [InlineData("tcp://169.254.169.254:80")]
    public void Loopback_and_link_local_addresses_from_a_discovery_tracker_are_allowed_only_if_the_tracker_is_on_loopback(string address)
    {
        Assert.False(TrackerAddressFilter.MayDial(new("wss://tracker.example:443"), address));
        Assert.False(TrackerAddressFilter.MayDial(new("ws://192.168.1.5:4010"), address));
        Assert.True(TrackerAddressFilter.MayDial(new("ws://127.0.0.1:4010"), address));
    }

    [Theory]
    [InlineData("ws://192.168.1.7:4000")]
    [InlineData("ws://10.0.0.7:4000")]
    [InlineData("ws://[fd00::7]:4000")]
    [InlineData("ws://laptop.example:4000")]
    [InlineData("wss://node.example/hhs")]
    public void Private_network_addresses_and_host_names_from_a_local_or_remote_discovery_tracker_are_allowed(string address)
    {
        Assert.True(TrackerAddressFilter.MayDial(new("ws://192.168.1.5:4010"), address));
        Assert.True(TrackerAddressFilter.MayDial(new("wss://tracker.example"), address));
    }
}
