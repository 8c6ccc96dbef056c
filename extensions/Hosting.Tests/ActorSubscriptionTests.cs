using System.Threading.Channels;
using Akka.Actor;
using Akka.Hosting;
using Akka.Streams;
using Akka.Streams.Dsl;
using Hhs.Actors.Collections;
using Hhs.Peer;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Hhs.Hosting.Tests;

/// <summary>The actors and streams of an app with Akka.Hosting receive the changes of a collection. Source: docs/platforms/dotnet.md.</summary>
public sealed class ActorSubscriptionTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_actor_and_a_stream_receive_the_changes_of_an_injected_map()
    {
        var received = Channel.CreateUnbounded<object>();
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Services.AddSingleton(received.Writer).AllowMemoryStore().AddHhs(_ => { }).AddMap<Todo>("todos");
        builder.Services.AddAkka("app", akka => akka.WithHhs().WithActors((system, _, services) => system.ActorOf(services.Props<Reader>())));
        using var host = builder.Build();
        await host.StartAsync();
        Assert.Empty(Assert.IsType<CurrentItems<ItemChange<Todo>>>(await received.Reader.ReadAsync()).Items);

        var todos = host.Services.GetRequiredService<IReplicatedMap<Todo>>();
        await todos.PutAsync("1", new("bread", false));
        Assert.Equal("1", Assert.IsType<ItemChange<Todo>>(await received.Reader.ReadAsync()).Key);

        var changes = Source.From(() => todos.ChangesAsync(withAll: true));
        var first = await changes.RunWith(Sink.First<ItemChange<Todo>>(), host.Services.GetRequiredService<ActorSystem>().Materializer());
        Assert.Equal("bread", first.Item?.Text);
        await host.StopAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_actor_receives_the_changes_of_collections_that_a_peer_serializes_by_reflection()
    {
        using var folder = new DataFolder();
        await using var peer = new HhsPeer { Folder = folder.Path };
        using var system = ActorSystem.Create("app", "akka.loglevel = WARNING");
        var (todos, received) = (peer.Map<Todo>("todos"), Channel.CreateUnbounded<object>());
        system.ActorOf(Props.Create(() => new Reader(todos, received.Writer)));
        Assert.IsType<CurrentItems<ItemChange<Todo>>>(await received.Reader.ReadAsync());
        await todos.PutAsync("1", new("bread", false));
        Assert.Equal("bread", Assert.IsType<ItemChange<Todo>>(await received.Reader.ReadAsync()).Item?.Text);

        await peer.List<Todo>("steps", isPrivate: true).AddAsync(new("mix", false));
        Assert.Equal("mix", Assert.Single(await peer.List<Todo>("steps", isPrivate: true).ToListAsync()).Item.Text);
        await peer.Log<Todo>("done").AppendAsync(new("bake", true));
        Assert.Equal("bake", Assert.Single(await peer.Log<Todo>("done").ReadAsync()).Item?.Text);
    }

    internal sealed class Reader : ReceiveActor
    {
        public Reader(IReplicatedMap<Todo> todos, ChannelWriter<object> received)
        {
            Context.Subscribe(todos);
            ReceiveAny(message => received.TryWrite(message));
        }
    }
}
