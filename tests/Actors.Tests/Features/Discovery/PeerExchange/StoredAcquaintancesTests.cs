using System.Net;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.PeerExchange;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.PeerExchange;

namespace Hhs.Actors.Tests.PeerExchange;

public sealed class StoredAcquaintancesTests
{
    private static readonly KeyId Bob = new(ContentHash.Of("Bob"u8));
    private static readonly ContentHash Shopping = ContentHash.Of("shopping"u8), Diary = ContentHash.Of("diary"u8);

    [Fact]
    public void Members_are_kept_and_go_with_the_last_object_that_was_shared()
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
    public void Who_listens_everywhere_is_found_at_each_address_of_the_machine_but_this_machines_own()
    {
        AddressRange[] networks = [.. ((string[])["192.0.2.7", "fe80::1", "2001:db8::1"]).Select(own => new AddressRange(IPAddress.Parse(own).GetAddressBytes(), 24))];
        PeerAddress door = new(Bob.Hash, new("wss://relay.example/to/0123456789abcdefghijkl"));
        Assert.Equal(["ws://192.0.2.7:4000"], ExchangeAddresses.Addresses([], [new("ws://0.0.0.0:4000"), new("ws://127.0.0.1:4001")], [], networks));
        Assert.Equal([door.Endpoint.OriginalString, "ws://192.0.2.7:4000", "ws://[2001:db8::1]:4000"], ExchangeAddresses.Addresses([], [new("ws://[::]:4000")], [door], networks));
        Assert.Equal(["wss://node.example"], ExchangeAddresses.Addresses([new("wss://node.example")], [new("ws://0.0.0.0:4000")], [], networks));
    }
}
