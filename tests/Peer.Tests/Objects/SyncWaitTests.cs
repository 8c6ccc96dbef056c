using System.Reflection;
using System.Threading.Channels;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Log;
using Hhs.Peer.Tests.Attachments.Storage;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Objects;

/// <summary>The wait for a sync: when it ends, on a virtual clock, and what it answers, in a node and in a page.</summary>
public sealed class SyncWaitTests
{
    private readonly SteppedClock _clock = new();
    private readonly LoopPeer _ann, _bob;
    private readonly ObjectHandle _anns;

    public SyncWaitTests()
    {
        (_ann, _bob) = (NewPeer(), NewPeer());
        _anns = Run(_ann.CreateAsync(LogPayloads.Create("diary")));
        Run(_bob.FollowAsync(_anns.Id));
    }

    [Fact]
    public void Waiting_for_sync_ends_as_soon_as_the_peer_has_the_local_writes_and_not_at_the_next_poll()
    {
        var waiting = new SyncWait(SyncGoal.PeerHasOurs).WaitAsync(_anns);
        Pass(30);
        Assert.False(waiting.IsCompleted);
        Connect();
        Until(() => Progress is { Peers: 1, Untaken: 0 });
        Pass(2);   // a call is answered after one millisecond
        Assert.True(waiting.IsCompleted);
        Assert.True(Run(waiting));
    }

    [Fact]
    public void Waiting_for_sync_ends_only_after_the_object_has_stayed_synced_for_ConfirmDelay()
    {
        var waiting = new SyncWait(SyncGoal.WeHaveTheirs) { ConfirmDelay = TimeSpan.FromSeconds(2) }.WaitAsync(_anns);
        Connect();
        Until(() => Progress.IsSynced);
        Pass(1900);
        Assert.False(waiting.IsCompleted);
        Assert.True(Run(waiting));
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 20)]
    public void Waiting_for_sync_times_out_by_the_clock_of_the_host_and_sooner_without_peers(bool hasPeer, int seconds)
    {
        var host = DispatchProxy.Create<IObjectHost, UnreliableHost>();
        var shown = new SyncProgress(Peers: hasPeer ? 1 : 0, Unheard: 0, Behind: 0, Waiting: 1, IsUnderWay: false);
        (((UnreliableHost)host).Real, ((UnreliableHost)host).Shown) = (_anns, shown);
        long began = _clock.GetTimestamp();
        var wait = new SyncWait(SyncGoal.WeHaveTheirs) { Timeout = TimeSpan.FromSeconds(20), TimeoutWithoutPeers = TimeSpan.FromSeconds(2) };
        Assert.False(Run(wait.WaitAsync(new(host, _anns.Id))));
        Assert.InRange(_clock.GetElapsedTime(began).TotalSeconds, seconds, seconds + 1.5);
    }

    [Theory]
    [InlineData(false)]   // the object has moved to another node of its cluster
    [InlineData(true)]   // the object is a partial copy on a node
    public void Waiting_for_sync_succeeds_even_if_all_its_long_polls_are_lost_or_refused(bool isRefused)
    {
        var host = DispatchProxy.Create<IObjectHost, UnreliableHost>();
        (((UnreliableHost)host).Real, ((UnreliableHost)host).Refuses) = (_anns, isRefused);
        var waiting = new SyncWait(SyncGoal.Both).WaitAsync(new(host, _anns.Id));
        Pass(3000);
        Assert.False(waiting.IsCompleted);
        Connect();
        Assert.True(Run(waiting));
    }

    [Fact]
    public void Waiting_for_sync_fails_if_the_object_is_deleted_meanwhile()
    {
        var waiting = new SyncWait(SyncGoal.Both).WaitAsync(_anns);
        Pass(30);
        var dropping = _ann.DropAsync(_anns.Id);
        Until(() => dropping.IsCompleted);
        Assert.ThrowsAny<HhsException>(() => Run(waiting));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Nodes_and_pages_reach_each_sync_goal_and_count_only_the_specified_peers(bool isPage)
    {
        await using var hub = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var theirs = await hub.Objects.CreateAsync<SetHandle>();
        await theirs.AddAsync("theirs");
        await using var page = isPage ? new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync) : null;
        await using var node = isPage ? null : await HhsNode.StartAsync(new HhsSettings { Peers = [hub.Address()] });
        page?.AddPeer(hub.Address());
        var ours = new SetHandle(await (page?.FollowAsync(theirs.Id) ?? node!.FollowAsync(theirs.Id)));
        await ours.WhenHereAsync();

        Assert.True(await new SyncWait(SyncGoal.WeHaveTheirs).WaitAsync(ours.Object));
        Assert.True(await ours.ContainsAsync("theirs"));
        await ours.AddAsync("ours");
        Assert.True(await new SyncWait(SyncGoal.PeerHasOurs) { Keys = [hub.KeyId.Hash] }.WaitAsync(ours.Object));
        Assert.True(await theirs.ContainsAsync("ours"));
        Assert.True(await new SyncWait(SyncGoal.Both).WaitAsync(ours.Object));

        ContentHash[] stranger = [ContentHash.Of("stranger"u8)];
        Assert.False(await new SyncWait(SyncGoal.PeerHasOurs) { Keys = stranger, Timeout = TimeSpan.Zero }.WaitAsync(ours.Object));
        // The object itself answers a long poll whose goal is never met.
        Assert.Equal(0, (await ours.Object.Host.AskAsync<SyncProgress>(ours.Id, new ObjectProtocol.AwaitProgress(SyncGoal.Both, stranger))).Peers);
        using var enough = new CancellationTokenSource();
        var endless = new SyncWait(SyncGoal.Both) { Keys = stranger }.WaitAsync(ours.Object, enough.Token);
        await enough.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => endless);
    }

    private SyncProgress Progress => ((FullCopyDriver)_ann.Replicas.GetOrOpen(_anns.Id)).Sync!.ProgressAt(_ann.Loop.Now);

    private void Connect()
    {
        Channel<byte[]> there = Pipe.New(), back = Pipe.New();
        _ann.Accept(new Pipe(there, back), expectedKey: null);
        _bob.Accept(new Pipe(back, there), _ann.Identity.KeyId);
    }

    private LoopPeer NewPeer() => new(new MemoryJournal(), _ => throw new NotSupportedException(),
        environment: new(_clock, SystemRandom.Instance, IsStepped: true) { ResultDelay = TimeSpan.FromMilliseconds(1) });

    private void Pass(int milliseconds)
    {
        var end = _clock.GetUtcNow().AddMilliseconds(milliseconds);
        Until(() => _clock.GetUtcNow() >= end);
    }

    private T Run<T>(Task<T> task)
    {
        Until(() => task.IsCompleted);
        return task.GetAwaiter().GetResult();
    }

    private void Until(Func<bool> holds)
    {
        for (var end = _clock.GetUtcNow().AddMinutes(1); ; _clock.Pass(TimeSpan.FromMilliseconds(1)))
        {
            while (_ann.Loop.HasWork || _bob.Loop.HasWork)
            {
                _ann.Loop.Step();
                _bob.Loop.Step();
            }
            if (holds()) return;
            Assert.True(_clock.GetUtcNow() < end, "the wait does not end");
        }
    }

    /// <summary>A host that answers no long poll.</summary>
    public class UnreliableHost : DispatchProxy
    {
        internal ObjectHandle Real { get; set; } = null!;

        internal bool Refuses { get; set; }

        internal SyncProgress? Shown { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => args switch
        {
            [_, ObjectProtocol.AwaitProgress, _] when Refuses => Task.FromException<SyncProgress>(new HhsException(new(RejectCode.Unsupported, "unknown"))),
            [_, ObjectProtocol.AwaitProgress, CancellationToken cancel] => new TaskCompletionSource<SyncProgress>().Task.WaitAsync(cancel),
            [_, ObjectProtocol.GetProgress, _] when Shown is { } shown => Task.FromResult(shown),
            _ => targetMethod?.Invoke(Real.Host, args),
        };
    }
}
