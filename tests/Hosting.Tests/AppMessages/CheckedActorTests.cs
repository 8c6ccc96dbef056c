using System.Threading.Channels;
using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Hosting.Tests.Login;
using Hhs.Model;

namespace Hhs.Hosting.Tests.AppMessages;

/// <summary>An app's actor uses collections in a system that serializes all messages and constructor arguments, as many TestKit tests do.</summary>
[Trait("Category", "Long")]
public sealed class CheckedActorTests
{
    private const string Checks = "akka.actor { serialize-messages = on, serialize-creators = on }";

    [Theory(Timeout = Hang.Test)]
    [InlineData("json")]
    [InlineData("json-remote")]
    [InlineData("hyperion")]
    public async Task An_actor_subscribes_and_writes_with_Akkas_serialization_checks(string serializers)
    {
        await using var node = await HhsNode.StartAsync(new());
        var (map, list, log) = (node.Map<Card>("map"), node.List<Card>("list"), node.Log<Card>("log"));
        await Task.WhenAll(map.AddAsync(new("first")), list.AddAsync(new("first")), log.AppendAsync(new("first")));
        var config = serializers switch { "hyperion" => AppSerializers.Hyperion, "json-remote" => AppSerializers.Remote, _ => Config.Empty };
        var system = ActorSystem.Create("app", AppSerializers.Quiet.WithFallback(Checks).WithFallback(config));
        try
        {
            var received = new Received();
            var actor = system.ActorOf(Props.Create(() => new Writer(map, list, log, received)));
            object[] first = await received.NextAsync(3);
            Assert.Equal("first", Assert.Single(One<CurrentItems<ItemChange<Card>>>(first).Items).Item!.Title);
            Assert.Equal("first", Assert.Single(One<CurrentItems<ListChange<Card>>>(first).Items).Item!.Title);
            Assert.Equal("first", Assert.Single(One<CurrentItems<LogItem<Card>>>(first).Items).Item!.Title);

            actor.Tell(new Card("second"));
            object[] next = await received.NextAsync(5);
            Assert.Equal(One<string>(next), One<ItemChange<Card>>(next).Key);
            Assert.Equal(One<Model.Hashing.ContentHash>(next), One<LogItem<Card>>(next).Id);
            Assert.Equal(1, One<ListChange<Card>>(next).Index);

            // Without Akka.Remote, Akka's default serializer cannot read any Status.Failure.
            if (serializers == "json") return;
            actor.Tell(20_000_000);
            Assert.Equal(RejectCode.InvalidOperation, Assert.IsType<HhsException>(One<Status.Failure>(await received.NextAsync(1)).Cause).Why.Code);

            await node.DisposeAsync();
            Assert.All(await received.NextAsync(3), last => Assert.IsAssignableFrom<ObjectDisposedException>(Assert.IsType<Status.Failure>(last).Cause));
        }
        finally
        {
            await system.Terminate();
        }
    }

    private static T One<T>(object[] messages) => Assert.Single(messages.OfType<T>());

    private sealed class Received : INoSerializationVerificationNeeded
    {
        private readonly Channel<object> _messages = Channel.CreateUnbounded<object>();

        public void Add(object message) => _messages.Writer.TryWrite(message);

        public Task<object[]> NextAsync(int count) => _messages.Reader.ReadAllAsync().Take(count).ToArrayAsync().AsTask().WaitAsync(Hang.Wait);
    }

    private sealed class Writer : ReceiveActor
    {
        public Writer(IReplicatedMap<Card> map, IReplicatedList<Card> list, IReplicatedLog<Card> log, Received received)
        {
            Context.Subscribe(map);
            Context.Subscribe(list);
            Context.Subscribe(log);
            Receive<Card>(card =>
            {
                map.AddAsync(card).PipeTo(Self);
                log.AppendAsync(card).PipeTo(Self);
                _ = list.AddAsync(card);
            });
            Receive<int>(length => map.AddAsync(new(new('x', length))).PipeTo(Self));
            ReceiveAny(received.Add);
        }
    }
}
