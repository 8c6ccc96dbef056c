using System.Net;
using System.Net.Sockets;
using Hhs.Actors.Transport;
using Hhs.Protocols.PeerExchange;

namespace Hhs.Actors.Tests.Transport;

/// <summary>Addresses that stand in for <c>0.0.0.0</c> and <c>[::]</c>. Nothing listens or dials here.</summary>
public sealed class DialableAddressesTests
{
    [Theory]
    [InlineData("ws://0.0.0.0:4000", "ws://192.0.2.7:4000")]
    [InlineData("ws://[::]:4000/", "ws://192.0.2.7:4000 ws://[2001:db8::1]:4000")]
    [InlineData("tcp://[::]:4001", "tcp://[2001:db8::1]:4001")]   // that socket takes IPv6 alone
    public void A_listener_on_all_addresses_is_dialled_at_each_of_them_that_is_not_link_local(string listening, string expected)
    {
        string[] own = ["169.254.7.7", "192.0.2.7", "fe80::1", "2001:db8::1"];
        AddressRange[] networks = [.. own.Select(address => new AddressRange(IPAddress.Parse(address).GetAddressBytes(), 24))];
        Assert.Equal(expected, Text(DialableAddresses.ExpandWildcard(new(listening), networks)));
    }

    [Theory]
    [InlineData("ws://0.0.0.0:4000")]
    [InlineData("ws://[::]:4000")]
    [InlineData("wss://0.0.0.0:443")]
    [InlineData("tcp://[::]:4001")]
    public void Every_machine_has_an_address_to_show(string listening)
    {
        var shown = DialableAddresses.Of(new(listening), [], new());
        Assert.NotEmpty(shown);
        Assert.All(shown, address => Assert.Equal((false, new Uri(listening).Port), (DialableAddresses.IsUnspecified(address), address.Port)));
    }

    [Fact]
    public void An_announced_address_or_the_certificates_name_comes_before_the_machines_own()
    {
        using var certificates = new TestCertificates();
        var tls = certificates.Issue("public", day: 0, IPAddress.Parse("192.0.2.7"));
        Assert.Equal("wss://192.0.2.7:8443", Text(DialableAddresses.Of(new("wss://0.0.0.0:8443"), [], tls)));
        Assert.Equal("wss://node.example", Text(DialableAddresses.Of(new("wss://0.0.0.0:8443"), [new("wss://node.example")], tls)));
        Assert.Equal("ws://127.0.0.1:4000", Text(DialableAddresses.Of(new("ws://127.0.0.1:4000"), [new("wss://node.example")], tls)));
    }

    [Fact]
    public void An_invitation_has_room_for_the_doors_however_many_addresses_there_are()
    {
        Uri[] listening = [.. Enumerable.Range(0, 6).Select(port => new Uri($"ws://10.0.0.1:{port}"))], doors = [new("wss://relay.example/to/door")];
        Assert.Equal("ws://10.0.0.1:1 ws://10.0.0.1:2 ws://10.0.0.1:3 wss://relay.example/to/door", Text(DialableAddresses.ForInvitation(listening, [], new(), doors)));
        Assert.Equal("wss://node.example", Text(DialableAddresses.ForInvitation(listening, [new("wss://node.example")], new(), [])));
    }

    [Fact]
    public void A_failed_dial_of_an_unspecified_address_says_what_to_put_in_its_place() => Assert.Contains("the other machine's address",
        DialFailure.Describe(new SocketException((int)SocketError.ConnectionRefused), new("ws://0.0.0.0:4000/stand")), StringComparison.Ordinal);

    private static string Text(IEnumerable<Uri> addresses) => string.Join(' ', addresses.Select(address => address.OriginalString));
}
