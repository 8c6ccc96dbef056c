using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Akka.Actor;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Groups;
using Hhs.Model;

namespace Hhs.Actors.Tests.Collections;

/// <summary>An app's actor receives the changes of a collection as messages.</summary>
public sealed class ActorSubscriptionTests : TwoNodes
{
    private readonly Channel<ScriptedStream> _streams = Channel.CreateUnbounded<ScriptedStream>();

    [Fact(Timeout = Hang.Test)]
    public async Task An_actor_receives_the_existing_items_of_a_list_and_then_its_changes()
    {
        var node = await StartAsync();
        var steps = node.List<string>("steps", isPrivate: true);
        string bake = await steps.AddAsync("bake");
        var (_, received) = SubscribingActor.Start(node.System, context => context.Subscribe(steps));
        Assert.Equal([new(bake, 0, "bake")], (await received.NextAsync<CurrentItems<ListChange<string>>>()).Items);
        string mix = await steps.InsertAsync(0, "mix");
        Assert.Equal(new(mix, 0, "mix"), await received.NextAsync<ListChange<string>>());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_actor_subscribed_to_a_map_receives_remote_writes_after_the_map_joins_another_by_invitation()
    {
        var (ann, bob) = (await StartAsync(), await StartAsync());
        var (hers, his) = (ann.Map<string>("todos"), bob.Map<string>("todos"));
        var (_, received) = SubscribingActor.Start(bob.System, context => context.Subscribe(his));
        Assert.Empty((await received.NextAsync<CurrentItems<ItemChange<string>>>()).Items);
        await hers.PutAsync("a", "bread");
        await his.JoinAsync(await hers.InviteAsync());
        Assert.Equal(new("a", "bread", IsRemoved: false), await received.NextAsync<ItemChange<string>>());
        await hers.RemoveAsync("a");
        Assert.Equal(new("a", null, IsRemoved: true), await received.NextAsync<ItemChange<string>>());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_restarted_actor_receives_all_items_again_and_each_later_change_once()
    {
        var node = await StartAsync();
        var todos = node.Map<string>("todos");
        await todos.PutAsync("a", "bread");
        var (actor, received) = SubscribingActor.Start(node.System, context => context.Subscribe(todos));
        await received.NextAsync<CurrentItems<ItemChange<string>>>();

        actor.Tell(new SubscribingActor.Crash());
        Assert.Equal("a", Assert.Single((await received.NextAsync<CurrentItems<ItemChange<string>>>()).Items).Key);
        foreach (string key in (string[])["b", "c"])
        {
            await todos.PutAsync(key, "milk");
            Assert.Equal(key, (await received.NextAsync<ItemChange<string>>()).Key);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_final_write_that_waits_in_the_mailbox_during_a_restart_comes_once()
    {
        var node = await StartAsync();
        var club = await node.Groups.OpenAsync<Club>("club", """{ "maps": { "Posts": { "add": {} } } }""");
        using var positionsRead = new SemaphoreSlim(0);
        ChannelReader<object>? received = null;
        (var actor, received) = SubscribingActor.Start(node.System, context => context.Subscribe(() => Task.FromResult(club), ReadPosition));
        await positionsRead.WaitAsync();
        var busy = new TaskCompletionSource();
        actor.Tell(busy.Task);
        actor.Tell(new SubscribingActor.Crash());
        await club.Map(maps => maps.Posts).PutAsync("a", new("first"));
        await Eventually.Holds(() => ((ActorRefWithCell)actor).Underlying.NumberOfMessages >= 3, "the write waits behind the crash");

        busy.SetResult();
        await positionsRead.WaitAsync();
        await club.Map(maps => maps.Posts).PutAsync("b", new("second"));

        foreach (string key in (string[])["a", "b"]) Assert.Equal(key, (await received.NextAsync<FinalWrite<Club>>()).ChangesOf(maps => maps.Posts)[0].Key);

        string? ReadPosition()
        {
            string? position = received is not null && received.TryPeek(out object? handled) ? ((FinalWrite<Club>)handled).Position : null;
            positionsRead.Release();
            return position;
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_busy_actor_has_a_short_mailbox_and_then_receives_all_unawaited_appends_in_order()
    {
        var node = await StartAsync();
        var log = node.Log<int>("numbers");
        var subscription = new TaskCompletionSource<IActorRef>();
        var (actor, received) = SubscribingActor.Start(node.System, context => subscription.SetResult(context.Subscribe(log)));
        await received.NextAsync<CurrentItems<LogItem<int>>>();
        // The task must not overtake the Identify that ends the first window, or no second window is sent.
        await (await subscription.Task).Ask<ActorIdentity>(new Identify(null), Hang.Wait);
        var busy = new TaskCompletionSource();
        actor.Tell(busy.Task);

        int[] numbers = [.. Enumerable.Range(0, 1500)];
        await Task.WhenAll(numbers.Select(number => log.AppendAsync(number)));
        var mailbox = ((ActorRefWithCell)actor).Underlying;
        await Eventually.Holds(() => mailbox.NumberOfMessages > 1, "changes wait in the mailbox");
        Assert.InRange(mailbox.NumberOfMessages, 2, 66);   // a window, the Identify after it, and perhaps the task

        busy.SetResult();
        foreach (int number in numbers) Assert.Equal(number, (await received.NextAsync<LogItem<int>>()).Item);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Unawaited_writes_to_one_key_keep_their_order_while_the_map_opens()
    {
        var counts = (await StartAsync()).Map<int>("counts");
        await Task.WhenAll(counts.PutAsync("a", 1), counts.PutAsync("a", 2), counts.UpdateAsync("a", count => count * 10));
        Assert.Equal(20, await counts.GetAsync("a"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_actor_that_subscribes_to_a_map_whose_name_belongs_to_a_text_receives_a_failure_message()
    {
        var node = await StartAsync();
        await node.TextAsync("notes");
        var subscription = new TaskCompletionSource<IActorRef>();
        var (_, received) = SubscribingActor.Start(node.System, context => subscription.SetResult(context.Subscribe(node.Map<string>("notes"))));
        var failure = await received.NextAsync<Status.Failure>();
        Assert.Equal(RejectCode.InvalidOperation, Assert.IsType<HhsException>(failure.Cause).Why.Code);
        await (await subscription.Task).WatchAsync().WaitAsync(Hang.Wait);
        Assert.Throws<ArgumentException>("name", () => node.Map<string>(""));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_actor_that_outlives_its_node_receives_a_failure_message()
    {
        using var system = ActorSystem.Create("app", LogProbe.Config);
        var node = await HhsNode.StartInAsync(system, new());
        var (_, received) = SubscribingActor.Start(system, context => context.Subscribe(node.Map<string>("todos")));
        await received.NextAsync<CurrentItems<ItemChange<string>>>();
        await node.DisposeAsync();
        Assert.IsType<ObjectDisposedException>((await received.NextAsync<Status.Failure>()).Cause);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Stopping_a_subscribed_actor_closes_its_stream_of_collection_changes()
    {
        var (actor, _) = await StartScriptedAsync();
        var stream = await _streams.Reader.ReadAsync();
        actor.Tell(PoisonPill.Instance);
        await stream.Closed.Task;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_subscribed_actor_with_a_full_backlog_has_its_change_stream_closed_and_resumed_once_it_has_caught_up()
    {
        var (actor, received) = await StartScriptedAsync();
        var busy = new TaskCompletionSource();
        actor.Tell(busy.Task);
        var stream = await _streams.Reader.ReadAsync();
        stream.Send("v1");
        stream.Send("v2", [.. Enumerable.Repeat("old", 1024)]);
        stream.Send("v3", "read again later");
        await stream.Closed.Task;
        Assert.Equal(0, _streams.Reader.Count);

        busy.SetResult();
        stream = await _streams.Reader.ReadAsync();
        Assert.Equal("v2", stream.Version);
        stream.Send("v3", "new");
        await received.NextAsync<CurrentItems<string>>();
        for (int i = 0; i < 1024; i++) Assert.Equal("old", await received.NextAsync<string>());
        Assert.Equal("new", await received.NextAsync<string>());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_interrupted_actor_subscription_resumes_from_its_last_version_or_starts_over_if_that_version_is_declined()
    {
        var (_, received) = await StartScriptedAsync();
        var stream = await _streams.Reader.ReadAsync();
        stream.Send("v1", "bread");
        stream.Decline();

        stream = await _streams.Reader.ReadAsync();
        Assert.Equal("v1", stream.Version);
        stream.Decline();

        stream = await _streams.Reader.ReadAsync();
        Assert.Null(stream.Version);
        stream.Send("w1", "milk");
        Assert.Equal(["bread"], (await received.NextAsync<CurrentItems<string>>()).Items);
        Assert.Equal(["milk"], (await received.NextAsync<CurrentItems<string>>()).Items);
    }

    private async Task<(IActorRef Actor, ChannelReader<object> Received)> StartScriptedAsync()
    {
        ReadBatches<string> read = ReadScriptedAsync;
        return SubscribingActor.Start((await StartAsync()).System, context => context.ActorOf(Props.Create(() => new SubscriptionActor<string>(read))));
    }

    private async IAsyncEnumerable<ChangeBatch<string>> ReadScriptedAsync(string? version, [EnumeratorCancellation] CancellationToken cancel)
    {
        var stream = new ScriptedStream(version);
        _streams.Writer.TryWrite(stream);
        try
        {
            await foreach (var batch in stream.Batches.Reader.ReadAllAsync(cancel)) yield return batch;
        }
        finally
        {
            stream.Closed.SetResult();
        }
    }

    private sealed record Post(string Text);

    private sealed record Club(MapMember<Post> Posts);

    private sealed record ScriptedStream(string? Version)
    {
        public Channel<ChangeBatch<string>> Batches { get; } = Channel.CreateUnbounded<ChangeBatch<string>>();

        public TaskCompletionSource Closed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Send(string version, params string[] changes) => Batches.Writer.TryWrite(new(changes, version));

        public void Decline() => Batches.Writer.Complete(new HhsException(new(RejectCode.Declined, "subscribe again")));
    }
}
