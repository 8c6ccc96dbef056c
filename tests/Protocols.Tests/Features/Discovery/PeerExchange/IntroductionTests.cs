using System.Net;
using System.Text;
using FsCheck;
using FsCheck.Fluent;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Protocols.Tests.PeerExchange;

public class IntroductionTests
{
    private static readonly KeyId Bob = new(ContentHash.Of("Bob"u8));
    private static readonly ContentHash Shopping = ContentHash.Of("shopping"u8);

    [Fact]
    public void A_peer_introduction_has_the_documented_byte_format()
    {
        byte[] bytes = new Introduction(Bob, ["ws://192.0.2.7:4000"], [Shopping]).Write();
        byte[] expected = [.. Bob.Hash.ToBytes(), 1, 19, .. Encoding.ASCII.GetBytes("ws://192.0.2.7:4000"), 1, .. Shopping.ToBytes()];
        Assert.Equal(Convert.ToHexString(expected), Convert.ToHexString(bytes));
        Assert.True(Introduction.TryRead([.. bytes, 1, 2, 3], out var read, out _));   // a later release may say more
        Assert.Equal((Bob, "ws://192.0.2.7:4000", Shopping), (read.Key, Assert.Single(read.Addresses), Assert.Single(read.Objects)));
    }

    [Fact]
    public void Parsing_refuses_a_truncated_peer_introduction_and_invalid_or_too_many_addresses()
    {
        byte[] bytes = new Introduction(Bob, ["ws://192.0.2.7:4000", "wss://relay.example/to/0123456789abcdefghijkl"], [Shopping, Bob.Hash]).Write();
        for (int length = 0; length < bytes.Length; length++) Assert.Equal(RejectCode.Malformed, WhyNot(bytes[..length]));
        byte[] five = [.. Bob.Hash.ToBytes(), 5, .. Enumerable.Repeat<byte[]>([6, .. "ws://a"u8], 5).SelectMany(address => address), 0];
        Assert.Equal(RejectCode.OverLimit, WhyNot(five));
        foreach (string address in (string[])["", "relay.example", "ws://", "ws://a b", "ws://\u00e9"])
            Assert.Equal(RejectCode.Malformed, WhyNot([.. Bob.Hash.ToBytes(), 1, (byte)address.Length, .. Encoding.Latin1.GetBytes(address), 0]));
    }

    private static RejectCode WhyNot(byte[] bytes)
    {
        Assert.False(Introduction.TryRead(bytes, out _, out var why));
        return why.Code;
    }

    [Theory]
    [InlineData("ws", "192.0.2.7:4000", true)]
    [InlineData("tcp", "[2001:db8::7]:4000", true)]
    [InlineData("ws", "10.1.2.3:4000", true)]   // here
    [InlineData("ws", "10.1.2.9:4000", false)]   // this machine, as others call it
    [InlineData("ws", "10.1.3.3:4000", false)]   // a private network elsewhere
    [InlineData("ws", "172.31.0.1:80", false)]
    [InlineData("ws", "192.168.1.1/admin", false)]
    [InlineData("ws", "100.100.0.1:80", false)]
    [InlineData("ws", "[fd00::1]:80", true)]
    [InlineData("ws", "[fd01::1]:80", false)]
    [InlineData("ws", "127.0.0.1:4000", false)]
    [InlineData("ws", "127.1:4000", false)]
    [InlineData("ws", "0x7f000001:4000", false)]
    [InlineData("wss", "0x7f.1:4000", false)]
    [InlineData("tcp", "2130706433:4000", false)]
    [InlineData("ws", "0.0.0.0:4000", false)]
    [InlineData("ws", "[::1]:4000", false)]
    [InlineData("ws", "[::]:4000", false)]
    [InlineData("ws", "[::ffff:127.0.0.1]:4000", false)]
    [InlineData("ws", "[::ffff:a01:303]:4000", false)]
    [InlineData("ws", "[64:ff9b::a9fe:101]:80", false)]
    [InlineData("ws", "169.254.1.1/latest", false)]
    [InlineData("ws", "[fe80::1]:4000", false)]
    [InlineData("ws", "[fe80::1%25eth0]:4000", false)]
    [InlineData("ws", "239.1.2.3:4000", false)]
    [InlineData("wss", "localhost:4000", false)]
    [InlineData("wss", "a.localhost:4000", false)]
    [InlineData("ws", "home.example:4000", false)]   // a name can lead anywhere, and nobody would have to prove it
    [InlineData("wss", "relay.example/to/0123456789abcdefghijkl", true)]
    [InlineData("wss", "intranet", false)]
    [InlineData("http", "192.0.2.7", false)]
    [InlineData("ws", "user@192.0.2.7", false)]
    [InlineData("ws", "192.0.2.7/?delete=all", false)]
    [InlineData("ws", "192.0.2.7:4000/near/0123456789abcdefghijkl", false)]
    public void A_reported_address_is_dialled_only_if_it_is_a_plausible_public_or_local_network_peer(string scheme, string rest, bool isDialled) =>
        Assert.Equal(isDialled, ReportedAddress.MayBeDialled($"{scheme}://{rest}", Own));

    [Fact]
    public void Loopback_link_local_and_multicast_addresses_are_never_shared_or_dialled()
    {
        var bytes = Gen.OneOf(Gen.Choose(0, 255).ArrayOf(4), Gen.Choose(0, 255).ArrayOf(16),
            from start in Gen.Elements<int[]>([127], [169, 254], [0], [10, 1, 2], [192, 168]) from rest in Gen.Choose(0, 255).ArrayOf(4) select (int[])[.. start, .. rest[start.Length..]]);
        Check.One(Config.QuickThrowOnFailure.WithMaxTest(2_000), Prop.ForAll(bytes.ToArbitrary(), all =>
        {
            var ip = new IPAddress([.. all.Select(b => (byte)b)]);
            string host = all.Length == 4 ? $"{ip}" : $"[{ip}]";
            bool isClose = IPAddress.IsLoopback(ip) || ip.IsIPv6LinkLocal || ip.IsIPv6Multicast || all is [0 or 127 or >= 224, _, _, _] or [169, 254, _, _];
            return ReportedAddress.MayBeShared($"ws://{host}:1") == !isClose && (!isClose || !ReportedAddress.MayBeDialled($"ws://{host}:1", Own));
        }));
    }

    private static readonly AddressRange[] Own =
        [new(IPAddress.Parse("10.1.2.9").GetAddressBytes(), 24), new(IPAddress.Parse("fd00::9").GetAddressBytes(), 64), new(IPAddress.Parse("fe80::9").GetAddressBytes(), 64)];
}
