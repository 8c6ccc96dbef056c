using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.App;

/// <summary>A page can put off the sync until it has drawn its first screen.</summary>
public sealed class SyncDelayTests
{
    private readonly TaskCompletionSource _dialled = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact(Timeout = Hang.Test)]
    public async Task A_peer_answers_calls_but_dials_nobody_until_its_sync_is_started()
    {
        await using var peer = StartPeer(TimeSpan.FromDays(1));
        var states = await peer.Loop.GetAsync(() => peer.Peers);
        Assert.Equal((false, null), (Assert.Single(states).IsConnected, states[0].Trouble));
        Assert.False(_dialled.Task.IsCompleted);

        peer.StartSync();
        peer.StartSync();
        await _dialled.Task;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_peer_dials_after_the_delay_even_if_nobody_starts_its_sync()
    {
        await using var peer = StartPeer(TimeSpan.FromMilliseconds(50));
        await _dialled.Task;
        await Eventually.Holds(() => peer.Peers is [{ Trouble: not null }], "the failed dial is reported");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_peer_that_closes_during_the_delay_never_dials()
    {
        var peer = StartPeer(TimeSpan.FromDays(1));
        await peer.DisposeAsync();
        peer.StartSync();
        Assert.False(_dialled.Task.IsCompleted);
    }

    private LoopPeer StartPeer(TimeSpan delay)
    {
        var peer = new LoopPeer(new MemoryJournal(), ConnectAsync, environment: PeerEnvironment.Default with { SyncDelay = delay });
        peer.AddPeer(new(SecretKey.FromSeed(new byte[SecretKey.SeedBytes]).KeyId.Hash, new("ws://127.0.0.1:1")));
        return peer;
    }

    private Task<IFrameTransport> ConnectAsync(Uri address)
    {
        _dialled.TrySetResult();
        throw new IOException($"nobody listens at {address}");
    }
}
