using System.Net;

namespace Hhs.Actors.Tests.Transport;

public sealed class AddressQuotaTests
{
    [Theory]
    [InlineData("192.0.2.7", "192.0.2.7", true)]
    [InlineData("192.0.2.7", "::ffff:192.0.2.7", true)]
    [InlineData("192.0.2.7", "192.0.2.8", false)]
    [InlineData("2001:db8:1:2::1", "2001:db8:1:2:ffff::9", true)]
    [InlineData("2001:db8:1:2::1", "2001:db8:1:3::1", false)]
    [InlineData("::c000:207", "192.0.2.7", false)]
    public void Addresses_share_a_connection_quota_if_they_are_the_same_IPv4_address_or_IPv6_subnet(string one, string other, bool shared)
    {
        var quota = new AddressQuota(new() { InboundPerAddressMax = 1 });
        Assert.True(quota.TryEnter(IPAddress.Parse(one)));
        Assert.Equal(!shared, quota.TryEnter(IPAddress.Parse(other)));
        quota.Leave(IPAddress.Parse(one));
        Assert.True(quota.TryEnter(IPAddress.Parse(one)));
    }

    [Theory]
    [InlineData("127.0.0.1", /* most */ 64, /* countsLoopback */ false, /* unlimited */ true)]
    [InlineData("127.9.9.9", /* most */ 64, /* countsLoopback */ false, /* unlimited */ true)]
    [InlineData("::1", /* most */ 64, /* countsLoopback */ false, /* unlimited */ true)]
    [InlineData("::ffff:127.0.0.1", /* most */ 64, /* countsLoopback */ false, /* unlimited */ true)]
    [InlineData("127.0.0.1", /* most */ 64, /* countsLoopback */ true, /* unlimited */ false)]
    [InlineData("::1", /* most */ 64, /* countsLoopback */ true, /* unlimited */ false)]
    [InlineData("192.0.2.7", /* most */ 64, /* countsLoopback */ false, /* unlimited */ false)]
    [InlineData("192.0.2.7", /* most */ 0, /* countsLoopback */ false, /* unlimited */ true)]
    public void The_quota_per_address_exempts_loopback_by_default_and_is_off_at_zero(string address, int most, bool countsLoopback, bool unlimited)
    {
        var quota = new AddressQuota(new() { InboundPerAddressMax = most, InboundPerAddressCountsLoopback = countsLoopback });
        var remote = IPAddress.Parse(address);
        for (int i = 0; i < 64; i++) Assert.True(quota.TryEnter(remote));
        Assert.Equal(unlimited, quota.TryEnter(remote));
        for (int i = 0; i < 64; i++) quota.Leave(remote);
        Assert.True(quota.TryEnter(remote));
    }
}
