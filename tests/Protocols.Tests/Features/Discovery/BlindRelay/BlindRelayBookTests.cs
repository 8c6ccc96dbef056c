using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Doors;
using Hhs.Protocols.Tests.Sync;

namespace Hhs.Protocols.Tests.BlindRelay;

public class BlindRelayBookTests
{
    private static readonly KeyId Ann = new(ContentHash.Of([1])), Bob = new(ContentHash.Of([2]));

    private sealed record Node(string Name);

    [Fact]
    public void A_relayed_connection_request_can_be_answered_only_once_and_only_with_its_ticket()
    {
        var book = Book(new());
        var ann = new Node("ann");
        Assert.Null(book.Register(ann, Ann, "home", "door", out _));
        Assert.Null(book.Call("another door", "street", default, out var why));
        Assert.Equal(CallRefusal.Nobody, why);

        var (node, ticket) = book.Call("door", "street", default, out _)!.Value;
        Assert.Same(ann, node);
        Assert.Null(book.Answer(ticket[..^1] + "?"));
        var answered = book.Answer(ticket);
        Assert.NotNull(answered);
        Assert.Null(book.Answer(ticket));
        Assert.Equal(1, book.RelayedCount);
        book.EndConnection(answered);
        Assert.Equal(0, book.RelayedCount);
    }

    [Fact]
    public void A_relay_address_is_derived_from_both_the_key_and_the_secret()
    {
        byte[] secret = new byte[RelayedAddress.SecretBytes], other = [1, .. new byte[RelayedAddress.SecretBytes - 1]];
        string[] doors = [RelayedAddress.NameOf(Ann, secret), RelayedAddress.NameOf(Bob, secret), RelayedAddress.NameOf(Ann, other)];
        Assert.Equal(3, doors.Distinct().Count());
        Assert.All(doors, door => Assert.Equal(22, door.Length));
        Assert.Equal("wss://relay.example/below/to/x", $"{RelayedAddress.At(new("wss://relay.example/below/"), RelayedAddress.CallPath, "x")}");
    }

    [Fact]
    public void Relayed_connection_requests_go_to_the_device_that_registered_last_at_a_relay_address()
    {
        var book = Book(new() { NodesPerKeyMax = 1 });
        Node phone = new("phone"), laptop = new("laptop");
        Assert.Null(book.Register(phone, Ann, "home", "door", out _));
        Assert.Null(book.Register(laptop, Ann, "home", "door", out var gone));
        Assert.Equal([phone], gone);
        Assert.Same(laptop, book.Call("door", "street", default, out _)!.Value.Node);
        book.Unregister(phone);   // its connection ends later
        Assert.Same(laptop, book.Call("door", "street", default, out _)!.Value.Node);
        Assert.NotNull(book.Register(new("tablet"), Ann, "home", "another door", out _));
    }

    [Fact]
    public void A_full_relay_evicts_a_node_from_the_network_with_the_most_registrations()
    {
        var book = Book(new() { NodesMax = 3, NodesPerNetworkMax = 3 });
        var crowd = Enumerable.Range(0, 3).Select(i => new Node($"{i}")).ToArray();
        foreach (var one in crowd) Assert.Null(book.Register(one, new(ContentHash.Of([3, (byte)one.Name[0]])), "crowd", one.Name, out _));
        Assert.Null(book.Register(new("ann"), Ann, "home", "door", out var gone));
        Assert.Equal([crowd[0]], gone);
        Assert.Equal(3, book.Nodes);
    }

    [Fact]
    public void Rate_limited_connection_requests_to_unregistered_relay_addresses_do_not_block_requests_to_a_registered_node()
    {
        var book = Book(new() { CallsPerMinuteMax = 2 });
        Assert.Null(book.Register(new("ann"), Ann, "home", "door", out _));
        foreach (var expected in (CallRefusal[])[CallRefusal.Nobody, CallRefusal.Nobody, CallRefusal.TooManyCalls])
        {
            Assert.Null(book.Call("empty", "street", default, out var why));
            Assert.Equal(expected, why);
        }
        Assert.NotNull(book.Call("door", "street", default, out _));
    }

    [Fact]
    public void A_relay_limits_the_waiting_connection_requests_their_rate_and_the_relayed_connections_per_node()
    {
        var book = Book(new() { WaitingMax = 2, CallsPerMinuteMax = 5, PassedPerNodeMax = 2 });
        Assert.Null(book.Register(new("ann"), Ann, "home", "door", out _));
        string[] tickets = [.. Enumerable.Range(0, 2).Select(i => book.Call("door", "street", default, out _)!.Value.Ticket)];
        Assert.Equal(CallRefusal.TooManyCalls, Refusal("another street"));
        book.CancelCall(tickets[0]);
        Assert.NotNull(book.Answer(tickets[1]));
        Assert.NotNull(book.Answer(book.Call("door", "street", default, out _)!.Value.Ticket));
        Assert.Equal(CallRefusal.TooManyPassed, Refusal("street"));
        Assert.Equal(CallRefusal.TooManyPassed, Refusal("street"));
        Assert.Equal(CallRefusal.TooManyCalls, Refusal("street"));

        CallRefusal Refusal(string network)
        {
            Assert.Null(book.Call("door", network, default, out var why));
            return why;
        }
    }

    [Theory]
    [InlineData(3, 64)]
    [InlineData(1024, 3)]
    public void Answering_many_waiting_connection_requests_does_not_exceed_the_connection_limits_of_a_relay(int inAll, int perNode)
    {
        var book = Book(new() { PassedMax = inAll, PassedPerNodeMax = perNode });
        Assert.Null(book.Register(new("ann"), Ann, "home", "door", out _));
        string[] tickets = [.. Enumerable.Range(0, 8).Select(i => book.Call("door", "street", default, out _)?.Ticket).OfType<string>()];
        foreach (string ticket in tickets) book.Answer(ticket);
        Assert.Equal(3, book.RelayedCount);
    }

    private static BlindRelayRegistry<Node> Book(DoorSettings settings) => new(settings, new SeededRandom(1));
}
