using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Hosting.Tests.Login;
using Hhs.Model;
using Hhs.Model.Hashing;
using Card = Hhs.Hosting.Tests.Login.Card;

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
            Assert.Equal("first", Assert.Single((await received.FirstAsync<CurrentItems<ItemChange<Card>>>()).Items).Item!.Title);
            Assert.Equal("first", Assert.Single((await received.FirstAsync<CurrentItems<ListChange<Card>>>()).Items).Item!.Title);
            Assert.Equal("first", Assert.Single((await received.FirstAsync<CurrentItems<LogItem<Card>>>()).Items).Item!.Title);

            actor.Tell(new Card("second"));
            Assert.Equal(await received.FirstAsync<string>(), (await received.FirstAsync<ItemChange<Card>>()).Key);
            Assert.Equal(await received.FirstAsync<ContentHash>(), (await received.FirstAsync<LogItem<Card>>()).Id);
            Assert.Equal("second", (await received.FirstAsync<ListChange<Card>>()).Item!.Title);

            // Without Akka.Remote, Akka's default serializer cannot read any Status.Failure.
            if (serializers == "json") return;
            actor.Tell(20_000_000);
            var failure = await received.FirstAsync<Status.Failure>();
            Assert.Equal(RejectCode.InvalidOperation, Assert.IsType<HhsException>(failure.Cause).Why.Code);

            await node.DisposeAsync();
            await received.FirstAsync<Status.Failure>(last => last.Cause is ObjectDisposedException);
        }
        finally
        {
            await system.Terminate();
        }
    }

    private sealed class Received : INoSerializationVerificationNeeded
    {
        private readonly ConcurrentQueue<object> _messages = [];

        public void Add(object message) => _messages.Enqueue(message);

        public async Task<T> FirstAsync<T>(Func<T, bool>? isWanted = null)
        {
            var wanted = _messages.OfType<T>().Where(isWanted ?? (_ => true));
            await Eventually.Holds(() => wanted.Any(), $"the actor has received a {typeof(T)}");
            return wanted.First();
        }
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
