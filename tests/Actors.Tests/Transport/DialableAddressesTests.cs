using System.Net;
using System.Net.Sockets;
using Hhs.Protocols;

namespace Hhs.Actors.Tests.Transport;

/// <summary>Addresses that stand in for <c>0.0.0.0</c> and <c>[::]</c>. Nothing listens or dials here.</summary>
public sealed class DialableAddressesTests
{
    [Theory]
    [InlineData("ws://0.0.0.0:4000", "ws://192.0.2.7:4000")]
    [InlineData("ws://[::]:4000/", "ws://192.0.2.7:4000 ws://[2001:db8::1]:4000")]
    [InlineData("tcp://[::]:4001", "tcp://[2001:db8::1]:4001")]   // that socket takes IPv6 alone
    public void A_wildcard_address_expands_to_all_local_addresses_except_link_local_ones(string listening, string expected)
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
    public void A_wildcard_listener_always_yields_a_concrete_address_with_its_port(string listening)
    {
        var shown = DialableAddresses.Of(new(listening), [], new());
        Assert.NotEmpty(shown);
        Assert.All(shown, address => Assert.Equal((false, new Uri(listening).Port), (DialableAddresses.IsUnspecified(address), address.Port)));
    }

    [Fact]
    public void An_announced_address_or_the_certificate_name_is_preferred_to_local_addresses()
    {
        using var certificates = new TestCertificates();
        var tls = certificates.Issue("public", day: 0, IPAddress.Parse("192.0.2.7"));
        Assert.Equal("wss://192.0.2.7:8443", Text(DialableAddresses.Of(new("wss://0.0.0.0:8443"), [], tls)));
        Assert.Equal("wss://node.example", Text(DialableAddresses.Of(new("wss://0.0.0.0:8443"), [new("wss://node.example")], tls)));
        Assert.Equal("ws://127.0.0.1:4000", Text(DialableAddresses.Of(new("ws://127.0.0.1:4000"), [new("wss://node.example")], tls)));
    }

    [Fact]
    public void An_invitation_keeps_blind_relay_addresses_even_with_many_listening_addresses()
    {
        Uri[] listening = [.. Enumerable.Range(0, 6).Select(port => new Uri($"ws://10.0.0.1:{port}"))], doors = [new("wss://relay.example/to/door")];
        Assert.Equal("ws://10.0.0.1:1 ws://10.0.0.1:2 ws://10.0.0.1:3 wss://relay.example/to/door", Text(DialableAddresses.ForInvitation(listening, [], new(), doors)));
        Assert.Equal("wss://node.example", Text(DialableAddresses.ForInvitation(listening, [new("wss://node.example")], new(), [])));
    }

    [Fact]
    public void The_error_for_dialling_a_wildcard_address_advises_using_the_address_of_the_other_machine() => Assert.Contains("the other machine's address",
        DialFailure.Describe(new SocketException((int)SocketError.ConnectionRefused), new("ws://0.0.0.0:4000/stand")), StringComparison.Ordinal);

    private static string Text(IEnumerable<Uri> addresses) => string.Join(' ', addresses.Select(address => address.OriginalString));
}
