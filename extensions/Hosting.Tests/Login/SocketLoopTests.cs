using System.Collections.Concurrent;
using System.Diagnostics;
using Hhs.Actors.Collections;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The serial executor of a socket, with real threads.</summary>
public sealed class SocketLoopTests : IAsyncLifetime
{
    private readonly ConcurrentQueue<string> _closed = [];
    private TeamServer _server = null!;
    private SocketLoop _loop = null!;

    public async ValueTask InitializeAsync()
    {
        _server = await new TeamServer().StartAsync();
        _loop = new(_server.Users.ListenOn(_server.Node).Host, _closed.Enqueue);
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    public async Task Work_of_many_threads_runs_one_item_at_a_time_and_each_threads_posts_keep_their_order()
    {
        const int Threads = 4, Items = 2_000;
        var seen = new List<(int Thread, int Item)>();
        int awaits = 0;

        await Task.WhenAll(Enumerable.Range(0, Threads).Select(thread => Task.Run(() =>
        {
            foreach (int item in Enumerable.Range(0, Items)) _loop.Post(() => seen.Add((thread, item)));
            return _loop.EnterAsync(CountAsync);
        })));

        Assert.Equal(Threads * Items, awaits);
        Assert.All(Enumerable.Range(0, Threads), thread =>
            Assert.Equal(Enumerable.Range(0, Items), seen.Where(each => each.Thread == thread).Select(each => each.Item)));
        Assert.Empty(_closed);

        async Task CountAsync()
        {
            for (int item = 0; item < Items; item++, awaits++) await Task.Run(() => { }).On(_loop);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Work_whose_awaits_never_wait_lets_queued_work_go_first()
    {
        var hasBegun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        bool isRevoked = false;
        var endless = _loop.RunAsync(async () =>
        {
            hasBegun.SetResult();
            while (!isRevoked) await Task.CompletedTask.On(_loop);
        });
        await hasBegun.Task;

        _loop.Post(() => isRevoked = true);

        await endless;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_caller_of_finished_work_does_not_occupy_the_loop()
    {
        var release = new TaskCompletionSource();
        var work = _loop.EnterAsync(async () => await release.Task.On(_loop));
        var caller = work.ContinueWith(_ => _loop.AssertCurrent(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

        await Task.Run(release.SetResult);

        await Assert.ThrowsAsync<UnreachableException>(() => caller);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_loop_that_is_stuck_queues_a_limited_number_of_posts_and_then_closes_the_connection()
    {
        using var release = new ManualResetEventSlim();
        var isStuck = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var stuck = Task.Run(() => _loop.CallAsync(() => isStuck.TrySetResult() && release.Wait(Hang.Wait)));
        await isStuck.Task;
        int count = 0;

        for (int posts = 0; posts <= SocketLoop.WaitingMax; posts++) _loop.Post(() => count++);
        release.Set();

        Assert.True(await stuck);
        Assert.Equal(SocketLoop.WaitingMax, await _loop.CallAsync(() => count));
        Assert.Single(_closed);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_service_that_blocks_while_it_is_disposed_of_delays_no_revocation()
    {
        using var release = new ManualResetEventSlim();
        var isBlocking = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var server = await new TeamServer { Callback = (BlockingService _) => Access.Read }
            .StartAsync((builder, _) => builder.Services.AddScoped(_ => new BlockingService(isBlocking, release)));
        await using var ann = await ScriptedDevice.ConnectAsync(server, "ann");
        await ann.SendAsync(new Hhs.Login.LoginMessage.Open("boards/a"));
        await isBlocking.Task;

        await server.Users.RevokeAsync("ann");

        await ann.NextAsync<Hhs.Login.LoginMessage.Ended>();
        release.Set();
    }

    private sealed class BlockingService(TaskCompletionSource isBlocking, ManualResetEventSlim release) : IDisposable
    {
        public void Dispose()
        {
            isBlocking.TrySetResult();
            release.Wait(Hang.Test);
        }
    }
}
