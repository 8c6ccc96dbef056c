using System.Text;
using Hhs.Actors.Mesh;
using Hhs.Protocols;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Actors.Tests.Passivation;

public sealed class ChannelHandoverTests
{
    private static readonly PeerId A = new("a"), B = new("b");
    private readonly HandOver _handOver = new();
    private int _released;

    [Fact]
    public void When_an_object_is_unloaded_or_reloaded_messages_from_its_old_sync_actor_come_before_newer_ones_in_any_arrival_order()
    {
        Assert.Empty(_handOver.Joined("t", A, TimeSpan.Zero));
        Assert.True(_handOver.TryHold(Message("t", A, "3")));
        Assert.False(_handOver.TryHold(Message("t", B, "x")));
        Assert.False(_handOver.TryHold(Message("u", A, "x")));
        Assert.Equal(0, _released);
        Assert.Equal("1 2 3", Text(_handOver.OnHandedOver(new("t", A, [Bytes("1"), Bytes("2")]), TimeSpan.Zero)));
        Assert.Equal(1, _released);
        Assert.False(_handOver.TryHold(Message("t", A, "4")));
        Assert.False(_handOver.HasPending);

        Assert.Empty(_handOver.OnHandedOver(new("t", B, [Bytes("1")]), TimeSpan.Zero));
        Assert.True(_handOver.TryHold(Message("t", B, "2")));
        Assert.Equal("1 2", Text(_handOver.Joined("t", B, TimeSpan.Zero)));
        Assert.False(_handOver.HasPending);
    }

    [Fact]
    public void Peer_messages_held_while_an_object_changes_its_sync_actor_are_released_when_the_handover_times_out()
    {
        _handOver.Joined("t", A, TimeSpan.Zero);
        _handOver.TryHold(Message("t", A, "1"));
        Assert.Empty(_handOver.TakeOverdue(HandOver.HandOverTimeout - TimeSpan.FromTicks(1)));
        var (topic, peer, messages) = Assert.Single(_handOver.TakeOverdue(HandOver.HandOverTimeout));
        Assert.Equal(("t", A, "1"), (topic, peer, Text(messages)));
        Assert.Equal(1, _released);
        Assert.False(_handOver.HasPending);
    }

    [Fact]
    public void Messages_held_while_an_object_changes_its_sync_actor_are_removed_when_their_peer_leaves()
    {
        _handOver.Joined("t", A, TimeSpan.Zero);
        _handOver.TryHold(Message("t", A, "1"));
        Assert.Equal("1", Text(_handOver.TakeMessages("t", A)));
        Assert.Empty(_handOver.TakeMessages("t", A));
        Assert.False(_handOver.HasPending);
    }

    [Fact]
    public void Messages_held_for_an_unloaded_object_keep_their_order_and_size_limit_and_only_the_latest_version_announcement()
    {
        var held = new HeldMessages(4 * 400);
        Assert.True(held.TryAdd(ObjectId(1), A, Bytes("f1"), isFrontier: true));
        Assert.True(held.TryAdd(ObjectId(1), A, Bytes("r1"), isFrontier: false));
        Assert.True(held.TryAdd(ObjectId(1), A, Bytes("f2"), isFrontier: true));
        Assert.False(held.TryAdd(ObjectId(2), A, new byte[300], isFrontier: false));   // beyond its quarter
        Assert.True(held.TryAdd(ObjectId(1), B, Bytes("g1"), isFrontier: true));
        Assert.Equal([A, B], held.PeersOf(ObjectId(1)));
        Assert.Equal("r1 f2", Text(held.Take(ObjectId(1), A)));
        Assert.True(held.TryAdd(ObjectId(2), A, new byte[200], isFrontier: false));
        Assert.True(held.Has(ObjectId(2), A));
        held.Take(ObjectId(2), A);
        held.Take(ObjectId(1), B);
        for (int i = 0; i < 100; i++)   // nothing of what was taken counts
        {
            Assert.True(held.TryAdd(ObjectId(i), A, new byte[272], isFrontier: true));
            held.Take(ObjectId(i), A);
        }
    }

    private MeshProtocol.TopicMessage Message(string topic, PeerId peer, string text) => new(topic, peer, Bytes(text), () => _released++);

    private static ReadOnlyMemory<byte> Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static string Text(IEnumerable<ReadOnlyMemory<byte>> messages) => string.Join(' ', messages.Select(m => Encoding.UTF8.GetString(m.Span)));
}
