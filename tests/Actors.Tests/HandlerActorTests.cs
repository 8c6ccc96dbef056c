using Akka.Actor;
using Akka.Event;

namespace Hhs.Actors.Tests;

public sealed class HandlerActorTests : IAsyncDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("handlers", "akka.stdout-loglevel = OFF, akka.loglevel = OFF");

    public async ValueTask DisposeAsync() => await _system.Terminate();

    [Fact(Timeout = Hang.Test)]
    public async Task A_message_goes_to_the_first_matching_handler()
    {
        var actor = _system.ActorOf(Props.Create(() => new Talker()));
        Assert.Equal("short", await Ask(actor, "hi"));
        Assert.Equal("long", await Ask(actor, "hello"));
        Assert.Equal("even", await Ask(actor, 2));
        Assert.Equal("any", await Ask(actor, 3));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Become_replaces_the_previous_handlers()
    {
        var actor = _system.ActorOf(Props.Create(() => new Talker()));
        Assert.Equal("quiet from now on", await Ask(actor, 'q'));
        Assert.Equal("quiet", await Ask(actor, "hello"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_message_without_a_handler_is_published_as_unhandled()
    {
        var unhandled = new TaskCompletionSource<object>();
        _system.EventStream.Subscribe(_system.ActorOf(Props.Create(() => new Listener(unhandled))), typeof(UnhandledMessage));
        var actor = _system.ActorOf(Props.Create(() => new Talker()));
        await Ask(actor, 'q');
        actor.Tell(4);
        Assert.Equal(4, await unhandled.Task);
    }

    private static Task<string> Ask(IActorRef actor, object message) => actor.Ask<string>(message, Hang.Wait);

    private sealed class Talker : HandlerActor
    {
        public Talker()
        {
            Receive<string>(_ => Sender.Tell("short"), text => text.Length < 3);
            Receive<string>(_ => Sender.Tell("long"));
            Receive<int>(number =>
            {
                if (number % 2 != 0) return false;
                Sender.Tell("even");
                return true;
            });
            Receive<char>(_ =>
            {
                Become(Quiet);
                Sender.Tell("quiet from now on");
            });
            ReceiveAny(_ => Sender.Tell("any"));
        }

        private void Quiet() => Receive<string>(_ => Sender.Tell("quiet"));
    }

    private sealed class Listener : HandlerActor
    {
        public Listener(TaskCompletionSource<object> heard) => Receive<UnhandledMessage>(unhandled => heard.TrySetResult(unhandled.Message));
    }
}
