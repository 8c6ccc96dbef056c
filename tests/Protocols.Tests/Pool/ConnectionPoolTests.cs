using FsCheck;
using FsCheck.Fluent;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Protocols.Tests.Pool;

public class ConnectionPoolTests
{
    [Fact]
    public void Nodes_that_dial_each_other_simultaneously_keep_the_same_single_connection()
    {
        // Two nodes, under one key or two, dial each other at nearly the same time and hear of the two connections in any order.
        var cases = from oneKey in Gen.Choose(0, 2) from otherKey in Gen.Choose(0, 2)
                    from mineFirst in Gen.Elements(true, false) from theirsFirst in Gen.Elements(true, false) from late in Gen.Choose(0, 9)
                    select (Key(oneKey), Key(otherKey), mineFirst, theirsFirst, late);
        Check.One(Config.QuickThrowOnFailure.WithMaxTest(500), Prop.ForAll(cases.ToArbitrary(), c =>
        {
            var (oneKey, otherKey, oneOrder, otherOrder, late) = c;
            NodeInstance one = new(1, 2), other = new(1, 3);
            string survivorOfOne = Survivor(new(oneKey, one, 8), otherKey, other, dialled: "A", came: "B", oneOrder, late);
            string survivorOfOther = Survivor(new(otherKey, other, 8), oneKey, one, dialled: "B", came: "A", otherOrder, late);
            return survivorOfOne == survivorOfOther;
        }));
    }

    // Names of the two connections are the same on both sides; who dialled is not.
    private static string Survivor(ConnectionPool pool, KeyId remote, NodeInstance instance, string dialled, string came, bool dialledFirst, int late)
    {
        PooledConnection mine = new(new(dialled), remote, instance, "ws://there", At(dialledFirst ? 0 : late));
        PooledConnection theirs = new(new(came), remote, instance, Dialled: null, At(dialledFirst ? late : 0));
        foreach (var connection in dialledFirst ? new[] { mine, theirs } : [theirs, mine]) pool.Admit(connection);
        return Assert.Single(pool.Connections).Peer.Text;
    }

    [Theory]
    [InlineData(0)]
    [InlineData(60)]
    public void A_direct_connection_replaces_a_relayed_one_and_never_the_reverse(int later)
    {
        foreach (var (doorDialled, directDialled) in new[] { ("wss://door", null), (null, "ws://there"), ("wss://door", "ws://there") })
        {
            PooledConnection door = new(new("door"), Key(1), Node(1), doorDialled, At(0)) { IsRelayed = true }, direct = new(new("direct"), Key(1), Node(1), directDialled, At(later));
            var pool = Pool();
            pool.Admit(door);
            Assert.Equal(new PoolVerdict.Kept(new PeerId("door")), pool.Admit(direct));
            Assert.Equal(new PoolVerdict.Duplicate(new("direct")), pool.Admit(door with { At = At(later + 60) }));
        }
    }

    [Fact]
    public void A_much_newer_connection_to_a_node_replaces_the_old_connection()
    {
        var pool = Pool();
        pool.Admit(new(new("old"), Key(1), Node(1), "ws://there", At(0)));
        Assert.Equal(new PoolVerdict.Kept(new PeerId("old")), pool.Admit(new(new("new"), Key(1), Node(1), Dialled: null, At(11))));
        Assert.Equal("new", Assert.Single(pool.Of(Key(1))).Peer.Text);
    }

    [Fact]
    public void A_duplicate_outbound_connection_is_closed_and_a_duplicate_inbound_one_is_left_to_the_dialler()
    {
        var pool = Pool();
        pool.Admit(new(new("a"), Key(1), Node(1), "ws://one", At(0)));
        Assert.Equal(new PoolVerdict.Duplicate(new("a")), pool.Admit(new(new("b"), Key(1), Node(1), "ws://two", At(60))));
        pool = Pool();
        pool.Admit(new(new("a"), Key(1), Node(1), Dialled: null, At(0)));
        Assert.Equal(new PoolVerdict.Kept(null), pool.Admit(new(new("b"), Key(1), Node(1), Dialled: null, At(1))));
    }

    [Fact]
    public void Peers_that_dial_each_other_at_two_addresses_keep_at_most_one_outbound_connection()
    {
        foreach (var (own, remote) in new[] { (Key(0), Key(1)), (Key(1), Key(0)) })
        {
            var pool = new ConnectionPool(own, Node(0), 8);
            foreach (string came in new[] { "from IPv4", "from IPv6" }) pool.Admit(new(new(came), remote, Node(1), Dialled: null, At(0)));
            foreach (string dialled in new[] { "ws://one", "ws://two" }) pool.Admit(new(new(dialled), remote, Node(1), dialled, At(0)));
            // The other side closes what it has dialled too much, and nothing else.
            Assert.InRange(pool.Connections.Count(connection => connection.Dialled is not null), 0, 1);
        }
    }

    [Fact]
    public void Several_devices_with_one_key_stay_connected_up_to_the_limit()
    {
        var pool = new ConnectionPool(Key(0), Node(0), 3);
        for (int i = 0; i < 3; i++) Assert.Equal(new PoolVerdict.Kept(null), pool.Admit(new(new($"p{i}"), Key(1), Node((ulong)i + 1), Dialled: null, At(0))));
        Assert.Equal(RejectCode.OverLimit, Assert.IsType<PoolVerdict.Refused>(pool.Admit(new(new("p3"), Key(1), Node(9), Dialled: null, At(0)))).Why.Code);
        pool.Remove(new("p0"));
        Assert.Equal(new PoolVerdict.Kept(null), pool.Admit(new(new("p3"), Key(1), Node(9), Dialled: null, At(0))));
    }

    [Fact]
    public void Connections_to_TypeScript_peers_are_distinguished_by_the_dialled_address()
    {
        var pool = Pool();
        pool.Admit(new(new("in"), Key(1), Instance: null, Dialled: null, At(0)));
        Assert.Equal(new PoolVerdict.Kept(null), pool.Admit(new(new("a"), Key(1), Instance: null, "ws://a", At(0))));
        Assert.Equal(new PoolVerdict.Kept(null), pool.Admit(new(new("b"), Key(1), Instance: null, "ws://b", At(0))));
        Assert.Equal(new PoolVerdict.Duplicate(new("a")), pool.Admit(new(new("a2"), Key(1), Instance: null, "ws://a", At(99))));
    }

    [Fact]
    public void The_connection_pool_refuses_the_node_itself_and_blocked_keys_but_not_another_device_with_its_key()
    {
        var pool = Pool();
        Assert.IsType<PoolVerdict.Refused>(pool.Admit(new(new("self"), Key(0), Node(0), Dialled: null, At(0))));
        Assert.Equal(new PoolVerdict.Kept(null), pool.Admit(new(new("device"), Key(0), Node(7), Dialled: null, At(0))));
        pool.Admit(new(new("bad"), Key(2), Node(1), Dialled: null, At(0)));
        Assert.Equal("bad", Assert.Single(pool.Block(Key(2))).Peer.Text);
        Assert.IsType<PoolVerdict.Refused>(pool.Admit(new(new("again"), Key(2), Node(1), Dialled: null, At(0))));
        pool.Remove(new("bad"));
        pool.Unblock(Key(2));
        Assert.Equal(new PoolVerdict.Kept(null), pool.Admit(new(new("again"), Key(2), Node(1), Dialled: null, At(0))));
    }

    private static ConnectionPool Pool() => new(Key(0), Node(0), 8);

    private static KeyId Key(int number) => new(ContentHash.Of(BitConverter.GetBytes(number)));

    private static NodeInstance Node(ulong number) => new(0, number);

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);
}
