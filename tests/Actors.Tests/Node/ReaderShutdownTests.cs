using Akka.Actor;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests.Passivation;
using Hhs.Model.Dag;
using Hhs.Model.Json;

namespace Hhs.Actors.Tests.Node;

/// <summary>What readers of changes and watches get when their node stops, wherever they are at that moment.</summary>
public sealed class ReaderShutdownTests : IAsyncDisposable
{
    private readonly ActorSystem _app = ActorSystem.Create("app", LogProbe.Config);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync() => await _app.Terminate();

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Waiting_watches_end_when_the_node_stops_and_new_ones_throw_ObjectDisposedException(bool isInAppsSystem)
    {
        await using var node = isInAppsSystem ? await HhsNode.StartInAsync(_app, new()) : await HhsNode.StartAsync(new());
        var query = (await node.MapAsync<string>("notes")).Take(5);
        var shop = await node.SpaceAsync<PublicCalls.Shop>("shop");
        await using var answers = query.WatchAsync(Cancel).GetAsyncEnumerator(Cancel);
        await using var reviews = shop.WatchReviewAsync(Cancel).GetAsyncEnumerator(Cancel);
        Assert.True(await answers.MoveNextAsync());
        Assert.True(await reviews.MoveNextAsync());
        Task<bool>[] waiting = [answers.MoveNextAsync().AsTask(), reviews.MoveNextAsync().AsTask()];

        await node.DisposeAsync();

        Assert.DoesNotContain(true, await Task.WhenAll(waiting));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => query.WatchAsync(Cancel).CountAsync(Cancel).AsTask());
        await Assert.ThrowsAsync<ObjectDisposedException>(() => shop.WatchReviewAsync(Cancel).CountAsync(Cancel).AsTask());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Watching_rolled_back_transactions_ends_when_the_node_stops_even_with_an_unprocessed_change()
    {
        await using var node = await HhsNode.StartAsync(new());
        var shop = await node.SpaceAsync<PublicCalls.Shop>("shop");
        await using var reviews = shop.WatchReviewAsync(Cancel).GetAsyncEnumerator(Cancel);
        Assert.True(await reviews.MoveNextAsync());
        await shop.TransactAsync((members, tx) => tx.Increment(members.Stock, "pen"));   // a new member, which the review must look at

        await node.DisposeAsync();

        Assert.False(await reviews.MoveNextAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_change_stream_fails_when_its_node_stops_even_if_the_object_is_still_alive_elsewhere()
    {
        var asked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var elsewhere = new Probe(_app, "object").Ref;
        var link = new NodeClient(_app, _app.ActorOf(Props.Create(() => new NodeWithObjectElsewhere(elsewhere, asked))), Hang.Wait);
        var reading = ReadAsync(link);
        await asked.Task;

        await link.StopNodeAsync();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => reading.WaitAsync(Hang.Wait, Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_change_stream_started_during_actor_system_shutdown_throws_ObjectDisposedException()
    {
        var (stopping, mayStop) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), new TaskCompletionSource());
        var link = new NodeClient(_app, _app.ActorOf(Props.Create(() => new SlowToStop(stopping, mayStop.Task))), Hang.Wait);
        try
        {
            _ = _app.Terminate();
            await stopping.Task;
            var reading = ReadAsync(link);
            mayStop.SetResult();
            await Assert.ThrowsAsync<ObjectDisposedException>(() => reading);
        }
        finally
        {
            mayStop.TrySetResult();
        }
    }

    private static Task<int> ReadAsync(NodeClient link) =>
        link.ChangesAsync(CanonicalJson.Hash("an object"), new ObjectMessages.Something(), null, Cancel).CountAsync(Cancel).AsTask();

    // The object answers and outlives the node, so neither its end nor a time limit ends the reader.
    private sealed class NodeWithObjectElsewhere : ReceiveActor
    {
        public NodeWithObjectElsewhere(IActorRef elsewhere, TaskCompletionSource asked) => Receive<ObjectsProtocol.ToObject>(_ =>
        {
            Sender.Tell(new ObjectProtocol.Subscribed(Position.Empty), elsewhere);
            asked.SetResult();
        });
    }

    private sealed class SlowToStop(TaskCompletionSource stopping, Task mayStop) : ReceiveActor
    {
        protected override void PostStop()
        {
            stopping.SetResult();
            mayStop.Wait();
        }
    }
}
