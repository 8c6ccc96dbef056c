using Hhs.Actors.Objects;
using Hhs.Loop;
using Hhs.Model.Dag;
using Hhs.Model.Types.Log;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Objects;

/// <summary>A copy has caught up when a peer's real heads have arrived, and not when a stage of its history has.</summary>
public sealed class ReceivedHeadsTests : IAsyncLifetime
{
    private readonly LoopPeer _peer = new(new MemoryJournal(), _ => throw new IOException("no network"));
    private LocalObject _copy = null!;
    private ReceivedHeads _heads = null!;

    [Fact]
    public void A_short_history_has_caught_up_with_its_first_heads_although_newer_ones_are_announced()
    {
        Update(stored: 1, announced: 5);
        Assert.False(Update(stored: 4, announced: 8));
        Assert.True(Update(stored: 5, announced: 9));
    }

    [Fact]
    public void A_long_history_has_caught_up_only_after_a_step_that_is_too_small_for_a_stage()
    {
        Assert.False(Update(stored: Stage, announced: Stage));
        Assert.False(Update(stored: Stage, announced: 30));
        Assert.False(Update(stored: 30, announced: 40));
        Assert.False(Update(stored: 40, announced: 42));
        Assert.True(Update(stored: 42, announced: 44));
    }

    [Fact]
    public void A_long_history_has_caught_up_after_a_pause_unless_entries_are_missing()
    {
        Update(stored: Stage, announced: Stage);
        Assert.True(_heads.HasCaughtUp(TimeSpan.FromSeconds(3)));
        Update(stored: Stage, announced: 30);
        Assert.False(_heads.HasCaughtUp(TimeSpan.FromMinutes(1)));
    }

    public async ValueTask InitializeAsync()
    {
        var log = await _peer.CreateAsync(LogPayloads.Create("diary"));
        for (int i = 0; i < 50; i++) await log.SendAsync<ObjectProtocol.Applied>(new ObjectProtocol.Apply(new LogMessages.Append($"{i}")), default);
        var whole = await _peer.Loop.GetAsync(() => _peer.Replicas.GetOrOpen(log.Id).Local!);
        _copy = new(whole.Replica, new PayloadStore(log.Id, _peer.Journal, 1 << 10));
        _heads = new(_copy, Stage);
    }

    public ValueTask DisposeAsync() => _peer.DisposeAsync();

    // Both arguments are numbers of entries.
    private bool Update(int stored, int announced)
    {
        _copy.Durable.AdvanceTo(stored);
        _heads.Update(Position.Of(_copy.Replica.Log.HashOf(announced - 1)), TimeSpan.Zero);
        return _heads.HasCaughtUp(TimeSpan.Zero);
    }

    private const int Stage = 20;
}
