using System.Net;
using Hhs.Actors.Mesh;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.PeerExchange;

public sealed class StoredKnownPeerTests
{
    private static readonly KeyId Bob = new(ContentHash.Of("Bob"u8));
    private static readonly ContentHash Shopping = ContentHash.Of("shopping"u8), Diary = ContentHash.Of("diary"u8);

    [Fact]
    public void A_known_peer_is_stored_until_the_last_object_shared_with_it_is_removed()
    {
        using var journal = new MemoryJournal();
        var members = new StoredPeers(journal);
        var bob = new KnownMember(Bob);
        bob.SetReport(Bob, default, new(Bob, ["ws://192.0.2.7:4000"], [Shopping, Diary]));
        members.Put(Bob, bob.Write());
        members.RemoveObject(Diary);
        Assert.Equal([Shopping], Assert.Single(members.All()).Objects);
        members.RemoveObject(Shopping);
        Assert.Empty(members.All());
        members.Put(Bob, bob.Write());
        members.Clear();
        Assert.Empty(members.All());
    }

    [Fact]
    public void A_node_that_listens_on_all_interfaces_announces_its_addresses_except_loopback_and_link_local()
    {
        AddressRange[] networks = [.. ((string[])["192.0.2.7", "fe80::1", "2001:db8::1"]).Select(own => new AddressRange(IPAddress.Parse(own).GetAddressBytes(), 24))];
        PeerAddress door = new(Bob.Hash, new("wss://relay.example/to/0123456789abcdefghijkl"));
        Assert.Equal(["ws://192.0.2.7:4000"], ExchangeAddresses.Addresses([], [new("ws://0.0.0.0:4000"), new("ws://127.0.0.1:4001")], [], networks));
        Assert.Equal([door.Endpoint.OriginalString, "ws://192.0.2.7:4000", "ws://[2001:db8::1]:4000"], ExchangeAddresses.Addresses([], [new("ws://[::]:4000")], [door], networks));
        Assert.Equal(["wss://node.example"], ExchangeAddresses.Addresses([new("wss://node.example")], [new("ws://0.0.0.0:4000")], [], networks));
    }
}
