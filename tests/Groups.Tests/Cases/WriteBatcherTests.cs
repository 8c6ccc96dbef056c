using Hhs.Protocols;

namespace Hhs.Groups.Tests;

/// <summary>A busy relay lets the writes of many devices wait for each other.</summary>
public sealed class WriteBatcherTests
{
    private readonly WriteBatcher _batcher;
    private TimeSpan _now;

    public WriteBatcherTests() => _batcher = new(() => _now);

    [Theory, InlineData(10, 40), InlineData(50, 200), InlineData(1_000, 200)]
    public void Writes_that_follow_another_devices_write_wait_for_a_time_that_grows_with_the_peers(int peers, int milliseconds)
    {
        Assert.False(Holds(0, peers));

        _now += TimeSpan.FromMilliseconds(5);
        Assert.True(Holds(1, peers));
        Assert.True(Holds(1, peers));
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), _batcher.DueAt);

        _now = TimeSpan.FromMilliseconds(milliseconds);
        Assert.False(Holds(2, peers));
        Assert.Null(_batcher.DueAt);
    }

    [Fact]
    public void No_write_waits_in_a_small_group() => Assert.All(Enumerable.Range(0, 20), write => Assert.False(Holds(write % 7, peers: 7)));

    [Fact]
    public void The_only_device_that_writes_never_waits() => Assert.All(Enumerable.Range(0, 20), _ => Assert.False(Holds(3, peers: 50)));

    [Fact]
    public void A_write_after_a_quiet_moment_does_not_wait()
    {
        Holds(0, peers: 50);
        _now += TimeSpan.FromSeconds(1);
        _batcher.OnDelivered();   // A step without writes, as for a timer.

        Assert.False(Holds(1, peers: 50));
    }

    [Fact]
    public void A_batch_ends_when_it_has_a_message_for_each_peer()
    {
        Holds(0, peers: 10);

        Assert.All(Enumerable.Range(1, 9), sender => Assert.True(Holds(sender, peers: 10)));
        Assert.False(Holds(0, peers: 10));
    }

    [Fact]
    public void A_batch_ends_at_one_mebibyte()
    {
        Holds(0, peers: 50);

        Assert.True(Holds(1, peers: 50, length: 600_000));
        Assert.False(Holds(2, peers: 50, length: 600_000));
    }

    [Fact]
    public void Other_messages_wait_only_behind_writes_and_only_up_to_a_bound()
    {
        Holds(0, peers: 50);
        Assert.False(_batcher.TryHoldOther(length: 100));
        Holds(1, peers: 50);

        int held = Enumerable.Range(0, 10_000).TakeWhile(_ => _batcher.TryHoldOther(length: 0)).Count();

        Assert.InRange(held, 4_000, 4_096);
    }

    private bool Holds(int sender, int peers, int length = 500)
    {
        bool isHeld = _batcher.TryHoldWrites(new PeerId($"peer {sender}"), length, peers);
        if (!isHeld) _batcher.OnDelivered();
        return isHeld;
    }
}
