using System.Threading.Channels;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.App;

/// <summary>The progress and the warnings that an app gets while it joins.</summary>
[Trait("Category", "Long")]
public sealed class JoinProgressTests : SharingUsers
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_app_reads_the_number_of_entries_before_its_join_has_ended()
    {
        var (ann, bob) = (await FounderAsync(), await UserAsync("Bob"));
        string unopened = await ann.Device.InviteAsync((await ann.GroupAsync()).Id, InvitationSecret.Create(default, null), Cancel);
        var app = (HhsPeer)bob.App;
        using var cancel = new CancellationTokenSource();

        var joining = bob.Forum.JoinAsync(unopened, cancel.Token);

        await Eventually.Holds(async () =>
        {
            if (await app.IdOfAsync("forum") is not { } id) return false;
            var arriving = await app.FollowAsync(id);
            await arriving.WhenHereAsync(Cancel);
            return (await arriving.StatusAsync()).Entries > 1;
        }, "the entries are counted");
        await cancel.CancelAsync();
        await joining.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_join_warns_only_after_entries_have_stopped_arriving()
    {
        var ann = await FounderAsync();
        for (int i = 0; i < 20; i++) await ann.Forum.PutAsync($"{i}", "hello");
        var log = await (await ann.GroupAsync()).LogAsync().ToListAsync();
        var clock = new HeldSeconds();
        await using var bob = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync, environment: PeerEnvironment.Default with { Time = clock });
        var warning = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        bob.Logged += text => warning.TrySetResult(text);
        var handle = await bob.FollowAsync(log[0].Hash);

        clock.Holds.Value = true;
        _ = bob.Device.Entrance.JoinAsync(handle, InvitationSecret.Create(default, null), Cancel);
        clock.Holds.Value = false;
        foreach (var entry in log)
        {
            await bob.AskAsync<ObjectProtocol.Applied>(handle.Id, new ObjectProtocol.Take([entry]));
            await Task.WhenAny(clock.PassAsync(), warning.Task);
        }

        Assert.False(warning.Task.IsCompleted);
        while (!warning.Task.IsCompleted) await Task.WhenAny(clock.PassAsync(), warning.Task);
        Assert.Contains("still waiting", await warning.Task, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_join_does_not_warn_while_a_large_answer_is_on_its_way()
    {
        var ann = await FounderAsync();
        await ann.Forum.PutAsync("long", new string('x', 50_000));
        await ann.SyncAsync();
        var clock = new HeldSeconds();
        await using var bob = new LoopPeer(new MemoryJournal(), ConnectAsync, environment: PeerEnvironment.Default with { Time = clock });
        var warning = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        bob.Logged += text => warning.TrySetResult(text);
        var handle = await bob.FollowAsync((await ann.GroupAsync()).Id);
        bob.AddPeer(Relay.Address());
        await Eventually.Holds(() => clock.IsStopped, "the large answer is on its way");

        clock.Holds.Value = true;
        _ = bob.Device.Entrance.JoinAsync(handle, InvitationSecret.Create(default, null), Cancel);
        clock.Holds.Value = false;
        await clock.HasPolled.Task;
        for (int i = 0; i < 20; i++) await Task.WhenAny(clock.PassAsync(), warning.Task);

        Assert.Null(warning.Task.IsCompleted ? await warning.Task : null);

        async Task<IFrameTransport> ConnectAsync(Uri address) => new SlowFrames(await WebSocketFrames.ConnectAsync(address), clock.Stop);
    }

    // A large frame never arrives.
    private sealed class SlowFrames(IFrameTransport inner, Action onHeld) : IFrameTransport
    {
        private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task SendAsync(ReadOnlyMemory<byte> frame) => inner.SendAsync(frame);

        public async Task<byte[]?> ReceiveAsync()
        {
            byte[]? frame = await inner.ReceiveAsync();
            if (frame is not { Length: > 10_000 }) return frame;
            onHeld();
            await _closed.Task;
            return null;
        }

        public void Close(string reason)
        {
            inner.Close(reason);
            _closed.TrySetResult();
        }
    }

    // In the marked flow, a delay of one second ends only when the test lets it pass.
    private sealed class HeldSeconds : TimeProvider
    {
        private readonly Channel<Action> _held = Channel.CreateUnbounded<Action>();
        private long _stoppedAt;

        public AsyncLocal<bool> Holds { get; } = new();

        // The marked flow has read the sync's progress, and has started the timeout of its next poll.
        public TaskCompletionSource HasPolled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsStopped => Volatile.Read(ref _stoppedAt) != 0;

        // Keeps requests from timing out on a slow machine.
        public void Stop() => Volatile.Write(ref _stoppedAt, GetTimestamp());

        public override long GetTimestamp() => IsStopped ? _stoppedAt : base.GetTimestamp();

        public async Task PassAsync() => (await _held.Reader.ReadAsync())();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            bool isHeld = Holds.Value && state is Task && dueTime == TimeSpan.FromSeconds(1);
            if (Holds.Value && state is CancellationTokenSource && dueTime == TimeSpan.FromSeconds(1)) HasPolled.TrySetResult();
            if (isHeld) _held.Writer.TryWrite(() => callback(state));
            return base.CreateTimer(callback, state, isHeld ? Timeout.InfiniteTimeSpan : dueTime, period);
        }
    }
}
